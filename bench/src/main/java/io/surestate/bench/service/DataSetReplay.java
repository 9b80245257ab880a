package io.surestate.bench.service;

import io.surestate.api.Names;
import io.surestate.bench.harness.IntegerArgument.Positive;
import io.surestate.bench.harness.TraceArgument;
import io.surestate.sim.batch.JobLog;
import io.surestate.sim.gpujobs.PhillyTrace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Compares placement with and without the locality of data sets, for services that scale, in virtual time. */
@Command(
        name = "DataSetReplay",
        description = "Replicas of scaling services that find their weights on their node, and the occupancy.")
public final class DataSetReplay implements Runnable {
    private static final int NODES_MAX = 1_000;
    private static final int SERVICES_MAX = 100;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            arity = "1..*",
            paramLabel = "CSV",
            description = "Requests, as for ServiceReplay. The services take them in turn.")
    private List<Path> files = List.of();

    @Option(
            names = "--services",
            converter = Positive.class,
            description = "Services, whose noons are spread evenly over the day. Default: 8.")
    private int services = 8;

    @Option(
            names = "--days",
            converter = Positive.class,
            description = "Days after the one that fills the caches. Default: 2.")
    private int days = 2;

    @Option(names = "--cached", converter = Positive.class, description = "Data sets that a node holds. Default: 3.")
    private int cached = 3;

    @Option(names = "--copy-time", converter = Positive.class, description = "Seconds that a copy takes. Default: 600.")
    private int copySeconds = 600;

    @Option(
            names = "--jobs",
            paramLabel = "FILE",
            description =
                    "GPU jobs, as for ssctl simulate --workload philly:FILE. Default: one elastic gang takes what is left.")
    private Optional<Path> jobs = Optional.empty();

    @Option(
            names = "--load",
            converter = Positive.class,
            description = "Percent of all GPUs that those jobs ask for. Default: 70.")
    private int load = 70;

    @Mixin
    private Assumptions assumed = new Assumptions();

    @Override
    public void run() {
        require("--days", days, days < RequestTrace.DAYS_MAX, "less than " + RequestTrace.DAYS_MAX);
        require(
                "--gpus",
                assumed.gpus,
                assumed.gpus <= Assumptions.GPUS_PER_NODE,
                "at most " + Assumptions.GPUS_PER_NODE);
        require("--nodes", assumed.nodes, assumed.nodes <= NODES_MAX, "at most " + NODES_MAX);
        require(
                "--services",
                services,
                services <= SERVICES_MAX && services < assumed.places(),
                "at most " + SERVICES_MAX + ", and room for them");
        require(
                "--cached",
                cached,
                cached >= Assumptions.GPUS_PER_NODE / assumed.gpus,
                "one for each replica of a node");
        List<RequestTrace> traces = files.stream()
                .map(file -> TraceArgument.read(spec, "CSV", file, RequestTrace::read)
                        .daily(days + 1))
                .toList();
        WeightsRun.Setup setup = new WeightsRun.Setup(
                IntStream.range(0, services)
                        .mapToObj(at -> WeightsRun.load(
                                traces.get(at % traces.size()), days + 1, (double) at / services, assumed))
                        .toList(),
                assumed,
                cached,
                1_000L * copySeconds,
                jobs.map(this::batchJobs).orElse(List.of()));
        print("without locality", new WeightsRun(setup, false).run());
        print("with locality", new WeightsRun(setup, true).run());
    }

    private void require(String option, int value, boolean holds, String expected) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), Names.message(option, Integer.toString(value), expected));
        }
    }

    /** The jobs arrive in the trace's order, evenly and fast enough for the load. None runs longer than a day or takes more than a quarter of the cluster. */
    private List<WeightsRun.BatchJob> batchJobs(Path file) {
        int gpus = assumed.nodes * Assumptions.GPUS_PER_NODE;
        JobLog log = TraceArgument.read(
                spec,
                "--jobs",
                file,
                (same, bounds) ->
                        PhillyTrace.read(same, Math.max(1, gpus / 4), bounds).log());
        List<WeightsRun.BatchJob> arrivals = new ArrayList<>();
        double millis = 0;
        for (int at = 0; millis < Duration.ofDays(days + 1).toMillis(); at = (at + 1) % log.size()) {
            long runMillis = 1_000 * Math.max(1, Math.min(Duration.ofDays(1).toSeconds(), log.run(at)));
            arrivals.add(new WeightsRun.BatchJob((long) millis, log.processors(at), runMillis));
            millis += 100.0 * log.processors(at) * runMillis / load / gpus;
        }
        return arrivals;
    }

    private void print(String name, WeightsRun.Result result) {
        spec.commandLine()
                .getOut()
                .printf(
                        Locale.ROOT,
                        "%-17s %5d starts, of which %5.1f %% find their weights; occupancy %5.2f %%, of which %.2f points wait for copies%n",
                        name,
                        result.starts(),
                        100.0 * result.hits() / Math.max(1, result.starts()),
                        100 * result.occupancy(),
                        100 * result.copying())
                .flush();
    }
}
