package io.surestate.bench.service;

import io.surestate.bench.harness.IntegerArgument.Positive;
import io.surestate.bench.harness.TraceArgument;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Compares a service that scales with fixed splits of the cluster, on traces of requests, in virtual time. */
@Command(
        name = "ServiceReplay",
        description = "GPU hours that training gains beside a service that scales, and the waits of its requests.")
public final class ServiceReplay implements Callable<Integer> {

    private static final int NODES_MAX = 1_000;
    private static final int FACTOR_MAX = 1_000;
    private static final int SECONDS_MAX = 43_200;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            arity = "1..*",
            paramLabel = "CSV",
            description = "Requests, with the columns TIMESTAMP, ContextTokens and GeneratedTokens.")
    private List<Path> files = List.of();

    @Option(
            names = "--days",
            converter = Positive.class,
            description =
                    "Repeat each trace for this many days, with all its requests at noon and a tenth at midnight.")
    private int days;

    @Mixin
    private Assumptions assumed = new Assumptions();

    @Override
    public Integer call() {
        atMost("--days", days, RequestTrace.DAYS_MAX);
        atMost("--gpus", assumed.gpus, Assumptions.GPUS_PER_NODE);
        atMost("--nodes", assumed.nodes, NODES_MAX);
        atMost("--factor", assumed.factor, FACTOR_MAX);
        atMost("--load-time", assumed.loadSeconds, SECONDS_MAX);
        atMost("--down-delay", assumed.downDelaySeconds, SECONDS_MAX);
        if (assumed.places() < 2) {
            throw misuse("--nodes: " + assumed.nodes + " (expected: room for a replica and a training task)");
        }
        List<RequestTrace> traces = files.stream().map(this::read).toList();
        for (int at = 0; at < files.size(); at++) {
            compare(files.get(at), days == 0 ? traces.get(at) : traces.get(at).daily(days));
        }
        return 0;
    }

    private void atMost(String option, int value, int most) {
        if (value > most) {
            throw misuse(option + ": " + value + " (expected: at most " + most + ")");
        }
    }

    private ParameterException misuse(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    private RequestTrace read(Path file) {
        return TraceArgument.read(spec, "CSV", file, RequestTrace::read);
    }

    private void compare(Path file, RequestTrace trace) {
        Demand demand = Demand.of(trace, assumed);
        PrintWriter out = spec.commandLine().getOut();
        out.printf(
                Locale.ROOT,
                "%s: %d requests in %.1f minutes; at most %d at once, and %.0f in the busiest minute%n",
                file.getFileName(),
                (long) trace.requests().size() * assumed.factor,
                trace.lastMillis() / 60_000.0,
                demand.peak(),
                demand.busiestMinute());
        ReplayResult peak = fixed(trace, (double) demand.peak() / assumed.slots);
        ReplayResult scaled = ReplayResult.of(
                trace, new ScaledSplit(replicas(demand.firstMinute() / assumed.target), assumed), assumed);
        print("fixed, for the peak", peak, peak);
        print("fixed, for the busiest minute", fixed(trace, demand.busiestMinute() / assumed.target), peak);
        print("scaled", scaled, peak);
        print("fixed, at the mean of scaled", fixed(trace, Math.floor(scaled.meanReplicas())), peak);
        double freed = (peak.meanReplicas() - scaled.meanReplicas()) * assumed.gpus * trace.lastMillis() / 3_600_000;
        out.printf(Locale.ROOT, "  scaling frees %.1f GPU hours of those for the peak%n", freed);
    }

    private int replicas(double needed) {
        return (int) Math.max(1, Math.min(assumed.replicasMax(), Math.ceil(needed)));
    }

    private ReplayResult fixed(RequestTrace trace, double needed) {
        return ReplayResult.of(trace, Split.fixed(replicas(needed), assumed), assumed);
    }

    private void print(String name, ReplayResult result, ReplayResult base) {
        spec.commandLine()
                .getOut()
                .printf(
                        Locale.ROOT,
                        "  %-29s replicas %5.1f (most %3d); training %6.1f GPU hours (%+6.1f), %3d resizes; too few %5.1f %% of the time; wait mean %.2f s, p99 %.1f s%n",
                        name,
                        result.meanReplicas(),
                        result.mostReady(),
                        result.trainingGpuHours(),
                        result.trainingGpuHours() - base.trainingGpuHours(),
                        result.resizes(),
                        100 * result.shortShare(),
                        result.meanWaitSeconds(),
                        result.p99WaitSeconds());
    }
}
