package io.surestate.sim.site;

import io.surestate.scheduler.queue.Backfill;
import io.surestate.scheduler.queue.QueueOrder;
import io.surestate.sim.Progress;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Holds the replays of one history under the present and under proposed rules.
 *
 * @param effects has the line of all jobs, and then those of the classes and tenants
 * @param refused has the jobs that only the proposed rules refuse or never start
 * @param preempted has the jobs that they preempt more often
 */
public record Rehearsal(
        List<Effect> effects, List<ReplayedJob> refused, List<ReplayedJob> preempted, List<ReplayedJob> notRunToday) {

    /** Compares the two replays for all jobs, or for those of one class or tenant. */
    public record Effect(Comparison today, Comparison proposed, long refused, long preempted) {

        /** Returns by how many seconds the mean wait grows. */
        public double loss() {
            return proposed.replayed().meanWait() - today.replayed().meanWait();
        }
    }

    public static Rehearsal of(Recording recording, Site present, Site proposed, Progress progress) {
        SiteReplay first = new SiteReplay(present, QueueOrder.AREA_LEARNED, Backfill.EASY, progress);
        SiteReplay second = new SiteReplay(proposed, QueueOrder.AREA_LEARNED, Backfill.EASY, progress);
        List<ReplayedJob> before = first.play(recording);
        List<ReplayedJob> after = second.play(recording);
        IdentityHashMap<RecordedJob, ReplayedJob> today = new IdentityHashMap<>();
        before.forEach(job -> today.put(job.recorded(), job));
        Function<ReplayedJob, ReplayedJob> earlier = job -> today.getOrDefault(job.recorded(), job);
        List<ReplayedJob> refused = after.stream()
                .filter(job -> recording.counts(job.recorded())
                        && !job.ran()
                        && earlier.apply(job).ran())
                .toList();
        List<ReplayedJob> preempted = after.stream()
                .filter(job -> job.recorded().started()
                        && job.preemptions() > earlier.apply(job).preemptions())
                .toList();
        List<Comparison> left = Comparison.withQos(recording, before, first.nodes());
        List<Comparison> right = Comparison.withQos(recording, after, second.nodes());
        return new Rehearsal(
                IntStream.range(0, left.size())
                        .mapToObj(at -> new Effect(
                                left.get(at),
                                right.get(at),
                                count(refused, left.get(at)),
                                count(preempted, left.get(at))))
                        .toList(),
                refused,
                preempted,
                before.stream()
                        .filter(job -> recording.counts(job.recorded()) && !job.ran())
                        .toList());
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
