package io.surestate.bench.prediction;

import io.surestate.api.Names;
import io.surestate.api.limits.DemandLimits;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.GetForecastRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.Task;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.scheduler.cluster.job.JobArrivals;
import io.surestate.scheduler.demand.DemandModel;
import io.surestate.scheduler.demand.DemandReport;
import io.surestate.scheduler.demand.HourlyUsage;
import io.surestate.scheduler.recurring.RecurringJobs;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Measures the demand model and the detector of recurring jobs in this process, with more tenants than the model keeps. */
@Command(
        name = "ForecastCost",
        description = "Time and memory of demand forecasts and of finding recurring jobs after many finished jobs.")
public final class ForecastCost implements Callable<Integer> {
    private static final long START = 1_800_000_000_000L;
    private static final long SPAN = DemandLimits.HISTORY_HOURS * HourlyUsage.HOUR_MILLIS;
    private static final int TENANTS = 2_000;
    private static final int OPTED_IN = 100;
    private static final int KINDS = 97;
    private static final int CALLS = 5;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "JOBS",
            converter = IntegerArgument.Positive.class,
            description = "Finished jobs. Default: 1,000,000.")
    private int jobs = 1_000_000;

    @Override
    public Integer call() {
        demand();
        recurring();
        return 0;
    }

    private void demand() {
        QuotaMeter meter = new QuotaMeter(List.of());
        DemandModel model = new DemandModel(() -> meter);
        learn("demand", TENANTS, job -> model.observe(job, List.of(task(job))).ifPresent(model::learn));
        long now = START + SPAN;
        GetForecastRequest.Builder request =
                GetForecastRequest.newBuilder().setHours(DemandLimits.HORIZON_HOURS_DEFAULT);
        time(
                "one quantile of the cluster",
                () -> model.clusterQuantile("gpu", 0.9, Duration.ofHours(1), List.of(), now));
        time("totals, 72 hours", () -> DemandReport.of(model, request.build(), List.of(), now));
        request.setByTenant(true).setHours(DemandLimits.HORIZON_HOURS_MAX);
        time("60 forecasts, 168 hours", () -> DemandReport.of(model, request.build(), List.of(), now));
    }

    private void recurring() {
        RecurringJobs detector = new RecurringJobs();
        detector.watch(
                IntStream.range(0, OPTED_IN).mapToObj(ForecastCost::tenant).collect(Collectors.toSet()));
        learn("recurring jobs", OPTED_IN, job -> JobArrivals.of(job).ifPresent(detector::add));
        long start = System.nanoTime();
        int found = detector.expected(START).size();
        System.out.printf(
                Locale.ROOT, "  fitting all anew: %.1f ms, %d recur%n", (System.nanoTime() - start) / 1e6, found);
        time("listing them again", () -> detector.expected(START));
    }

    private void learn(String what, int tenants, Consumer<Job> model) {
        SplittableRandom random = new SplittableRandom(1);
        long heapBefore = heap();
        long nanos = 0;
        for (int number = 0; number < jobs; number++) {
            Job job = finished(number, tenants, random);
            long start = System.nanoTime();
            model.accept(job);
            nanos += System.nanoTime() - start;
        }
        System.out.printf(
                Locale.ROOT,
                "%s: %d finished jobs of %d tenants, %.1f us each to learn, %.1f MiB kept%n",
                what,
                jobs,
                tenants,
                nanos / 1e3 / jobs,
                (heap() - heapBefore) / (double) (1 << 20));
    }

    private static void time(String what, Supplier<?> call) {
        long[] nanos = new long[CALLS];
        for (int i = 0; i < CALLS; i++) {
            long start = System.nanoTime();
            Objects.requireNonNull(call.get());
            nanos[i] = System.nanoTime() - start;
        }
        Arrays.sort(nanos);
        System.out.printf(Locale.ROOT, "  %s: %.1f ms (median of %d)%n", what, nanos[CALLS / 2] / 1e6, CALLS);
    }

    /** Tenants take turns. Half of a tenant's jobs are of a few kinds that recur, and the others of many. */
    private Job finished(int number, int tenants, SplittableRandom random) {
        int turn = number / tenants;
        long created = START + (long) ((double) number / jobs * SPAN);
        Job.Builder job = Job.newBuilder()
                .setName("j" + number)
                .setTenant(tenant(number % tenants))
                .setCreatedMillis(created);
        job.getStatusBuilder()
                .setAllocatedMillis(created)
                .setFinishedMillis(Math.min(START + SPAN, created + random.nextLong(1, 4 * HourlyUsage.HOUR_MILLIS)));
        job.getSpecBuilder()
                .setScheduler(Names.SCHEDULER_DEFAULT)
                .setType(JobType.JOB_TYPE_BATCH)
                .addGroupsBuilder()
                .setName("main")
                .setCount(1)
                .setImage("image-" + (turn % 2 == 0 ? turn % 16 : 16 + random.nextInt(KINDS)))
                .addCommand("train")
                .getResourcesBuilder()
                .setCpuMillicores(4_000)
                .setMemoryBytes(1L << 34)
                .addDevicesBuilder()
                .setKind(DeviceKind.DEVICE_KIND_GPU)
                .setCount(1);
        return job.build();
    }

    private static Task task(Job job) {
        return Task.newBuilder()
                .setGroup("main")
                .setStartedMillis(job.getCreatedMillis())
                .build();
    }

    private static String tenant(int number) {
        return "tenant-" + number;
    }

    private static long heap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
