package io.surestate.agent;

import static io.surestate.agent.AgentConfig.set;

import io.surestate.agent.proc.ProcessScans;
import io.surestate.agent.proc.ProcessTable;
import io.surestate.api.Names;
import io.surestate.daemon.ServiceManager;
import io.surestate.manifest.config.ConfigException;
import io.surestate.manifest.config.ConfigFile;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.logging.LogManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code surestate-agent}: discovers and registers this node, and runs the tasks allocated to it. */
@Command(
        name = "surestate-agent",
        mixinStandardHelpOptions = true,
        versionProvider = AgentMain.BuildVersion.class,
        description = "Run the node agent: discover hardware, renew the lease and run tasks.",
        footer = {"", "Example:", "  surestate-agent --config /etc/surestate/surestate-agent.yaml"})
public final class AgentMain implements Callable<Integer> {
    private static final int USAGE = 2;
    private static final int REFUSED = 1;

    @Option(
            names = "--config",
            required = true,
            paramLabel = "FILE",
            description = "YAML configuration; repeat to run several nodes in one process, for testing")
    private List<Path> configs = List.of();

    @Option(
            names = "--keeper-unit",
            description = "Do not start the task watchdog; systemd runs it (surestate-keeper.service)")
    private boolean keeperUnit;

    @Option(
            names = "--sysfs-root",
            paramLabel = "DIRECTORY",
            description = "Mount point of sysfs; overrides the configuration's sysfsRoot")
    private String sysfsRoot = "";

    @Option(names = "--print-config", description = "Print the effective configuration and exit")
    private boolean printConfig;

    private final PrintStream err;

    private AgentMain(PrintStream err) {
        this.err = err;
    }

    /** Runs until a signal ends it; SIGTERM leaves the tasks running and exits with 0. */
    public static void main(String[] args) {
        // Several programs may share one directory of jars, so the file has a name of its own.
        if (System.getProperty("logback.configurationFile") == null) {
            System.setProperty("logback.configurationFile", "logback-agent.xml");
        }
        // The network library writes pages there about each server that cannot be reached; the agent says it in a line.
        LogManager.getLogManager().reset();
        System.exit(new CommandLine(new AgentMain(System.err)).execute(args));
    }

    private static void checkHooks(AgentConfig config) {
        set(config.hooks()).requireExecutable();
    }

    @Override
    public Integer call() {
        List<AgentConfig> effective = new ArrayList<>();
        try {
            for (Path config : configs) {
                AgentConfig read = named(ConfigFile.read(config, AgentConfig.class, AgentMain::checkHooks)
                        .relativeTo(config));
                effective.add(sysfsRoot.isEmpty() ? read : read.rooted(sysfsRoot));
            }
        } catch (ConfigException | IllegalArgumentException e) {
            err.println("surestate-agent: " + e.getMessage());
            return USAGE;
        }
        if (printConfig) {
            effective.forEach(config -> System.out.print(ConfigFile.write(config)));
            return 0;
        }
        List<DataDir> dataDirs = new ArrayList<>();
        try {
            for (AgentConfig config : effective) {
                dataDirs.add(DataDir.open(Path.of(set(config.dataDir()))));
            }
            return run(effective, dataDirs, !keeperUnit);
        } catch (IOException | IllegalStateException | IllegalArgumentException e) {
            err.println("surestate-agent: " + e.getMessage());
            return REFUSED;
        }
    }

    private static Integer run(List<AgentConfig> configs, List<DataDir> dataDirs, boolean ownWatchdog)
            throws IOException {
        Logger log = LoggerFactory.getLogger(AgentMain.class);
        ProcessScans scans =
                new ProcessScans(new ProcessTable(AgentContext.PROC, AgentThreads.unbounded("proc")), System::nanoTime);
        List<AgentProcess> processes = new ArrayList<>();
        for (int i = 0; i < configs.size(); i++) {
            log.info("Starting with configuration:");
            ConfigFile.write(configs.get(i)).lines().forEach(line -> log.info("  {}", line));
            processes.add(
                    set(configs.get(i).fakeNodes()).isEmpty()
                            ? AgentAssembly.of(configs.get(i), dataDirs.get(i), new SecureRandom(), scans, ownWatchdog)
                            : FakeNodesAssembly.of(configs.get(i), dataDirs.get(i), new SecureRandom()));
        }
        ServiceManager manager = ServiceManager.ofThisProcess();
        CountDownLatch signalled = new CountDownLatch(1);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            signalled.countDown();
                            manager.stopping();
                            processes.forEach(AgentProcess::close);
                            manager.close();
                            log.info("Agent stopped; tasks keep running");
                            Runtime.getRuntime().halt(0);
                        },
                        "surestate-stop"));
        for (int i = 0; i < configs.size(); i++) {
            processes.get(i).start(manager);
            log.info(
                    "Agent started: node={} data_dir={}",
                    configs.get(i).nodeName(),
                    dataDirs.get(i).path());
        }
        // Readiness does not depend on the servers: a booting machine must not wait for the cluster.
        manager.ready("discovered, tasks re-attached");
        try {
            signalled.await();
            Thread.currentThread().join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return 0;
    }

    private static AgentConfig named(AgentConfig config) {
        if (!set(config.nodeName()).isEmpty()) {
            return config;
        }
        String hostname = AgentContext.hostname();
        Optional<String> problem = Names.subdomainProblem("nodeName (from the host's name)", hostname);
        if (problem.isPresent()) {
            throw new IllegalArgumentException(problem.get());
        }
        return config.named(hostname);
    }

    /** For {@code --version}. */
    static final class BuildVersion implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"surestate-agent " + Version.current()};
        }
    }
}
