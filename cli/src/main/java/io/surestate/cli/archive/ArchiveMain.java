package io.surestate.cli.archive;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.surestate.cli.Ssctl;
import io.surestate.cli.local.FreePorts;
import io.surestate.cli.local.Installation;
import io.surestate.cli.local.LocalCluster;
import io.surestate.cli.local.LocalNode;
import io.surestate.cli.local.LocalServer;
import io.surestate.cli.local.Timeouts;
import io.surestate.command.Caller;
import io.surestate.command.CliContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.logging.LogManager;

/**
 * Runs the training workload for the class-data archives that each JVM writes on exit. Server and agent run as a small
 * cluster; common commands run against stub services in this process.
 */
public final class ArchiveMain {
    private static final List<List<String>> COMMANDS = List.of(
            List.of("version"),
            List.of("job", "list", "--all"),
            List.of("job", "list", "--all", "-o", "json"),
            List.of("job", "list", "--all", "-o", "yaml"),
            List.of("job", "get", "sample"),
            List.of("job", "events", "sample"),
            List.of("job", "submit", "-f", "-"),
            List.of("job", "run", "--", "true"),
            List.of("node", "list"),
            List.of("status"),
            List.of("job", "cancel", "nobody"),
            List.of("slurm", "sbatch", "--wrap", "true"),
            List.of("slurm", "squeue"),
            List.of("slurm", "sinfo"),
            List.of("job", "--help"),
            List.of("nothing"));

    private static final String[] WARM_UP = {"job", "run", "--wait", "--timeout", "20s", "--", "true"};
    private static final String[] WARM_UP_SERVER = {"status", "--timeout", "1m"};
    private static final int READY_ATTEMPTS = 3;
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** Writing an archive takes several seconds of processor time. */
    private static final Duration ARCHIVE_TIMEOUT = Duration.ofMinutes(2);

    private ArchiveMain() {}

    /** Takes the installation directory, an empty working directory, and {@code ssctl} for the archive of that program only. */
    public static void main(String[] args) throws IOException {
        LogManager.getLogManager().reset();
        Path home = Path.of(args[0]);
        // Server and agent are packages of their own, which a host may lack.
        if (args.length == 2 && Files.isExecutable(home.resolve("bin/surestated"))) {
            runCluster(
                    new Installation(home), Path.of(args[1]), Files.isExecutable(home.resolve("bin/surestate-agent")));
        }
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new SampleJobs())
                .addService(new SampleNodes())
                .addService(new SampleCluster())
                .build()
                .start();
        for (List<String> command : COMMANDS) {
            new Ssctl(context(Map.entry("SSCTL_SERVER", "127.0.0.1:" + server.getPort())))
                    .run(command.toArray(String[]::new));
        }
        server.shutdownNow();
        System.exit(0);
    }

    /** Runs one job, if there is an agent; stopping the cluster waits for the archives. */
    private static void runCluster(Installation installation, Path directory, boolean hasAgent) {
        List<Integer> ports = FreePorts.take(3);
        LocalServer server = new LocalServer("a", ports.get(0), ports.get(1), ports.get(2), directory.resolve("a"));
        LocalNode node = new LocalNode("b", directory.resolve("b"), "", "", "");
        LocalCluster.Plan plan = new LocalCluster.Plan(
                        "archive",
                        directory,
                        List.of(server),
                        hasAgent ? List.of(node) : List.of(),
                        Timeouts.ordinary(),
                        "")
                .secured(InstantSource.system());
        try (LocalCluster cluster = new LocalCluster(installation, plan)) {
            cluster.start();
            CliContext context = context(plan.clientVariable());
            for (int i = 0;
                    i < READY_ATTEMPTS && new Ssctl(context).run(hasAgent ? WARM_UP : WARM_UP_SERVER) != 0;
                    i++) {
                context.pause().sleep(POLL_INTERVAL);
            }
            cluster.stop(ARCHIVE_TIMEOUT);
        }
    }

    private static CliContext context(Map.Entry<String, String> variable) {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        byte[] job = "name: sample\ngroups:\n  - {name: a, count: 1, command: [\"true\"], resources: {cpu: 1}}\n"
                .getBytes(StandardCharsets.UTF_8);
        return new CliContext(
                new ByteArrayInputStream(job),
                nowhere,
                nowhere,
                Map.ofEntries(variable),
                Path.of("/nonexistent"),
                InstantSource.system(),
                Caller.SELF::sleep,
                Thread::new,
                false,
                () -> false,
                new SecureRandom());
    }
}
