package io.surestate.agent.power;

import io.surestate.api.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** Numbers in files of sysfs. */
final class LimitFiles {
    private LimitFiles() {}

    /** Empty if there is no such directory. */
    static List<Path> list(Path directory, String names) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> String.valueOf(entry.getFileName()).matches(names))
                    .toList();
        }
    }

    static long read(Path file) throws IOException {
        String text = Files.readString(file).strip();
        if (!text.matches("[0-9]{1,15}")) {
            throw new IOException(Names.message(file.toString(), text, "a number"));
        }
        return Long.parseLong(text);
    }

    static void write(Path file, long value) throws IOException {
        Files.writeString(file, value + "\n", StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING);
    }
}
