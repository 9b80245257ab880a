package io.surestate.agent.device;

import io.surestate.agent.proc.ProcessStat;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.StreamSupport;

/** Finds out whether a daemon runs. It reads all processes only when the one that it found last is gone. Not thread-safe. */
public final class DaemonProcess {
    /** The kernel keeps no more of a program's name. */
    private static final int NAME_CHARS_MAX = 15;

    private final Path proc;
    private final String name;
    private Optional<Long> last = Optional.empty();

    public DaemonProcess(Path proc, String program) {
        this.proc = proc;
        this.name = program.substring(0, Math.min(program.length(), NAME_CHARS_MAX));
    }

    public boolean runs() {
        last = last.filter(this::isDaemon).or(this::find);
        return last.isPresent();
    }

    private Optional<Long> find() {
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(proc, "[0-9]*")) {
            return StreamSupport.stream(processes.spliterator(), false)
                    .map(process -> Long.valueOf(String.valueOf(process.getFileName())))
                    .filter(this::isDaemon)
                    .findFirst();
        } catch (IOException | DirectoryIteratorException unreadable) {
            return Optional.empty();
        }
    }

    private boolean isDaemon(long pid) {

        return ProcessStat.nameOf(proc, pid).equals(name)
                && ProcessStat.ofDaemon(proc, pid).filter(ProcessStat::isLive).isPresent();
    }
}
