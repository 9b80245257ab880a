package io.surestate.bench.faults.testbed;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** File access without checked exceptions, for files that other processes create and delete. */
public final class TextFiles {
    private TextFiles() {}

    /** Empty if the file cannot be read. */
    public static String read(Path file) {
        return readFrom(file, 0);
    }

    static String readFrom(Path file, long offset) {
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(offset);
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException gone) {
            return "";
        }
    }

    /** Also creates the directory. */
    public static Path write(Path file, String text) {
        try {
            Files.createDirectories(file.getParent());
            return Files.writeString(file, text);
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
    }

    /** The files below a directory, sorted. */
    public static List<Path> below(Path directory) {
        File[] children = directory.toFile().listFiles();
        return Stream.of(children == null ? new File[0] : children)
                .flatMap(child -> child.isDirectory() ? below(child.toPath()).stream() : Stream.of(child.toPath()))
                .filter(Files::isRegularFile)
                .sorted()
                .toList();
    }
}
