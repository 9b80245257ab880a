package io.surestate.cli.dev;

import io.surestate.api.Names;
import io.surestate.api.Words;
import io.surestate.api.limits.PoolLimits;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.GetStatusRequest;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.cli.local.ChildProcess;
import io.surestate.cli.local.FakeNodesOption;
import io.surestate.cli.local.FreePorts;
import io.surestate.cli.local.Installation;
import io.surestate.cli.local.LocalCluster;
import io.surestate.cli.local.LocalNode;
import io.surestate.cli.local.LocalServer;
import io.surestate.cli.local.Poller;
import io.surestate.cli.local.ShutdownHook;
import io.surestate.cli.local.Timeouts;
import io.surestate.client.Credentials;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.manifest.hardware.FakeNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs one server and one node in the foreground ({@code ssctl dev}). */
@Command(
        description = "Run a local cluster of one server and one node until Ctrl-C.",
        footer = {
            "",
            "Examples:",
            "  ssctl dev",
            "  ssctl dev --data-dir ~/surestate-dev     keep jobs and history for the next time",
            "  ssctl dev --fake-nodes 1000x8            and a thousand simulated nodes of 8 GPUs each",
            "  ssctl dev --fake-nodes 100x8 --pool      which are off until jobs need them",
            "  ssctl dev --fake-nodes 4xnvl72           four simulated NVL72 racks",
            "  ssctl dev --regions 2                    two clusters that run each other's jobs"
        })
public final class Dev implements Callable<Integer> {
    private static final int PORTS_USED = 3;
    private static final Duration READY_MAX = Duration.ofSeconds(60);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final String SERVER = "server";

    private final CliContext context;
    private final Connection connection;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "Directory that keeps state across restarts. Default: a temporary directory.")
    private String dataDir = "";

    @Option(
            names = FakeNodesOption.NAME,
            paramLabel = "NxD",
            description = "Simulate more nodes. " + FakeNodesOption.FORMS
                    + " Their tasks are simulated too: they produce no output and "
                    + "finish after 30 s, or after FAKE_RUN_MILLIS in the job's environment.")
    private String fakeNodes = "";

    @Option(
            names = "--pool",
            description =
                    "With --fake-nodes NxD: they form the node pool fake, and are on only while jobs need them. Later starts with the same data directory keep the pool.")
    private boolean pool;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "Client port; the next two ports are also used. Default: 7300.")
    private int port = 7300;

    @Option(
            names = "--regions",
            paramLabel = "N",
            description = "Run N such clusters as peer regions, 10 ports apart; at most 4. Default: 1.")
    private int regions = 1;

    @Option(
            names = "--allow-webhook",
            paramLabel = "URL",
            description = "Let jobs notify this URL and those below it, such as http://127.0.0.1:8000. Repeatable.")
    private List<String> webhooks = new ArrayList<>();

    public Dev(CliContext context, Connection connection) {
        this.context = context;
        this.connection = connection;
    }

    @Override
    public Integer call() {
        long begun = context.time().millis();
        Installation installation = Installation.find(context.environment());
        checkPorts();
        checkFakeNodes();
        boolean temporary = dataDir.isEmpty();
        Path directory = directory();
        List<LocalServer> servers = new ArrayList<>();
        List<LocalCluster> clusters = new ArrayList<>();
        for (int region = 0; region < regions; region++) {
            Path own = region == 0 ? directory : directory.resolve(DevRegions.name(region));
            int first = port + region * DevRegions.PORT_STEP;
            servers.add(new LocalServer(SERVER, first, first + 1, first + 2, own.resolve(SERVER)));
            clusters.add(new LocalCluster(
                    installation,
                    new LocalCluster.Plan(
                            region == 0 ? "dev" : DevRegions.name(region),
                            own,
                            List.of(servers.get(region)),
                            nodes(own),
                            Timeouts.ordinary(),
                            ""),
                    webhooks));
        }
        ShutdownHook shutdown = new ShutdownHook(() -> {
            context.out().println("Stopping.");
            context.out().flush();
            clusters.forEach(LocalCluster::close);
            if (temporary) {
                LocalCluster.deleteDirectory(directory);
            }
        });
        shutdown.onSignal(ExitCode.DONE, () -> {});
        try {
            clusters.forEach(LocalCluster::start);
            if (regions > 1) {
                connect(clusters, servers);
            }
            announce(clusters.get(0), servers.get(0), directory, begun);
            return stay(clusters, shutdown);
        } finally {
            shutdown.run();
        }
    }

    private void checkFakeNodes() {
        if (!fakeNodes.isEmpty() && fakes().supernode().isPresent() && pool) {
            throw CliException.usage(
                    Names.message(
                            FakeNodesOption.NAME,
                            fakeNodes,
                            "nodes x devices with --pool or a data directory that has the pool, since a pool's nodes are all alike"));
        }
        if (pool && (fakeNodes.isEmpty() || fakes().count() > PoolLimits.NODES_PER_POOL_MAX)) {
            throw CliException.usage(Names.message(
                    FakeNodesOption.NAME, fakeNodes, "with --pool, 1 to " + PoolLimits.NODES_PER_POOL_MAX + " nodes"));
        }
    }

    private void checkPorts() {
        if (regions < 1 || regions > DevRegions.MAX) {
            throw CliException.usage(Names.message("--regions", Integer.toString(regions), "1 to " + DevRegions.MAX));
        }
        for (int used = 0; used < PORTS_USED * regions; used++) {
            int offset = used / PORTS_USED * DevRegions.PORT_STEP + used % PORTS_USED;
            if (port < 1 || port + offset > 65_535 || !FreePorts.isFree(port + offset)) {
                throw CliException.usage("--port: " + (port + offset)
                        + " is in use or invalid (expected: the first of three consecutive free ports)");
            }
        }
    }

    private Path directory() {
        try {
            if (dataDir.isEmpty()) {
                return Files.createTempDirectory("surestate-dev-");
            }
            Path directory = Path.of(dataDir).toAbsolutePath();
            return Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<LocalNode> nodes(Path directory) {
        List<LocalNode> nodes = new ArrayList<>();
        // Sorts before the simulated nodes, so that tasks run on the real node while they fit.
        nodes.add(new LocalNode("dev", directory.resolve("node"), "", "", ""));
        if (!fakeNodes.isEmpty()) {
            LocalNode fakes = new LocalNode(FakePool.NAME, directory.resolve("fake-nodes"), "", "", fakeNodes);
            pool |= Files.isDirectory(fakes.power());
            if (pool) {
                checkFakeNodes();
                try {
                    Files.createDirectories(fakes.power());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
            nodes.add(fakes);
        }
        return nodes;
    }

    private void announce(LocalCluster cluster, LocalServer server, Path directory, long begun) {
        Poller until = new Poller(context, () -> checkAlive(cluster));
        try (Session session = connection.open(List.of(server.endpoint()), READY_MAX, Credentials.plaintext())) {
            until.found("a ready node", READY_MAX, () -> status(session).filter(seen -> seen.getNodesReady() > 0));
            String seconds = String.format(Locale.ROOT, "%.1f", (context.time().millis() - begun) / 1000.0);
            String command = connection.commandFor(server.endpoint());
            context.out()
                    .println("Surestate is ready after " + seconds + " s: one server, one node"
                            + (regions == 1
                                    ? "."
                                    : " in each region. These are the addresses of " + DevRegions.name(0) + ":"));
            context.out().println();
            context.out().println("  clients   " + server.endpoint());
            context.out().println("  console   http://127.0.0.1:" + server.httpPort() + "/ui");
            context.out().println("  HTTP API  http://127.0.0.1:" + server.httpPort());
            context.out().println("  metrics   http://127.0.0.1:" + server.httpPort() + "/metrics");
            context.out().println("  data      " + directory + (dataDir.isEmpty() ? " (removed at the end)" : ""));
            context.out().println("  logs      " + cluster.logs());
            context.out().println();
            HostLimits.warning(HostLimits.CGROUPS).ifPresent(context.out()::println);
            String first = fakeNodes.isEmpty()
                    ? " job run --follow -- echo hello"
                    : " job run --count 4 "
                            + (fakes().kind() == DeviceKind.DEVICE_KIND_NPU
                                    ? "--pack supernode --require-pack"
                                    : "--gpus 1")
                            + " --wait -- true    (simulated tasks write nothing)";
            context.out()
                    .println("Try in another terminal:  " + command
                            + first.replace(
                                    " job run",
                                    regions == 1 ? " job run" : " job run --regions " + DevRegions.name(1)));
            context.out().println("Ctrl-C stops everything.");
            context.out().flush();
            if (!fakeNodes.isEmpty()) {
                announceFakes(until, session, directory);
            }
        }
    }

    private void connect(List<LocalCluster> clusters, List<LocalServer> servers) {
        Poller until = new Poller(context, () -> clusters.forEach(Dev::checkAlive));
        for (int region = 0; region < regions; region++) {
            try (Session session =
                    connection.open(List.of(servers.get(region).endpoint()), READY_MAX, Credentials.plaintext())) {
                until.found(
                        "a ready node",
                        READY_MAX.multipliedBy(regions),
                        () -> status(session).filter(seen -> seen.getNodesReady() > 0));
                DevRegions.register(session, region, servers);
                if (pool && region > 0) {
                    FakePool.apply(session, fakes());
                }
            }
            context.out()
                    .println("Region " + DevRegions.name(region) + " listens on "
                            + servers.get(region).endpoint() + ".");
        }
    }

    private FakeNodes fakes() {
        return FakeNodesOption.parse(fakeNodes);
    }

    private void announceFakes(Poller until, Session session, Path directory) {
        if (pool) {
            FakePool.apply(session, fakes());
            context.out()
                    .println("Pool " + FakePool.NAME + " can start " + Words.counted(fakes().count(), "simulated node")
                            + (regions == 1 ? "." : " in each region."));
            context.out().flush();
            return;
        }
        int wanted = fakes().count() - countDown(directory) + 1;
        until.found(
                "the simulated nodes",
                READY_MAX.multipliedBy(2),
                () -> status(session).filter(seen -> seen.getNodesReady() >= wanted));
        context.out().println(wanted - 1 + " simulated nodes are ready.");
        context.out().flush();
    }

    /** Counts the simulated nodes that files of an earlier run keep down. */
    private int countDown(Path directory) {
        Path down = directory.resolve("fake-nodes/data/down");
        return (int) IntStream.range(0, fakes().count())
                .filter(node -> Files.exists(down.resolve(FakeNodes.name(node))))
                .count();
    }

    private static Optional<GetStatusResponse> status(Session session) {
        return Optional.of(session.call(ClusterGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance()));
    }

    private int stay(List<LocalCluster> clusters, ShutdownHook shutdown) {
        while (!shutdown.begun() && !Thread.currentThread().isInterrupted()) {
            Optional<ChildProcess> crashed = clusters.stream()
                    .flatMap(cluster -> cluster.crashed(List.of()).stream())
                    .findFirst();
            if (crashed.isPresent() && !shutdown.begun()) {
                throw ended(crashed.get());
            }
            context.pause().sleep(POLL_INTERVAL);
        }
        return ExitCode.DONE;
    }

    private static void checkAlive(LocalCluster cluster) {
        Optional<ChildProcess> crashed = cluster.crashed(List.of());
        if (crashed.isPresent()) {
            throw ended(crashed.get());
        }
    }

    private static CliException ended(ChildProcess crashed) {
        return CliException.refused(
                "ENDED: " + crashed.name() + " exited unexpectedly; last output:\n" + crashed.logTail());
    }
}
