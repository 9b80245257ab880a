package io.surestate.sim.site;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Plan;
import io.surestate.log.v1.CancelJob;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.UncordonNode;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.jobclass.ClassAdmission;
import io.surestate.scheduler.jobclass.ClassRefusal;
import io.surestate.scheduler.queue.Backfill;
import io.surestate.scheduler.queue.QueueOrder;
import io.surestate.scheduler.virtual.ClusterRefusal;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.scheduler.virtual.VirtualScheduler;
import io.surestate.sim.Progress;
import io.surestate.statemachine.job.SubmissionLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Replays recorded jobs on the servers' admission, scheduler and state machine. It starts with the jobs that ran and waited at the
 * start of the window. A job arrives when it became eligible, and runs as long as it did; if it is preempted, it starts from the
 * beginning. Single use.
 */
public final class SiteReplay {

    private static final long HOUR = 3_600_000;

    /** After the last recorded job, the others wait so long for reservations to end. */
    private static final long RESERVED_MILLIS_MAX = 31 * 24 * HOUR;

    /** Marks the end of a job's run that began at {@code start}, or with a start of 0 its withdrawal. */
    private record End(long time, long start, String uid) {}

    private final VirtualCluster cluster;
    private final VirtualScheduler scheduler;
    private final Submissions submissions;
    private final Deque<Site.Outage> outages;
    private final PriorityQueue<End> ends =
            new PriorityQueue<>(Comparator.comparingLong(End::time).thenComparing(End::uid));
    private final Map<String, ReplayedJob> live = new LinkedHashMap<>();
    private final Map<String, End> running = new HashMap<>();
    private final List<ReplayedJob> done = new ArrayList<>();
    private final Progress progress;
    private long fromMillis;

    public SiteReplay(Site site, QueueOrder order, Backfill backfill, Progress progress) {
        this.progress = progress;
        cluster = site.build();
        scheduler = new VirtualScheduler(cluster, ClusterQueue.replaying(new SplittableRandom(1), order, backfill));
        submissions = new Submissions(cluster.state(), site.hasMemory());
        outages = new ArrayDeque<>(site.outages());
    }

    /** Returns the nodes, each with the partitions that it is in. */
    public List<NodeSpec> nodes() {
        return cluster.state().nodes().stream()
                .map(entry -> entry.node().getSpec())
                .toList();
    }

    public List<ReplayedJob> play(Recording recording) {
        List<RecordedJob> jobs = recording.jobs();
        fromMillis = recording.fromMillis();
        cluster.advance(fromMillis);
        changeNodes();
        // The largest go first, since the others fit into what they leave.
        IntStream.range(0, jobs.size())
                .filter(index -> recording.ranBefore(jobs.get(index)))
                .boxed()
                .sorted(Comparator.comparingLong(
                        index -> -jobs.get(index).request().gpus() * Integer.MAX_VALUE
                                - jobs.get(index).request().cpus()))
                .forEach(index -> resume(jobs.get(index), index));
        int next = 0;
        while (next < jobs.size() || !ends.isEmpty() || (!live.isEmpty() && !outages.isEmpty())) {
            advance(next < jobs.size() ? jobs.get(next).eligible() : Long.MAX_VALUE);
            for (; next < jobs.size() && jobs.get(next).eligible() <= cluster.timeMillis(); next++) {
                if (!recording.ranBefore(jobs.get(next))) {
                    submit(jobs.get(next), next);
                }
            }
            scheduler.settle(this::committing);
        }
        awaitReservations();
        live.values()
                .forEach(job -> done.add(
                        job.ran()
                                ? job
                                : ReplayedJob.notRun(
                                        job.recorded(),
                                        "it fits on no nodes of its partition, or not within its tenant's maximum")));
        return List.copyOf(done);
    }

    /** Goes to the next arrival, or to what happens before it. The order of the queue also changes with time alone. */
    private void advance(long arrival) {
        long time = Math.min(
                Math.min(
                        arrival,
                        outages.isEmpty() ? Long.MAX_VALUE : outages.element().timeMillis()),
                ends.isEmpty() ? Long.MAX_VALUE : ends.element().time());
        if (live.size() > running.size()) {
            time = Math.min(time, scheduler.nextCalendarChangeMillis());
            time = ends.isEmpty() ? time : Math.min(time, cluster.timeMillis() + HOUR);
        }
        cluster.advance(time);
        while (!ends.isEmpty() && ends.element().time() <= cluster.timeMillis()) {
            end(ends.remove());
        }
        changeNodes();
    }

    private void changeNodes() {
        while (!outages.isEmpty() && outages.element().timeMillis() <= cluster.timeMillis()) {
            change(outages.remove());
        }
    }

    /** Jobs that wait for a reservation to end start then. */
    private void awaitReservations() {
        long idleUntil = cluster.timeMillis() + RESERVED_MILLIS_MAX;
        while (!ends.isEmpty() || (!live.isEmpty() && scheduler.nextCalendarChangeMillis() < idleUntil)) {
            advance(Long.MAX_VALUE);
            scheduler.settle(this::committing);
        }
    }

    private void change(Site.Outage outage) {
        cluster.state()
                .node(outage.node())
                .filter(entry -> entry.node().getStatus().hasCordon() != outage.begins())
                .ifPresent(entry -> cluster.apply(
                        outage.begins()
                                ? Envelope.newBuilder()
                                        .setCordonNode(CordonNode.newBuilder()
                                                .setNode(outage.node())
                                                .setReason("recorded outage"))
                                : Envelope.newBuilder()
                                        .setUncordonNode(
                                                UncordonNode.newBuilder().setNode(outage.node()))));
    }

    private void end(End end) {
        if (end.start() == 0 && live.containsKey(end.uid())) {
            running.remove(end.uid());
        } else if (running.remove(end.uid(), end)) {
            cluster.finish(end.uid());
        } else {
            return;
        }
        // The tasks of a service would start again.
        cluster.state().job(end.uid()).ifPresent(entry -> {
            cluster.apply(Envelope.newBuilder()
                    .setCancelJob(CancelJob.newBuilder()
                            .setTenant(entry.job().getTenant())
                            .setJob(end.uid())));
            cluster.stop(end.uid());
        });
        finished(Objects.requireNonNull(live.remove(end.uid())));
    }

    private void finished(ReplayedJob job) {
        done.add(job);
        progress.done(1);
    }

    /** A job that already runs goes on under any rules, for the rest of its time. */
    private void resume(RecordedJob recorded, int index) {
        long elapsed = fromMillis - recorded.start();
        if (elapsed >= recorded.run()) {
            finished(ReplayedJob.notRun(recorded, "").startedAt(recorded.start()));
            return;
        }
        Job.Builder job = submissions.of(recorded, index).toBuilder();
        long limit = recorded.request().timeLimit();
        job.getSpecBuilder().setTimeLimitMillis(limit == 0 ? 0 : Math.max(1_000, limit - elapsed));
        Optional<String> problem = admit(job.build(), recorded);
        if (problem.isPresent()) {
            job.getSpecBuilder().setJobClass(JobClasses.NONE).clearQos();
            admit(job.build(), recorded).ifPresent(again -> finished(ReplayedJob.notRun(recorded, again)));
        }
        scheduler.settle(this::committing);
    }

    private void submit(RecordedJob recorded, int index) {
        admit(submissions.of(recorded, index), recorded)
                .ifPresent(problem -> finished(ReplayedJob.notRun(recorded, problem)));
    }

    /** Returns why the job was refused. */
    private Optional<String> admit(Job job, RecordedJob recorded) {
        try {
            String uid = cluster.submit(
                            SubmissionLimits.withDefaults(cluster.state(), ClassAdmission.admit(cluster.state(), job)))
                    .getUid();
            live.put(uid, ReplayedJob.notRun(recorded, ""));
            if (recorded.withdrawn() != 0) {
                ends.add(new End(recorded.withdrawn(), 0, uid));
            }
            return Optional.empty();
        } catch (ClassRefusal | ClusterRefusal refused) {
            return Optional.of(String.valueOf(refused.getMessage()));
        }
    }

    private void committing(Plan plan) {
        scheduler.victims(plan).forEach(victim -> running.remove(victim.getUid()));
        long now = cluster.timeMillis();
        for (GangPlacement gang : plan.getGangsList()) {
            if (gang.getPlacementsCount() > 0 && !running.containsKey(gang.getJobUid())) {
                ReplayedJob job = Objects.requireNonNull(live.get(gang.getJobUid()));
                boolean resumes =
                        !job.ran() && job.recorded().started() && job.recorded().start() < fromMillis;
                long start = resumes ? now - (fromMillis - job.recorded().start()) : now;
                live.put(gang.getJobUid(), job.startedAt(start));
                End end = new End(start + job.recorded().run(), now, gang.getJobUid());
                running.put(end.uid(), end);
                ends.add(end);
            }
        }
    }
}
