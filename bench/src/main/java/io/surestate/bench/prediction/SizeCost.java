package io.surestate.bench.prediction;

import io.surestate.api.Names;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.AutoSize;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskUsage;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.scheduler.learning.JobKind;
import io.surestate.scheduler.sizing.AutoSizer;
import io.surestate.scheduler.sizing.SizeLimits;
import io.surestate.scheduler.sizing.SizeModel;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.IntUnaryOperator;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Measures the size model in this process, with every kind that it can hold full of samples. */
@Command(name = "SizeCost", description = "Time and memory of learning sizes from many finished jobs.")
public final class SizeCost implements Callable<Integer> {
    private static final int CALLS = 20_000;

    private static final SizeLimits UNLIMITED = new SizeLimits() {
        @Override
        public boolean fits(Job job) {
            return true;
        }

        @Override
        public long memoryCeiling(Job job) {
            return JobLimits.MEMORY_BYTES_MAX;
        }

        @Override
        public long deviceMemoryBytes(DeviceKind kind) {
            return 0;
        }
    };

    @Parameters(index = "0", arity = "0..1", paramLabel = "JOBS", description = "Finished jobs. Default: 1,000,000.")
    private int jobs = 1_000_000;

    @Override
    public Integer call() {
        if (jobs < 1) {
            throw new BenchmarkFailed("JOBS: " + jobs + " (expected: at least 1)");
        }
        measure("recurring kinds", number -> number % SizeModel.KINDS_MAX);
        measure("each job of a new kind", number -> number);
        return 0;
    }

    private void measure(String what, IntUnaryOperator kindOf) {
        Random random = new Random(1);
        long heapBefore = heap();
        SizeModel model = new SizeModel();
        long learning = 0;
        for (int number = 0; number < jobs; number++) {
            Job job = job(kindOf.applyAsInt(number));
            List<Task> tasks = List.of(task(random));
            long start = System.nanoTime();
            model.observe(job, tasks).ifPresent(model::learn);
            learning += System.nanoTime() - start;
        }
        double mebibytes = (heap() - heapBefore) / (double) (1 << 20);
        Histogram nanos = new Histogram(3);
        int sized = 0;
        // The first half warms up.
        for (int call = -CALLS; call < CALLS; call++) {
            Job job = job(kindOf.applyAsInt(random.nextInt(jobs)));
            long start = System.nanoTime();
            Job admitted = new AutoSizer(model, UNLIMITED, job, List.of(AutoSize.AUTO_SIZE_MEMORY)).sized();
            if (call >= 0) {
                nanos.recordValue(System.nanoTime() - start);
                sized += admitted.getSpec().getGroups(0).hasSizing() ? 1 : 0;
            }
        }
        System.out.printf(
                Locale.ROOT,
                "%d jobs, %s: %.1f us each to learn, %d kinds in %.1f MiB; a submission takes %.1f us at p99, %d of %d sized%n",
                jobs,
                what,
                learning / 1e3 / jobs,
                model.kinds(),
                mebibytes,
                nanos.getValueAtPercentile(99) / 1e3,
                sized,
                CALLS);
    }

    private static Job job(int kind) {
        Job.Builder job = Job.newBuilder().setTenant("tenant-" + kind % 100);
        job.getStatusBuilder().setPhase(JobPhase.JOB_PHASE_SUCCEEDED);
        JobSpec.Builder spec = job.getSpecBuilder().setScheduler(Names.SCHEDULER_DEFAULT);
        spec.addLabelsBuilder().setKey(JobKind.LABEL).setValue("kind-" + kind);
        spec.addGroupsBuilder()
                .setName("main")
                .setCount(1)
                .getResourcesBuilder()
                .setMemoryBytes(64L << 30);
        return job.build();
    }

    private static Task task(Random random) {
        return Task.newBuilder()
                .setGroup("main")
                .setFinishedMillis(random.nextLong(60_000, 600_000))
                .setUsage(TaskUsage.newBuilder()
                        .setMeasuredMillis(60_000)
                        .setMemoryPeakBytes(random.nextLong(1L << 30, 8L << 30)))
                .build();
    }

    private static long heap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
