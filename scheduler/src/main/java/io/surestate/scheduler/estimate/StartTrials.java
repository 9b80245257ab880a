package io.surestate.scheduler.estimate;

import io.surestate.api.JobGates;
import io.surestate.api.Quotas;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Tenant;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.scheduler.cluster.claim.GuaranteedQuota;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.preemption.PreemptionObstacles;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.gang.Bisection;
import io.surestate.scheduler.jobclass.ClassRules;
import io.surestate.scheduler.tenant.DecayedUsage;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.JobEntry;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Tests whether variants of a job would start now, by running passes on a copy of the queue. Not thread-safe. */
public final class StartTrials {
    /** Only this many of the first jobs are queued, as many that compete for the same nodes, and those that hold the backfill reservations. */
    private static final int OTHERS_MAX = 16;

    private final ClusterQueue queue;
    private final Map<String, Job> queued = new LinkedHashMap<>();
    private final UsageTracker tracker = new UsageTracker(new DecayedUsage(1));
    private final PreemptionObstacles obstacles = new PreemptionObstacles(tracker);
    private QueueSnapshot snapshot;
    private Map<String, Job> running;

    /** Holds the uid of the job whose rivals are queued. */
    private String tried = "";

    public StartTrials(QueueSnapshot snapshot) {
        this.snapshot = snapshot;
        this.queue = ClusterQueue.continuing(snapshot);
        this.running = runningIn(snapshot);
        queueOthers();
    }

    /** Returns trials that are like new ones on that snapshot. They are these if possible, since only the changed nodes then cost time. */
    StartTrials restartedOn(QueueSnapshot next) {
        if (!next.history().equals(snapshot.history())) {
            return new StartTrials(next);
        }
        queued.values().forEach(this::forget);
        queued.clear();
        tried = "";
        snapshot = next;
        queue.resume(next);
        Map<String, Job> before = running;
        running = runningIn(next);
        running.forEach((uid, job) -> {
            if (!job.equals(before.remove(uid))) {
                queue.update(job);
            }
        });
        before.values().forEach(this::forget);
        queueOthers();
        return this;
    }

    private static Map<String, Job> runningIn(QueueSnapshot snapshot) {
        Map<String, Job> running = new LinkedHashMap<>();
        snapshot.state().jobs().stream()
                .map(JobEntry::job)
                .filter(job -> job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING)
                .forEach(job -> running.put(job.getUid(), job));
        return running;
    }

    /** A job without a status neither waits nor runs. */
    private void forget(Job job) {
        queue.update(job.toBuilder().clearStatus().build());
    }

    private void queueOthers() {
        queue(Stream.concat(
                snapshot.first().stream().limit(OTHERS_MAX).map(QueueSnapshot.Position::job),
                snapshot.reservations().all().stream().map(BackfillReservation::job)));
    }

    /** The first jobs of the queue may all wait for other parts of the cluster. */
    private void queueRivalsOf(Job job) {
        if (snapshot.first().size() > OTHERS_MAX) {
            BitSet nodes = eligibleNodes(job);
            queue(snapshot.first().stream()
                    .map(QueueSnapshot.Position::job)
                    .filter(other -> !other.getUid().equals(job.getUid()) && nodes.intersects(eligibleNodes(other)))
                    .limit(OTHERS_MAX)
                    .filter(other -> !queued.containsKey(other.getUid())));
        }
    }

    private BitSet eligibleNodes(Job job) {
        return tracker()
                .eligibleNodes()
                .of(snapshot.state().accelerators().alternatives(JobFacts.needs(job.getSpec())));
    }

    @SuppressWarnings("ReferenceEquality") // A state is immutable.
    private UsageTracker tracker() {
        if (tracker.state() != snapshot.state()) {
            tracker.follow(snapshot.state(), snapshot.now());
        }
        tracker.setPreallocated(snapshot.preallocated());
        return tracker;
    }

    /** Returns what the windows leave open. */
    OpenNodes openNodes() {
        return OpenNodes.at(tracker(), snapshot.now());
    }

    /** Returns why a job that does not fit makes no room by preemption, if it might be expected to. */
    Optional<PreemptionObstacles.Obstacle> obstacle(Job job) {
        if (snapshot.state().policy().tenant(job.getTenant()).isEmpty()
                && !new ClassRules(snapshot.state()).preempts(job)) {
            return Optional.empty();
        }
        tracker();
        return obstacles.of(job, snapshot.now());
    }

    private void queue(Stream<Job> jobs) {
        jobs.flatMap(job -> snapshot.state().job(job.getUid()).stream())
                .map(JobEntry::job)
                .filter(JobGates::isSchedulable)
                .forEach(job -> {
                    queued.put(job.getUid(), job);
                    queue.update(job);
                });
    }

    boolean probeStart(Job job) {
        return probeStart(job, false);
    }

    private boolean probeStart(Job job, boolean reclaims) {
        queued.put(job.getUid(), job);
        if (!job.getUid().equals(tried)) {
            tried = job.getUid();
            queueRivalsOf(job);
        }
        return queue.probeStart(job, reclaims);
    }

    /** Advice is followed by cancelling the job and submitting it again, which makes it the youngest and begins its domain wait anew. */
    private boolean probeStartAsNew(Job changed, boolean reclaims) {
        Job.Builder again = changed.toBuilder().setCreatedMillis(snapshot.now()).clearElement();
        again.getStatusBuilder().clearEligibleClusterMillis();
        queue.withdraw(changed.getUid());
        return probeStart(again.build(), reclaims);
    }

    /** Returns the queue after the last trial. */
    ClusterQueue queue() {
        return queue;
    }

    /**
     * Returns the smallest change that starts the job. It prefers one that preempts nothing, and suggests a higher quota only if
     * the job's owner can do nothing.
     */
    public Optional<Suggestion> smallestChange(Job job) {
        if (probeStart(job)) {
            return Optional.empty();
        }
        Optional<TenantUsage.Violation> violation = queue.waits().violation(job.getUid());
        List<Relaxation> relaxations = Relaxation.of(
                snapshot.state(), job, queue.reservationsConcerning(job).without(job.getUid()));
        return smallest(relaxations, false)
                .or(() -> new GuaranteedQuota(tracker()).isUnused(job.getTenant()) && !probeStartAsNew(job, true)
                        ? smallest(relaxations, true)
                        : Optional.empty())
                .or(() -> violation
                        .filter(exceeded -> exceeded.limit().isEmpty())
                        .flatMap(exceeded -> higherQuota(job, exceeded)));
    }

    private Optional<Suggestion> smallest(List<Relaxation> relaxations, boolean reclaims) {
        Optional<Suggestion> best = Optional.empty();
        double bestSize = Double.MAX_VALUE;
        for (Relaxation relaxation : relaxations) {
            OptionalInt step = probeStartAsNew(relaxation.job().apply(relaxation.steps()), reclaims)
                    ? Bisection.first(
                            1,
                            relaxation.steps() + 1,
                            next -> probeStartAsNew(relaxation.job().apply(next), reclaims))
                    : OptionalInt.empty();
            if (step.isPresent() && relaxation.size().applyAsDouble(step.getAsInt()) < bestSize) {
                int found = step.getAsInt();
                bestSize = relaxation.size().applyAsDouble(found);
                best = Optional.of(new Suggestion(
                        relaxation.constraint(),
                        relaxation.text().apply(found) + (reclaims ? ", so that it reclaims its guarantee" : ""),
                        relaxation.job().apply(found),
                        Optional.empty()));
            }
        }
        return best;
    }

    private Optional<Suggestion> higherQuota(Job job, TenantUsage.Violation violation) {
        String resource = violation.resource();
        long unit = Quotas.isDevice(resource) ? 1_000 : 1;
        long max = (Math.min(violation.used(), Long.MAX_VALUE / 4)
                        + Math.min(violation.requested(), Long.MAX_VALUE / 4)
                        + unit
                        - 1)
                / unit;
        Tenant.Builder tenant = snapshot.state().policy().tenant(violation.tenant()).orElseThrow().toBuilder();
        switch (resource) {
            case Quotas.CPU -> tenant.getMaxBuilder().setCpuMillicores(max);
            case Quotas.MEMORY -> tenant.getMaxBuilder().setMemoryBytes(max);
            default ->
                tenant.getMaxBuilder().getDevicesBuilderList().stream()
                        .filter(device -> device.getName().equals(resource))
                        .forEach(device -> device.setAmount(max));
        }
        queue.follow(snapshot.state().apply(ResourceKinds.TENANT.change(tenant.build())), snapshot.clusterMillis());
        boolean starts = probeStart(job);
        queue.follow(snapshot.state(), snapshot.clusterMillis());
        String text = "have an operator raise the maximum " + resource + " of tenant " + tenant.getName() + " to "
                + Quotas.format(resource, max * unit);
        return starts ? Optional.of(new Suggestion("quota", text, job, Optional.of(tenant.build()))) : Optional.empty();
    }
}
