package io.surestate.bench;

import io.surestate.bench.commit.ColdStart;
import io.surestate.bench.compare.Compare;
import io.surestate.bench.data.DataSetCopy;
import io.surestate.bench.data.SetupStart;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.bench.job.HistoryQueries;
import io.surestate.bench.job.HistorySearches;
import io.surestate.bench.job.ReplayYear;
import io.surestate.bench.job.StartLatency;
import io.surestate.bench.placement.GangBench;
import io.surestate.bench.placement.PlacementBench;
import io.surestate.bench.placement.PlacementMixes;
import io.surestate.bench.prediction.TypeAccuracy;
import io.surestate.bench.recovery.CrashRestartTime;
import io.surestate.bench.recovery.NodeLossTime;
import io.surestate.bench.recovery.RestartTime;
import io.surestate.bench.recovery.WorkerRestartTime;
import io.surestate.bench.replay.ClusterPooling;
import io.surestate.bench.replay.PowerThroughput;
import io.surestate.bench.replay.Reclaim;
import io.surestate.bench.replay.RegionWait;
import io.surestate.bench.replay.StartAccuracy;
import io.surestate.bench.scale.ScaleLoad;
import io.surestate.bench.scale.ServerStartTime;
import io.surestate.bench.service.DataSetReplay;
import io.surestate.bench.service.ServiceReplay;
import io.surestate.bench.state.PlanApplyBench;
import io.surestate.bench.supernode.MaintenanceBench;
import io.surestate.bench.supernode.PartitionWaits;
import io.surestate.bench.supernode.SupernodeBench;
import io.surestate.client.SurestateException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.openjdk.jmh.runner.RunnerException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** {@code bench/run}: runs one benchmark, or lists them all. Exit codes: 0 done, 1 failed, 2 usage. */
@Command(
        name = "bench/run",
        description = "Run a benchmark.",
        synopsisSubcommandLabel = "NAME",
        subcommands = {
            ClusterPooling.class,
            ColdStart.class,
            Compare.class,
            CrashRestartTime.class,
            DataSetCopy.class,
            DataSetReplay.class,
            SetupStart.class,
            Faults.class,
            HistoryQueries.class,
            HistorySearches.class,
            ReplayYear.class,
            NodeLossTime.class,
            PartitionWaits.class,
            PlacementMixes.class,
            PowerThroughput.class,
            Reclaim.class,
            RegionWait.class,
            RestartTime.class,
            ScaleLoad.class,
            ServerStartTime.class,
            ServiceReplay.class,
            StartAccuracy.class,
            MaintenanceBench.class,
            StartLatency.class,
            SupernodeBench.class,
            TypeAccuracy.class,
            WorkerRestartTime.class
        })
public final class Benchmarks implements Callable<Integer> {
    static final List<Class<?>> JMH = List.of(GangBench.class, PlacementBench.class, PlanApplyBench.class);

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--list", description = "List the benchmarks and their arguments.")
    private boolean list;

    /** Read by picocli. */
    @SuppressWarnings("UnusedVariable")
    @Option(names = "--help", usageHelp = true, scope = ScopeType.INHERIT, description = "Show this text.")
    private boolean help;

    /** Arguments that match no benchmark. */
    @Parameters(hidden = true)
    private List<String> unknown = List.of();

    private Benchmarks() {}

    public static void main(String[] args) {
        System.setProperty("logback.configurationFile", "logback-bench.xml");
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        CommandLine line = new CommandLine(new Benchmarks());
        JMH.forEach(type -> line.addSubcommand(JmhBenchmark.command(type)));
        return line.setCaseInsensitiveEnumValuesAllowed(true)
                .setParameterExceptionHandler(Benchmarks::misused)
                .setExecutionExceptionHandler(Benchmarks::failed);
    }

    @Option(
            names = "--jvm-flags",
            paramLabel = "FLAGS",
            description = "JVM flags for servers and agents, as one argument.")
    void setJvmFlags(String flags) {
        System.setProperty("surestate.jvmFlags", flags);
    }

    @Override
    public Integer call() {
        if (list && unknown.isEmpty()) {
            list(spec.commandLine().getOut());
            return CommandLine.ExitCode.OK;
        }
        String given = unknown.isEmpty() ? "missing" : '"' + unknown.get(0) + '"';
        String names = String.join(", ", spec.subcommands().keySet());
        throw new ParameterException(spec.commandLine(), "NAME: " + given + " (expected: " + names + ")");
    }

    private void list(PrintWriter out) {
        List<CommandLine> all = List.copyOf(spec.subcommands().values());
        int width = all.stream().mapToInt(one -> synopsis(one).length()).max().orElseThrow();
        all.forEach(one -> out.printf(
                Locale.ROOT,
                "%-" + width + "s  %s%n",
                synopsis(one),
                String.join(" ", one.getCommandSpec().usageMessage().description())));
    }

    /** Name and arguments. */
    private static String synopsis(CommandLine benchmark) {
        CommandSpec spec = benchmark.getCommandSpec();
        return spec.name()
                + spec.positionalParameters().stream()
                        .map(argument -> argument.required()
                                ? " " + argument.paramLabel()
                                : " [" + argument.paramLabel()
                                        + (argument.arity().max() > 1 ? "..." : "") + "]")
                        .collect(Collectors.joining());
    }

    private static int misused(ParameterException mistake, String[] args) {
        CommandLine command = mistake.getCommandLine();
        PrintWriter err = command.getErr();
        err.println("bench/run: " + mistake.getMessage());
        boolean named = command.getParent() != null;
        err.println(named ? "usage: bench/run " + synopsis(command) : "bench/run --list says what each measures.");
        return CommandLine.ExitCode.USAGE;
    }

    private static int failed(Exception failure, CommandLine command, ParseResult parsed) throws Exception {
        if (failure instanceof BenchmarkFailed
                || failure instanceof SurestateException
                || failure instanceof RunnerException) {
            command.getErr().println(command.getCommandName() + ": " + failure.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        }
        throw failure;
    }
}
