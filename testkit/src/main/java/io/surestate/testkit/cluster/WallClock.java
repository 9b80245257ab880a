package io.surestate.testkit.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;

/** The wall clock of other processes, which can be stepped while they run. Not thread-safe. */
public final class WallClock {
    private final Path library;
    private final Path file;
    private final ByteBuffer shared;

    /** A clock that is right. {@code library} comes from {@link #compile}; {@code file} is created. */
    public WallClock(Path library, Path file) {
        this.library = library;
        this.file = file;
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            shared = channel.map(FileChannel.MapMode.READ_WRITE, 0, 2L * Long.BYTES)
                    .order(ByteOrder.nativeOrder());
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
    }

    /** Builds the library that processes preload, with {@code cc}. */
    public static Path compile(Path directory) {
        Path source = directory.resolve("wall_clock.c");
        Path library = directory.resolve("wall_clock.so");
        try (InputStream text = Objects.requireNonNull(WallClock.class.getResourceAsStream("wall_clock.c"))) {
            Files.copy(text, source);
            Process compiler = new ProcessBuilder(
                            "cc", "-O2", "-shared", "-fPIC", "-o", library.toString(), source.toString(), "-ldl")
                    .redirectErrorStream(true)
                    .start();
            String output = new String(compiler.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (compiler.onExit().join().exitValue() != 0) {
                throw new IllegalStateException("cc " + source + ": " + output);
            }
            return library;
        } catch (IOException cannotCompile) {
            throw new UncheckedIOException(cannotCompile);
        }
    }

    /** The variables that make a process use this clock. */
    public Map<String, String> environment() {
        return Map.of("LD_PRELOAD", library.toString(), "WALL_CLOCK", file.toString());
    }

    /** Sets how far the clock is ahead of the machine's. */
    public void shift(Duration ahead) {
        shared.putLong(0, ahead.toSeconds());
    }

    /** Grows whenever a process reads the clock while it is wrong. */
    public long shiftedReads() {
        return shared.getLong(Long.BYTES);
    }
}
