package io.surestate.cli.resident;

import io.surestate.command.Caller;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.logging.LogManager;

/** The entry point of a user's resident process. Its standard input is the listening socket. */
public final class ResidentMain {
    private static final Duration IDLE_MAX = Duration.ofMinutes(5);
    /** There it counts towards the job's memory. */
    private static final Duration IDLE_MAX_IN_JOB = Duration.ofSeconds(10);
    /** For a process that is unlikely to get another command. */
    private static final Duration IDLE_MAX_UNWANTED = Duration.ofSeconds(1);

    private ResidentMain() {}

    /** Takes the path of the socket, the installation directory, and {@code job} inside a job. */
    public static void main(String[] args) throws IOException {
        LogManager.getLogManager().reset();
        boolean inJob = args.length > 2;
        Duration idleMax = inJob ? IDLE_MAX_IN_JOB : IDLE_MAX;
        Host host = Host.ofThisProgram(false, anyServers -> true);
        MountNamespace mounts = new MountNamespace(host.mounts());
        try (ResidentServer server =
                new ResidentServer((ServerSocketChannel) System.inheritedChannel(), Path.of(args[0]), host)) {
            server.stopOnErrors();
            if (inJob) {
                // A signal to all processes of the job is meant for its tasks, whose last output is still to be copied.
                Caller.SELF.trapSignals(List.of("HUP", "INT", "USR1", "USR2"), name -> {});
                server.finishOnSignal();
            } else {
                makeArchive(Path.of(args[1]));
            }
            server.serve((idle, hasServed) -> idle.compareTo(idleMax) > 0
                    || (idle.compareTo(IDLE_MAX_UNWANTED) > 0 && (!hasServed || mounts.isDeserted())));
        }
        System.exit(0);
    }

    /** An installation from the tar file has no class-data archive, which halves the start time of the other commands. */
    private static void makeArchive(Path home) {
        if (Files.notExists(home.resolve("lib/ssctl.jsa")) && Files.isWritable(home.resolve("lib"))) {
            ProcessBuilder builder =
                    new ProcessBuilder("nice", home.resolve("bin/make-archives").toString(), "ssctl").inheritIO();
            builder.environment().remove("SSCTL_OPTS");
            try {
                builder.start();
            } catch (IOException cannotRun) {
                // Commands work without it.
            }
        }
    }
}
