package io.surestate.sim.site;

import io.surestate.scheduler.queue.Backfill;
import io.surestate.scheduler.queue.QueueOrder;
import io.surestate.sim.Progress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;

/**
 * Holds the replays of one history under the present and under proposed rules. In a busy queue, a second decides which job gets a
 * node, so a short history is replayed several times with slightly different run times, and the figures are the means.
 *
 * @param effects has the line of all jobs, and then those of the classes and tenants
 * @param refused has the jobs that only the proposed rules refuse or never start
 * @param preempted has the jobs that they preempt more often in most runs
 * @param timedOut has the jobs that only they stop at a shorter time limit
 */
public record Rehearsal(
        int runs,
        List<Effect> effects,
        List<ReplayedJob> refused,
        List<ReplayedJob> preempted,
        List<ReplayedJob> timedOut,
        List<ReplayedJob> notRunToday) {

    private static final int RUNS_MAX = 8;

    /** Fewer runs say too little about the noise. */
    private static final int RUNS_MIN = 4;

    /** A history is replayed several times only if all runs together have no more jobs than this. */
    private static final int REPEATED_JOBS_MAX = 16_000;

    /**
     * Compares the two replays for all jobs, or for those of one class or tenant.
     *
     * @param noise is twice the standard error of the {@link #loss} over the runs, or 0 if there is only one
     */
    public record Effect(Comparison today, Comparison proposed, double noise, long refused, long preempted) {

        /** Returns by how many seconds the mean wait grows. */
        public double loss() {
            return proposed.replayed().meanWait() - today.replayed().meanWait();
        }
    }

    /** Holds one replay, with the jobs in the order of the recording. */
    private record Run(List<ReplayedJob> jobs, List<Comparison> lines) {

        static Run of(Recording recording, Site site, Progress progress) {
            SiteReplay replay = new SiteReplay(site, QueueOrder.AREA_LEARNED, Backfill.EASY, progress);
            IdentityHashMap<RecordedJob, ReplayedJob> played = new IdentityHashMap<>();
            replay.play(recording).forEach(job -> played.put(job.recorded(), job));
            List<ReplayedJob> jobs = recording.jobs().stream()
                    .filter(played::containsKey)
                    .map(played::get)
                    .toList();
            return new Run(jobs, Comparison.withQos(recording, jobs, replay.nodes()));
        }
    }

    /** Returns how many jobs {@link #of} reports to its progress. */
    public static long steps(Recording recording, Site present, Site proposed) {
        return (proposed.equals(present) ? 1L : 2L)
                * runs(recording)
                * recording.jobs().size();
    }

    private static int runs(Recording recording) {
        int affordable = REPEATED_JOBS_MAX / recording.jobs().size();
        return affordable < RUNS_MIN ? 1 : Math.min(RUNS_MAX, affordable);
    }

    public static Rehearsal of(Recording recording, Site present, Site proposed, Progress progress) {
        List<Run> before = new ArrayList<>();
        List<Run> after = new ArrayList<>();
        for (int run = 0; run < runs(recording); run++) {
            Recording varied = run == 0 ? recording : recording.varied(new SplittableRandom(run));
            before.add(Run.of(varied, present, progress));
            after.add(proposed.equals(present) ? before.get(run) : Run.of(varied, proposed, progress));
        }
        List<ReplayedJob> refused =
                inMostRuns(before, after, (was, is) -> recording.counts(is.recorded()) && was.ran() && !is.ran());
        List<ReplayedJob> preempted =
                inMostRuns(before, after, (was, is) -> is.recorded().started() && is.preemptions() > was.preemptions());
        List<Effect> effects = new ArrayList<>();
        for (int line = 0; line < before.get(0).lines().size(); line++) {
            List<Comparison> left = lines(before, line);
            List<Comparison> right = lines(after, line);
            effects.add(new Effect(
                    Comparison.mean(left),
                    Comparison.mean(right),
                    noise(left, right),
                    count(refused, left.get(0)),
                    count(preempted, left.get(0))));
        }
        return new Rehearsal(
                before.size(),
                List.copyOf(effects),
                refused,
                preempted,
                inMostRuns(before, after, (was, is) -> is.timedOut() && !was.timedOut()),
                before.get(0).jobs().stream()
                        .filter(job -> recording.counts(job.recorded()) && !job.ran())
                        .toList());
    }

    private static List<Comparison> lines(List<Run> runs, int line) {
        return runs.stream().map(run -> run.lines().get(line)).toList();
    }

    private static List<ReplayedJob> inMostRuns(
            List<Run> before, List<Run> after, BiPredicate<ReplayedJob, ReplayedJob> suffers) {
        return IntStream.range(0, before.get(0).jobs().size())
                .mapToObj(job -> IntStream.range(0, before.size())
                        .filter(run -> suffers.test(
                                before.get(run).jobs().get(job),
                                after.get(run).jobs().get(job)))
                        .mapToObj(run -> after.get(run).jobs().get(job))
                        .toList())
                .filter(suffered -> 2 * suffered.size() > before.size())
                .map(suffered -> suffered.get(0))
                .toList();
    }

    private static double noise(List<Comparison> before, List<Comparison> after) {
        int runs = before.size();
        double[] losses = IntStream.range(0, runs)
                .mapToDouble(run -> after.get(run).replayed().meanWait()
                        - before.get(run).replayed().meanWait())
                .toArray();
        double mean = Arrays.stream(losses).average().orElseThrow();
        double squares =
                Arrays.stream(losses).map(loss -> (loss - mean) * (loss - mean)).sum();
        return runs == 1 ? 0 : 2 * Math.sqrt(squares / (runs - 1) / runs);
    }

    private static long count(List<ReplayedJob> jobs, Comparison line) {
        return jobs.stream()
                .map(job -> job.recorded().owner())
                .filter(line::covers)
                .count();
    }

    /** Returns how many seconds longer the mean wait is in the replay of the present rules than it was recorded. */
    public double errorSeconds() {
        Comparison all = effects.get(0).today();
        return all.replayed().meanWait() - all.recorded().meanWait();
    }
}
