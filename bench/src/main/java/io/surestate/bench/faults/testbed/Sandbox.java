package io.surestate.bench.faults.testbed;

import io.surestate.server.replication.disk.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Runs a program in network, mount and process namespaces of its own. When it ends, the kernel removes every process,
 * link, mount and loop device that it made. It ends with the process that started it, however that ends.
 */
public final class Sandbox {
    /** Program and Debian package. */
    private static final Map<String, String> PROGRAMS = new TreeMap<>(Map.of(
            "ip", "iproute2",
            "nft", "nftables",
            "mkfs.ext4", "e2fsprogs",
            "mount", "mount",
            "unshare", "util-linux",
            "fsfreeze", "util-linux",
            "fallocate", "util-linux",
            "kill", "procps",
            "perl", "perl-base",
            "cc", "gcc"));

    /**
     * The first process of the namespaces. The mounts are shared so that an unmount reaches the hosts; /run and /etc get
     * the hosts' names. A process that waits for a frozen disk cannot be killed, so the disks are thawed at the end.
     * Linux schedules a session as one group, which must be given the caller's nice value.
     */
    private static final String INIT = """
            set -e
            disks=$0 scratch=$1
            shift
            mount --make-rshared /
            mount -t tmpfs tmpfs /run
            mkdir /run/etc /run/etc.work
            mount -t overlay overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/etc.work /etc
            ip link set lo up
            set +e
            nice 2>/dev/null >/proc/self/autogroup
            "$@"
            code=$?
            for disk in "$disks"/*/; do
              if mountpoint -q "$disk"; then fsfreeze --unfreeze "$disk" 2>/dev/null; fi
            done
            kill -KILL -1 2>/dev/null
            rm -rf "$scratch"
            exit $code
            """;

    private static final int ABANDONED = 130;

    private Sandbox() {}

    /** What this machine lacks; empty if nothing. */
    public static List<String> missing() {
        List<String> missing = new ArrayList<>();
        if (!"root".equals(System.getProperty("user.name"))) {
            missing.add("root");
        }
        if (!Files.exists(Path.of("/dev/loop-control"))) {
            missing.add("loop devices");
        }
        if (!Files.exists(Path.of("/dev/fuse")) || !Files.isDirectory(Path.of("/usr/include/fuse3"))) {
            missing.add("/dev/fuse and the headers of libfuse (Debian: libfuse3-dev)");
        }
        List<String> path = List.of(System.getenv().getOrDefault("PATH", "").split(":", -1));
        PROGRAMS.forEach((program, debian) -> {
            if (path.stream().noneMatch(directory -> Files.isExecutable(Path.of(directory, program)))) {
                missing.add(program + " on the PATH (Debian: " + debian + ")");
            }
        });
        return missing;
    }

    /**
     * Returns the program's exit code. The program must call {@link #endWithCaller}.
     *
     * @param disks the directory in which it mounts disks
     * @param scratch a new directory that is deleted at the end
     */
    public static int run(Path disks, Path scratch, List<String> program) throws IOException {
        Files.createDirectory(scratch);
        // In a session of its own, Ctrl-C reaches only this process.
        List<String> command = new ArrayList<>(List.of("setsid", "--wait", "unshare", "--net", "--mount", "--pid"));
        command.addAll(List.of("--fork", "--mount-proc", "sh", "-c", INIT, disks.toString(), scratch.toString()));
        command.addAll(program);
        Process sandbox = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end(sandbox)));
        int code = sandbox.onExit().join().exitValue();
        Directories.delete(scratch);
        return code;
    }

    private static void end(Process sandbox) {
        try {
            sandbox.getOutputStream().close();
        } catch (IOException closed) {
            // It has ended already.
        }
        sandbox.onExit().join();
    }

    /** Halts this process when its standard input closes. Throws outside a sandbox. */
    public static void endWithCaller() {
        boolean inside = ProcessHandle.current()
                        .parent()
                        .filter(parent -> parent.pid() == 1)
                        .isPresent()
                && Files.isDirectory(Path.of("/run/etc.work"));
        if (!inside) {
            throw new IllegalStateException("not in the campaign's namespaces (expected: a start by bench/run faults)");
        }
        Thread watch = new Thread(() -> {
            try {
                System.in.readAllBytes();
            } catch (IOException closed) {
                // As good as the end of the input.
            }
            Runtime.getRuntime().halt(ABANDONED);
        });
        watch.setDaemon(true);
        watch.start();
    }
}
