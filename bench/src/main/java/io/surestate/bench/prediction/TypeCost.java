package io.surestate.bench.prediction;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.TypeSource;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.scheduler.classify.StatedTypes;
import io.surestate.scheduler.classify.TypeClassifier;
import io.surestate.scheduler.learning.JobKind;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Measures the classifier in this process, after the worst history: every job states a type, and is of a new kind. */
@Command(name = "TypeCost", description = "Time and memory of recognizing job types after many finished jobs.")
public final class TypeCost implements Callable<Integer> {
    private static final int CALLS = 3_000;
    private static final String SCRIPT = """
            #!/bin/bash
            #SBATCH --nodes=4 --gres=gpu:8 --time=12:00:00
            module load cuda/12.4 openmpi/4.1.6
            source "$HOME/venv/bin/activate"
            export MASTER_ADDR=$(scontrol show hostnames "$SLURM_JOB_NODELIST" | head -n 1)
            OUT=/scratch/$USER/run-$SLURM_JOB_ID
            mkdir -p "$OUT" && echo "writing to $OUT"
            ARGS=(--config large.yaml --lr 3e-4 --epochs 10 --output "$OUT")
            srun torchrun --nnodes "$SLURM_NNODES" --nproc-per-node 8 main.py "${ARGS[@]}" > "$OUT/log" 2>&1
            """;

    @Parameters(index = "0", arity = "0..1", paramLabel = "JOBS", description = "Finished jobs. Default: 1,000,000.")
    private int jobs = 1_000_000;

    @Override
    public Integer call() {
        if (jobs < 1) {
            throw new BenchmarkFailed("JOBS: " + jobs + " (expected: at least 1)");
        }
        Job script = JobFileTranslation.translate("run.sbatch", SCRIPT);
        long heapBefore = heap();
        StatedTypes history = new StatedTypes();
        long learning = 0;
        for (int number = 0; number < jobs; number++) {
            Job finished = finished(number);
            long start = System.nanoTime();
            history.observe(finished, List.of()).ifPresent(history::learn);
            learning += System.nanoTime() - start;
        }
        System.out.printf(
                Locale.ROOT,
                "%d finished jobs: %.2f us each to learn, %d kinds kept in %.1f MiB%n",
                jobs,
                learning / 1e3 / jobs,
                history.size(),
                (heap() - heapBefore) / (double) (1 << 20));
        measure("command", job(List.of("python3", "train.py", "--epochs", "10")), history);
        measure("script of 9 lines", script, history);
        measure(
                "script of 64 KiB",
                JobFileTranslation.translate("run.sbatch", SCRIPT.repeat(65_536 / SCRIPT.length())),
                history);
        measure("64 KiB of short commands", job(List.of("sh", "-c", "a b;".repeat(16_384))), history);
        return 0;
    }

    private static void measure(String what, Job job, StatedTypes history) {
        Histogram nanos = new Histogram(3);
        // On a busy machine, elapsed time includes the time slices of other processes.
        Histogram cpuNanos = new Histogram(3);
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        String answer = "";
        // The first half warms up.
        for (int call = -CALLS; call < CALLS; call++) {
            long cpuStart = threads.getCurrentThreadCpuTime();
            long start = System.nanoTime();
            answer = TypeScore.name(TypeClassifier.classify(job, history).getType());
            if (call >= 0) {
                nanos.recordValue(System.nanoTime() - start);
                cpuNanos.recordValue(threads.getCurrentThreadCpuTime() - cpuStart);
            }
        }
        System.out.printf(
                Locale.ROOT,
                "%-26s p50 %6.1f us, p99 %6.1f us, p99 of CPU time %6.1f us: %s%n",
                what,
                nanos.getValueAtPercentile(50) / 1e3,
                nanos.getValueAtPercentile(99) / 1e3,
                cpuNanos.getValueAtPercentile(99) / 1e3,
                answer);
    }

    private static Job finished(int number) {
        Job.Builder job = job(List.of("./solve")).toBuilder();
        job.getSpecBuilder().addLabelsBuilder().setKey(JobKind.LABEL).setValue("kind-" + number);
        job.getSpecBuilder()
                .getClassificationBuilder()
                .setType(JobType.JOB_TYPE_HPC)
                .setSource(TypeSource.TYPE_SOURCE_STATED);
        return job.build();
    }

    private static Job job(List<String> command) {
        Job.Builder job = Job.newBuilder().setTenant("default");
        job.getSpecBuilder().addGroupsBuilder().setCount(1).addAllCommand(command);
        return job.build();
    }

    private static long heap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
