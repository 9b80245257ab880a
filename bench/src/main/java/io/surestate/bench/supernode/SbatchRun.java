package io.surestate.bench.supernode;

import com.google.common.util.concurrent.Uninterruptibles;
import io.surestate.bench.faults.testbed.Shell;
import io.surestate.bench.harness.BenchmarkFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Plays a mix on a running cluster of NVL72 racks, through the Slurm commands on the path. Jobs only sleep. For each 15
 * minutes of the mix, the run shortens their limits, cancels those that are due, lets them end, submits, and waits until
 * the queue is at rest. So neither the speed of starts nor a long timer of the scheduler matters. Single use.
 */
final class SbatchRun {
    private static final long TICK_MILLIS = Duration.ofMinutes(15).toMillis();

    /** Slurm's backfill runs every second at most. */
    private static final Duration REST = Duration.ofSeconds(2);

    private static final int POLLS_MAX = 60;
    private static final Duration END_POLL = Duration.ofMillis(250);
    private static final int END_POLLS_MAX = 480;

    private final UnaryOperator<String> shell;
    private final Consumer<Duration> pause;
    private final Mix mix;
    private final Packing packing;
    private final Map<String, Packing.Entry> waiting = new HashMap<>();
    private final Map<String, Running> running = new LinkedHashMap<>();

    private record Running(Packing.Entry entry, long endMillis) {}

    SbatchRun(Racks racks, Mix mix) {
        this(racks, mix, command -> Shell.run("sh", "-c", command), Uninterruptibles::sleepUninterruptibly);
    }

    SbatchRun(Racks racks, Mix mix, UnaryOperator<String> shell, Consumer<Duration> pause) {
        this.shell = shell;
        this.pause = pause;
        this.mix = mix;
        this.packing = new Packing(racks, mix.warmUpMillis());
    }

    Packing play(long endMillis) {
        Mix.Arrival next = mix.next();
        for (long now = 0; now < endMillis; now += TICK_MILLIS) {
            advanceTo(now);
            for (; next.millis() <= now; next = mix.next()) {
                submit(next.job());
            }
            for (String line : queueAtRest()) {
                String[] cells = line.split(",", 3);
                Packing.Entry started = cells[1].equals("RUNNING") ? waiting.remove(cells[0]) : null;
                if (started != null) {
                    started.start(run("scontrol show hostnames " + cells[2]));
                    running.put(cells[0], new Running(started, now + started.job.runMillis()));
                }
            }
            packing.elapse(TICK_MILLIS);
        }
        return packing;
    }

    private void advanceTo(long now) {
        List<String> due = new ArrayList<>();
        running.forEach((id, job) -> {
            if (job.endMillis() <= now) {
                job.entry().stop();
                due.add(id);
            } else {
                // A limit counts from the real start, so it gets half a tick for the real time that has passed.
                run("scontrol update JobId=" + id + " TimeLimit=" + minutes(job.endMillis() - now + TICK_MILLIS / 2));
            }
        });
        due.forEach(running::remove);
        if (!due.isEmpty()) {
            run("scancel " + String.join(" ", due));
            awaitEnds(due);
        }
    }

    /** Jobs take a moment to stop. In the mix that moment is nothing, but here all arrivals of 15 minutes would fall into it. */
    private void awaitEnds(List<String> ids) {
        for (int poll = 0; !Collections.disjoint(ids, run("squeue --noheader --format=%i")); poll++) {
            if (poll == END_POLLS_MAX) {
                throw new BenchmarkFailed("scancel: " + ids + " (expected: jobs that leave the queue)");
            }
            pause.accept(END_POLL);
        }
    }

    private void submit(MixJob job) {
        String command = "sbatch --parsable --output=/dev/null --mem=1G --nodes=" + job.nodes()
                + " --gpus-per-node=" + job.perNode() + " --time=" + minutes(job.runMillis())
                + (job.segment() == 0 ? "" : " --segment=" + job.segment()) + " --wrap='exec sleep 36000'";
        waiting.put(run(command).get(0), packing.submit(job));
    }

    /** Returns the id, state and nodes of each job, once the cancelled ones have left and the others stay as they are. */
    private List<String> queueAtRest() {
        List<String> before = List.of();
        for (int poll = 0; poll < POLLS_MAX; poll++) {
            List<String> queue = run("squeue --noheader --sort=i --format=%i,%T,%N");
            if (queue.size() == waiting.size() + running.size()
                    && (queue.equals(before) || queue.stream().allMatch(line -> line.contains("RUNNING")))) {
                return queue;
            }
            before = queue;
            pause.accept(REST);
        }
        throw new BenchmarkFailed(
                "squeue: " + before + " (expected: " + running.keySet() + " and " + waiting.keySet() + ")");
    }

    private static long minutes(long millis) {
        return Duration.ofMillis(millis).toMinutes();
    }

    private List<String> run(String command) {
        return shell.apply(command).lines().toList();
    }
}
