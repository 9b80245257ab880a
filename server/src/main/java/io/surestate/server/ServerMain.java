package io.surestate.server;

import io.surestate.daemon.MissingMounts;
import io.surestate.daemon.ServiceManager;
import io.surestate.manifest.config.ConfigException;
import io.surestate.manifest.config.ConfigFile;
import io.surestate.server.config.MemoryLimits;
import io.surestate.server.config.ServerConfig;
import io.surestate.server.config.Version;
import io.surestate.server.datadir.Ballast;
import io.surestate.server.datadir.DataDir;
import io.surestate.server.datadir.Diagnosis;
import io.surestate.server.datadir.FirstStart;
import io.surestate.server.replication.divergence.DivergedException;
import io.surestate.server.replication.log.DamagedLogException;
import io.surestate.server.replication.log.RemovedException;
import io.surestate.server.thread.ServerThreads;
import io.surestate.tls.TlsException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code surestated}: runs one server until it receives a stop signal. */
@Command(
        name = "surestated",
        subcommands = {RestoreCommand.class, RepairCommand.class},
        mixinStandardHelpOptions = true,
        versionProvider = ServerMain.BuildVersion.class,
        description = "Run one server of a Surestate cluster.",
        footer = {
            "",
            "Exit codes: 0 stopped by a signal, 2 configuration or data directory refused, diverged, or removed from the cluster, 70 fatal error.",
            "",
            "Example: initialize each server of a new cluster once, as the service's account:",
            "  surestated --config /etc/surestate/surestated.yaml --init",
            "or initialize a server for a running cluster, to be added with \"ssctl server add HOST:7300\":",
            "  surestated --config /etc/surestate/surestated.yaml --init --join",
            "Then start it, directly or with \"systemctl enable --now surestated\":",
            "  surestated --config /etc/surestate/surestated.yaml"
        })
public final class ServerMain implements Callable<Integer> {
    /** The state cannot go on; restarting replays from the newest snapshot. */
    private static final int EXIT_FAULT = 70;

    private static final int EXIT_USAGE = 2;
    private static final Logger LOG = LoggerFactory.getLogger(ServerMain.class);

    @Option(
            names = "--config",
            required = true,
            scope = CommandLine.ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "Configuration file (YAML).")
    private Path configFile = Path.of("");

    @Option(names = "--bootstrap", description = "Bootstrap a new cluster from an empty data directory.")
    private boolean bootstrap;

    @Option(
            names = "--join",
            description = "Join a running cluster from an empty data directory: wait for" + " \"ssctl server add\".")
    private boolean join;

    @Option(
            names = "--init",
            description =
                    "Initialize an empty data directory for --bootstrap, or for --join if given, and exit. Use before the first"
                            + " start by a service manager.")
    private boolean init;

    @Option(names = "--print-config", description = "Print the effective configuration and exit.")
    private boolean printConfig;

    public static void main(String[] args) throws InterruptedException {
        ServerMain main = new ServerMain();
        if (isPlainRestart(args)) {
            main.configFile = Path.of(args[1]);
            System.exit(main.call());
        }
        System.exit(new CommandLine(main).execute(args));
    }

    /** Whether the arguments need no parser. Picocli is slow to load: its class files are too old for the class-data archive. */
    static boolean isPlainRestart(String... args) {
        return args.length == 2 && args[0].equals("--config") && args[1].matches("[\\w./][\\w./-]*");
    }

    @Override
    public Integer call() throws InterruptedException {
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        Path dataDir = Path.of("");
        try {
            if (join && bootstrap) {
                throw new ConfigException("--join: given with --bootstrap (expected: one of them)");
            }
            ServerConfig config = config();
            dataDir = config.dataDir();
            if (printConfig) {
                System.out.print(ConfigFile.write(config));
                return 0;
            }
            config.listenProblem().ifPresent(problem -> {
                throw new ConfigException(configFile + ": " + problem);
            });
            if (init) {
                DataDir.open(config, join ? FirstStart.JOIN : FirstStart.BOOTSTRAP)
                        .close();
                System.out.println(config.dataDir() + " is ready for the first start of " + config.serverId());
                return 0;
            }
            return run(config);
        } catch (ConfigException | TlsException refused) {
            System.err.println("surestated: " + refused.getMessage());
            return EXIT_USAGE;
        } catch (MissingMounts.NotMountedException early) {
            // After this code, systemd tries again.
            System.err.println("surestated: dataDir: " + early.getMessage());
            return EXIT_FAULT;
        } catch (DamagedLogException | DivergedException damaged) {
            System.err.println("surestated: " + Diagnosis.explain(damaged, dataDir, configFile));
            return EXIT_USAGE;
        } catch (RuntimeException cannotStart) {
            LOG.error(
                    "Server failed to start: {}; exit code {}",
                    Diagnosis.rootCause(cannotStart),
                    EXIT_FAULT,
                    cannotStart);
            System.err.println("surestated: cannot start: " + Diagnosis.explain(cannotStart, dataDir, configFile));
            return EXIT_FAULT;
        }
    }

    ServerConfig config() {
        return ConfigFile.read(configFile, ServerConfig.class)
                .relativeTo(configFile)
                .within(MemoryLimits.ofThisProcess());
    }

    private int run(ServerConfig config) throws InterruptedException {
        LOG.info("Starting surestated {} with configuration:", Version.current());
        ConfigFile.write(config).lines().forEach(line -> LOG.info("  {}", line));
        CountDownLatch stop = new CountDownLatch(1);
        CountDownLatch stopped = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> awaitStop(stop, stopped), "surestate-signal"));
        try (ServiceManager manager = ServiceManager.ofThisProcess();
                ServerAssembly server =
                        new ServerAssembly(config, firstStart(), fault -> die(fault, config.dataDir()))) {
            ServerThreads.named("surestate-ballast")
                    .newThread(new Ballast(config.dataDir()))
                    .start();
            server.start(manager);
            manager.ready("listening; looking for peers");
            LOG.info(
                    "Listening on client={} peer={} http={}",
                    config.self().client(),
                    config.self().peer(),
                    config.http());
            stop.await();
            LOG.info("Shutting down");
            manager.stopping();
        } finally {
            stopped.countDown();
        }
        return 0;
    }

    private FirstStart firstStart() {
        if (join) {
            return FirstStart.JOIN;
        }
        return bootstrap ? FirstStart.BOOTSTRAP : FirstStart.REFUSED;
    }

    /** The process ends when the hook returns, so the hook waits for the clean stop; a stop by signal is a success. */
    private static void awaitStop(CountDownLatch stop, CountDownLatch stopped) {
        if (stopped.getCount() == 0) {
            return;
        }
        stop.countDown();
        try {
            stopped.await();
            Runtime.getRuntime().halt(0);
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
    }

    /** No clean stop: what is in memory may be wrong. The disk holds only what was whole. */
    private void die(Throwable fault, Path dataDir) {
        if (fault instanceof RemovedException || fault instanceof ConfigException) {
            LOG.error("Fatal error, exiting with code {}: {}", EXIT_USAGE, fault.getMessage());
            System.err.println("surestated: " + fault.getMessage());
            Runtime.getRuntime().halt(EXIT_USAGE);
        }
        int code = fault instanceof DivergedException ? EXIT_USAGE : EXIT_FAULT;
        LOG.error("Fatal error, exiting with code {}: {}", code, Diagnosis.rootCause(fault), fault);
        System.err.println("surestated: fatal error: " + Diagnosis.explain(fault, dataDir, configFile));
        Runtime.getRuntime().halt(code);
    }

    /** For {@code --version}. */
    static final class BuildVersion implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"surestated " + Version.current()};
        }
    }
}
