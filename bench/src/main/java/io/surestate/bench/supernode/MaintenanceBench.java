package io.surestate.bench.supernode;

import io.surestate.api.Ranges;
import io.surestate.api.limits.MaintenanceLimits;
import io.surestate.bench.harness.IntegerArgument;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Compares rolling maintenance with plain drains on the same jobs. Each row has the means over the seeds. */
@Command(
        name = "maintenance",
        description = "Measure what an update of every rack costs a busy cluster, in virtual time.",
        sortOptions = false)
public final class MaintenanceBench implements Runnable {
    /** The update begins when the first jobs, which all started together, have ended. */
    private static final Duration WARM_UP = Duration.ofHours(12);

    /**
     * Holds the result of one run.
     *
     * @param idleInCluster is the idle device-hours of all racks, during the same hours for every run
     */
    private record Result(
            long updatedNodes, int interruptions, double hours, double idleInRacks, double idleInCluster) {}

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--fake-nodes", paramLabel = "NxMODEL", description = "Supernodes. Default: 56xnvl72.")
    private String cluster = "56xnvl72";

    @Option(
            names = "--limits",
            split = ",",
            paramLabel = "KIND",
            description = "Time limits: exact, long or none. Default: exact,long.")
    private List<TimeLimits> limits = List.of(TimeLimits.EXACT, TimeLimits.LONG);

    @Option(
            names = "--max-unavailable",
            paramLabel = "N",
            converter = IntegerArgument.Positive.class,
            description = "Racks that may be out at a time. Default: 4.")
    private int maxUnavailable = 4;

    @Option(
            names = "--repair",
            paramLabel = "MINUTES",
            converter = IntegerArgument.Positive.class,
            description = "Length of a repair. Default: 30.")
    private int repairMinutes = 30;

    @Option(
            names = "--hours",
            paramLabel = "N",
            converter = IntegerArgument.Positive.class,
            description = "Hours to play after the warm-up. Default: 120.")
    private int hours = 120;

    @Option(
            names = "--tick",
            paramLabel = "SECONDS",
            converter = IntegerArgument.Positive.class,
            description = "Unit of the run times. Default: 900.")
    private int tickSeconds = 900;

    @Option(names = "--seeds", split = ",", paramLabel = "SEED", description = "Seeds of each row. Default: 1,2,3.")
    private List<Long> seeds = List.of(1L, 2L, 3L);

    @Override
    public void run() {
        RackUpdate.Terms terms = terms();
        PrintWriter out = spec.commandLine().getOut();
        out.println(
                "| Time limits | Update | Nodes updated | Jobs interrupted | Hours | Idle GPU hours of the racks in turn"
                        + " | Of the whole cluster |\n|---|---|---|---|---|---|---|");
        for (TimeLimits limit : limits) {
            out.println(row(limit, "none", () -> Optional.empty()));
            out.println(row(limit, "plain drain", () -> Optional.of(new PlainDrain(terms))));
            out.println(row(limit, "rolling maintenance", () -> Optional.of(new RollingUpdate(terms))));
        }
    }

    private RackUpdate.Terms terms() {
        try {
            Ranges.problem("--max-unavailable", maxUnavailable, 1, MaintenanceLimits.UNAVAILABLE_MAX)
                    .or(() -> Ranges.problem(
                            "--repair", repairMinutes, 1, Duration.ofDays(1).toMinutes()))
                    .ifPresent(problem -> {
                        throw new IllegalArgumentException(problem);
                    });
            return new RackUpdate.Terms(
                    Racks.parse(cluster),
                    VirtualRun.EPOCH_MILLIS + WARM_UP.toMillis(),
                    maxUnavailable,
                    Duration.ofMinutes(repairMinutes).toMillis());
        } catch (IllegalArgumentException invalid) {
            throw new ParameterException(spec.commandLine(), invalid.getMessage(), invalid);
        }
    }

    private String row(TimeLimits limit, String name, Supplier<Optional<RackUpdate>> update) {
        List<Result> runs =
                seeds.stream().map(seed -> play(limit, seed, update.get())).toList();
        return Stream.<ToDoubleFunction<Result>>of(
                        Result::updatedNodes,
                        Result::interruptions,
                        Result::hours,
                        Result::idleInRacks,
                        Result::idleInCluster)
                .map(figure -> runs.stream().mapToDouble(figure).average().orElseThrow())
                .map(mean -> mean.isNaN() ? "unfinished" : String.format(Locale.ROOT, "%,.0f", mean))
                .collect(Collectors.joining(
                        " | ", "| " + limit.name().toLowerCase(Locale.ROOT) + " | " + name + " | ", " |"));
    }

    /** Plays the synthetic mix with a queue that is never empty. */
    private Result play(TimeLimits limit, long seed, Optional<RackUpdate> update) {
        Racks racks = Racks.parse(cluster);
        Mix mix = new SyntheticMix(racks, 1, 1_000L * tickSeconds, seed);
        Scenario scenario = new Scenario(racks, true, limit, 0, new Tenants(0, 0, false), List.of());
        Duration length = WARM_UP.plusHours(hours);
        VirtualRun run = new VirtualRun(scenario, mix, seed);
        update.ifPresent(run::operateBy);
        Packing packing = run.play(length.toMillis());
        double measuredHours = (double) length.minusMillis(mix.warmUpMillis()).toHours();
        return new Result(
                update.map(RackUpdate::updatedNodes).orElse(0L),
                run.interruptions(),
                update.map(RackUpdate::hours).orElse(0.0),
                update.map(RackUpdate::idleHours).orElse(0.0),
                (1 - packing.get(Packing.Figure.OCCUPANCY) / 100) * racks.accelerators() * measuredHours);
    }
}
