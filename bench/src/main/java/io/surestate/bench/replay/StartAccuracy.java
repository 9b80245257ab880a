package io.surestate.bench.replay;

import io.surestate.api.v1.StartBasis;
import io.surestate.bench.replay.LogWindow.Arrival;
import io.surestate.scheduler.estimate.ExpectedStarts;
import io.surestate.scheduler.estimate.QueueForecast;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.sim.batch.SwfLogs;
import io.surestate.sim.batch.Workload;
import io.surestate.sim.driver.ReplayDriver;
import io.surestate.sim.driver.ReplayHooks;
import io.surestate.sim.trace.TraceBounds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Replays job logs on the servers' queue in virtual time. Each job that has to wait gets its expected start from the
 * servers' forecast, right after its submission. Jobs that start at once are left out, since they are trivially right.
 */
@Command(
        name = "StartAccuracy",
        description = "Compare the expected starts of waiting jobs with their real ones, on job logs.")
public final class StartAccuracy implements Callable<Integer> {
    private static final double MINUTE_MILLIS = 60_000;

    @Parameters(arity = "1..*", paramLabel = "SWF", description = "Job logs, each of which is replayed alone.")
    private List<Path> files = List.of();

    @Option(
            names = "--days",
            paramLabel = "N",
            description = "Days to replay, from the middle of each log. Default: 30.")
    private int days = 30;

    @Spec
    private CommandSpec command = CommandSpec.create();

    /** A job's expected wait and its real one, in milliseconds. */
    private record Wait(StartBasis basis, long expected, long real) {
        boolean isKnown() {
            return basis != StartBasis.START_BASIS_UNSPECIFIED;
        }

        long error() {
            return Math.abs(expected - real);
        }
    }

    @Override
    public Integer call() throws IOException {
        for (Path file : files) {
            Workload log = SwfLogs.whole(file, OptionalInt.empty(), TraceBounds.ordinary());
            List<Arrival> arrivals = LogWindow.arrivals(log.log(), 0, days);
            List<Wait> waits = replay(log.processors(), arrivals);
            command.commandLine()
                    .getOut()
                    .println(file.getFileName() + ": " + waits.size() + " of " + arrivals.size() + " jobs waited"
                            + describe(waits));
        }
        return 0;
    }

    private static List<Wait> replay(int processors, List<Arrival> arrivals) {
        VirtualCluster cluster = VirtualCluster.empty();
        cluster.register("machine", LogWindow.machine(processors));
        ReplayDriver driver = new ReplayDriver(cluster, ReplayHooks.NONE);
        Map<String, ExpectedStarts.Start> expected = new HashMap<>();
        List<Wait> waits = new ArrayList<>();
        for (Arrival arrival : arrivals) {
            driver.advanceTo(arrival.millis());
            String uid = driver.submit(arrival.job(), gang -> {
                ExpectedStarts.Start start = expected.remove(gang.getJobUid());
                if (start != null) {
                    waits.add(new Wait(
                            start.basis(), start.time() - arrival.millis(), cluster.timeMillis() - arrival.millis()));
                }
                return arrival.runMillis();
            });
            driver.pass();
            QueueForecast forecast = new QueueForecast(QueueForecast.snapshot(driver.queue()));
            forecast.queued("").stream()
                    .filter(position -> position.job().getUid().equals(uid))
                    .forEach(position -> {
                        forecast.simulate(() -> true);
                        expected.put(uid, forecast.starts().of(position));
                    });
        }
        driver.runWhile(() -> driver.unfinished() > 0);
        return waits;
    }

    private static String describe(List<Wait> waits) {
        List<Wait> known = waits.stream().filter(Wait::isKnown).toList();
        return known.isEmpty()
                ? ""
                : String.format(
                        Locale.ROOT,
                        "; median wait %.0f min; error: median %.0f min, p90 %.0f min; within a factor of two %.0f %%;"
                                + " started later than expected %.0f %%; extrapolated %.0f %%; unknown %.0f %%",
                        minutes(waits, Wait::real, 0.5),
                        minutes(known, Wait::error, 0.5),
                        minutes(known, Wait::error, 0.9),
                        percent(
                                waits,
                                wait -> wait.isKnown()
                                        && wait.expected() <= 2 * wait.real()
                                        && wait.real() <= 2 * wait.expected()),
                        percent(waits, wait -> wait.isKnown() && wait.real() > wait.expected()),
                        percent(waits, wait -> wait.basis() == StartBasis.START_BASIS_EXTRAPOLATED),
                        percent(waits, wait -> !wait.isKnown()));
    }

    private static double minutes(List<Wait> waits, ToLongFunction<Wait> millis, double quantile) {
        long[] sorted = waits.stream().mapToLong(millis).sorted().toArray();
        return sorted[(int) Math.ceil(quantile * sorted.length) - 1] / MINUTE_MILLIS;
    }

    private static double percent(List<Wait> waits, Predicate<Wait> counted) {
        return 100.0 * waits.stream().filter(counted).count() / waits.size();
    }
}
