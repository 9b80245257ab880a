package io.surestate.bench.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Accounts the CPU time of this process and all future descendants, however short-lived. Needs cgroup v1 and root. */
public final class CpuGroup implements AutoCloseable {
    private static final Path ROOT = Path.of("/sys/fs/cgroup/cpuacct");

    private final Path directory;

    private CpuGroup(Path directory) {
        this.directory = directory;
    }

    public static CpuGroup enter() throws IOException {
        if (!Files.isWritable(ROOT)) {
            throw new BenchmarkFailed(
                    ROOT + ": not there or not writable (expected: control groups of version 1, root)");
        }
        CpuGroup group = new CpuGroup(
                ROOT.resolve("surestate-bench-" + ProcessHandle.current().pid()));
        Files.createDirectory(group.directory);
        moveTo(group.directory);
        return group;
    }

    private static void moveTo(Path directory) throws IOException {
        Files.writeString(
                directory.resolve("cgroup.procs"),
                Long.toString(ProcessHandle.current().pid()));
    }

    long millis() throws IOException {
        String nanos = Files.readString(directory.resolve("cpuacct.usage"), StandardCharsets.US_ASCII)
                .strip();
        return TimeUnit.NANOSECONDS.toMillis(Long.parseLong(nanos));
    }

    @Override
    public void close() {
        try {
            moveTo(ROOT);
            Files.delete(directory);
        } catch (IOException stillUsed) {
            // Killed processes may take a moment to exit.
            System.err.println(directory + " is left: " + stillUsed.getMessage());
        }
    }
}
