package io.surestate.scheduler.estimate;

import io.surestate.api.Quotas;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Tenant;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.cluster.backfill.BackfillReservation;
import io.surestate.scheduler.gang.Bisection;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Tests whether variants of a job would start now, by running passes on a copy of the queue. Not thread-safe. */
public final class StartTrials {
    /** Only this many of the other jobs are queued, since one of the first holds the backfill reservation. */
    private static final int OTHERS_MAX = 16;

    private final QueueSnapshot snapshot;
    private final ClusterQueue queue;

    public StartTrials(QueueSnapshot snapshot) {
        this.snapshot = snapshot;
        this.queue = ClusterQueue.continuing(snapshot);
        Stream.concat(
                        snapshot.first().stream().limit(OTHERS_MAX).map(QueueSnapshot.Position::job),
                        snapshot.head().map(BackfillReservation::job).stream())
                .flatMap(job -> snapshot.state().job(job.getUid()).stream())
                .forEach(entry -> queue.update(entry.job()));
    }

    boolean probeStart(Job job) {
        return queue.probeStart(job);
    }

    /** Returns the queue after the last trial. */
    ClusterQueue queue() {
        return queue;
    }

    /**
     * Returns the smallest change that starts the job. It suggests a higher quota only if the job's owner can do
     * nothing.
     */
    public Optional<Suggestion> smallestChange(Job job) {
        if (probeStart(job)) {
            return Optional.empty();
        }
        Optional<TenantUsage.Violation> violation = queue.waits().violation(job.getUid());
        Optional<Suggestion> best = Optional.empty();
        double bestSize = Double.MAX_VALUE;
        for (Relaxation relaxation : Relaxation.of(
                snapshot.state(),
                job,
                queue.head().filter(head -> !head.job().getUid().equals(job.getUid())))) {
            OptionalInt step = probeStart(relaxation.job().apply(relaxation.steps()))
                    ? Bisection.first(
                            1,
                            relaxation.steps() + 1,
                            tried -> probeStart(relaxation.job().apply(tried)))
                    : OptionalInt.empty();
            if (step.isPresent() && relaxation.size().applyAsDouble(step.getAsInt()) < bestSize) {
                int found = step.getAsInt();
                bestSize = relaxation.size().applyAsDouble(found);
                best = Optional.of(new Suggestion(
                        relaxation.constraint(),
                        relaxation.text().apply(found),
                        relaxation.job().apply(found),
                        Optional.empty()));
            }
        }
        return best.or(() -> violation
                .filter(exceeded -> exceeded.limit().isEmpty())
                .flatMap(exceeded -> higherQuota(job, exceeded)));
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
