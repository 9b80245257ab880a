package io.surestate.agent.device;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.StreamSupport;

/** Finds out whether a daemon runs. It reads all processes only when the one that it found last is gone. Not thread-safe. */
final class DaemonProcess {
    /** The kernel keeps no more of a program's name. */
    private static final int NAME_CHARS_MAX = 15;

    private final Path proc;
    private final String name;
    private Optional<Path> last = Optional.empty();

    DaemonProcess(Path proc, String program) {
        this.proc = proc;
        this.name = program.substring(0, Math.min(program.length(), NAME_CHARS_MAX));
    }

    boolean runs() {
        last = last.filter(this::isDaemon).or(this::find);
        return last.isPresent();
    }

    private Optional<Path> find() {
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(proc, "[0-9]*")) {
            return StreamSupport.stream(processes.spliterator(), false)
                    .filter(this::isDaemon)
                    .findFirst();
        } catch (IOException | DirectoryIteratorException unreadable) {
            return Optional.empty();
        }
    }

    private boolean isDaemon(Path process) {
        try {
            String stat = Files.readString(process.resolve("stat"), StandardCharsets.ISO_8859_1);
            return stat.contains(" (" + name + ") ") && !stat.contains(") Z ");
        } catch (IOException gone) {
            return false;
        }
    }
}
