package io.surestate.cli.quickstart;

import io.surestate.cli.local.FreePorts;
import io.surestate.cli.local.HostResources;
import io.surestate.cli.local.Installation;
import io.surestate.cli.local.LocalCluster;
import io.surestate.cli.local.LocalNode;
import io.surestate.cli.local.LocalServer;
import io.surestate.cli.local.ShutdownHook;
import io.surestate.cli.local.Timeouts;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Demonstrates failover with three servers, two nodes and one job ({@code ssctl quickstart}). */
@Command(
        description = "Start a local cluster, run a job, kill the leader and a node, and watch the job succeed.",
        footer = {
            "",
            "Examples:",
            "  ssctl quickstart",
            "  ssctl quickstart --keep     leave the cluster running afterwards"
        })
public final class Quickstart implements Callable<Integer> {
    private static final int SERVERS = 3;
    private static final int NODES = 2;
    private static final int PORTS_PER_SERVER = 3;

    private final CliContext context;
    private final Connection connection;

    @Option(names = "--keep", description = "Leave the cluster up and print its endpoints.")
    private boolean keep;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "Empty directory for data and logs; it is kept. Default: a temporary directory, removed on success.")
    private String dir = "";

    public Quickstart(CliContext context, Connection connection) {
        this.context = context;
        this.connection = connection;
    }

    @Override
    public Integer call() {
        Installation installation = Installation.find(context.environment());
        Path directory = directory();
        LocalCluster.Plan plan =
                plan(directory, HostResources.discover(Path.of("/proc"))).secured(context.time());
        LocalCluster cluster = new LocalCluster(installation, plan);
        ShutdownHook shutdown = new ShutdownHook(cluster::close);
        StepPrinter steps = new StepPrinter(context.out(), context.time());
        shutdown.onSignal(ExitCode.REFUSED, () -> {
            steps.report("interrupted; everything is stopped");
            removeTemporary(directory);
        });
        try {
            new Scenario(context, connection, cluster, plan, steps).run();
            if (keep) {
                shutdown.forget();
                printEndpoints(cluster, plan, directory);
                return ExitCode.DONE;
            }
            shutdown.run();
            steps.report("cluster stopped; all steps passed");
            removeTemporary(directory);
            return ExitCode.DONE;
        } catch (CliException unexpected) {
            throw new CliException(
                    unexpected.exitCode(),
                    unexpected.getMessage() + "\nLogs and data: " + directory + " (logs in " + cluster.logs() + ")");
        } finally {
            shutdown.run();
        }
    }

    private void removeTemporary(Path directory) {
        if (dir.isEmpty()) {
            LocalCluster.deleteDirectory(directory);
        }
    }

    private Path directory() {
        try {
            if (dir.isEmpty()) {
                return Files.createTempDirectory("surestate-quickstart-");
            }
            Path directory = Files.createDirectories(Path.of(dir).toAbsolutePath());
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
                if (entries.iterator().hasNext()) {
                    throw CliException.usage(
                            "--dir: " + directory + " is not empty (expected: an empty or new directory)");
                }
            }
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static LocalCluster.Plan plan(Path directory, HostResources machine) {
        List<Integer> ports = FreePorts.take(SERVERS * PORTS_PER_SERVER);
        List<LocalServer> servers = new ArrayList<>();
        for (int i = 0; i < SERVERS; i++) {
            String id = "server-" + (i + 1);
            int first = i * PORTS_PER_SERVER;
            servers.add(new LocalServer(
                    id, ports.get(first), ports.get(first + 1), ports.get(first + 2), directory.resolve(id)));
        }
        List<LocalNode> nodes = new ArrayList<>();
        for (int i = 0; i < NODES; i++) {
            String name = "node-" + (i + 1);
            nodes.add(new LocalNode(name, directory.resolve(name), machine.coreHalf(i), machine.memoryHalf(), ""));
        }
        return new LocalCluster.Plan("quickstart", directory, servers, nodes, Timeouts.quick(), machine.name());
    }

    private void printEndpoints(LocalCluster cluster, LocalCluster.Plan plan, Path directory) {
        String endpoints = String.join(
                ",",
                plan.servers().stream()
                        .map(server -> server.endpoint().toString())
                        .toList());
        String pids = String.join(
                " ", cluster.pids().values().stream().map(String::valueOf).toList());
        context.out().println();
        context.out().println("The cluster stays up.");
        context.out().println("  clients   " + endpoints);
        plan.servers()
                .forEach(server -> context.out()
                        .println(String.format(
                                Locale.ROOT,
                                "  metrics   %s://127.0.0.1:%d/metrics (%s)",
                                plan.security().isPresent() ? "https" : "http",
                                server.httpPort(),
                                server.id())));
        context.out().println("  data      " + directory);
        context.out().println("Use it:     export " + plan.clientVariable());
        context.out().println("Stop it:    kill " + pids);
        context.out().flush();
    }
}
