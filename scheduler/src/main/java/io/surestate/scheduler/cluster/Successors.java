package io.surestate.scheduler.cluster;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Replica;
import io.surestate.api.v1.ReplicaState;
import io.surestate.api.v1.Service;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.cluster.claim.Claimant;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.job.JobFailure;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.view.FutureViews;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.ReadyReplicas;
import java.util.List;
import java.util.Optional;

/**
 * Nominates a queued replica for the resources that a stopping replica of its service is releasing. On a full cluster,
 * the queue would otherwise take them, and each step of a rollout would shrink the service. Not thread-safe.
 */
final class Successors {
    private final UsageTracker tracker;
    private final PendingJobs pending;
    private final DefaultScheduler scheduler;

    Successors(UsageTracker tracker, PendingJobs pending) {
        this.tracker = tracker;
        this.pending = pending;
        this.scheduler = tracker.probing();
    }

    /** Returns the nomination of at most one replica, and removes that replica from the queue. */
    List<GangPlacement> nominate(OpenNodes open) {
        for (Service service : ReadyReplicas.services(tracker.state()).values()) {
            Optional<GangPlacement> gang =
                    successor(service).flatMap(entry -> JobFailure.attribute(entry.job(), () -> place(entry, open)));
            if (gang.isPresent()) {
                pending.remove(gang.get().getJobUid());
                return List.of(gang.get());
            }
        }
        return List.of();
    }

    /** Returns a queued replica that may pass the queue. Each stopping replica allows one. */
    private Optional<PendingJobs.Entry> successor(Service service) {
        List<Replica> replicas = service.getStatus().getReplicasList();
        long vacancies = replicas.stream().filter(this::isReleasing).count()
                - replicas.stream()
                        .filter(replica -> !tracker.state()
                                .nominatedFor(replica.getJobUid())
                                .isEmpty())
                        .count();
        return replicas.stream()
                .filter(any -> vacancies > 0)
                .flatMap(replica -> pending.named(replica.getJobUid()).stream())
                .filter(entry -> JobFacts.isOwn(entry.job()))
                .findFirst();
    }

    private boolean isReleasing(Replica replica) {
        return replica.getState() == ReplicaState.REPLICA_STATE_STOPPING
                && tracker.state().job(replica.getJobUid()).isPresent()
                && tracker.state()
                        .node(replica.getNode())
                        .filter(NodeEntry::schedulable)
                        .isPresent();
    }

    private Optional<GangPlacement> place(PendingJobs.Entry entry, OpenNodes open) {
        scheduler.show(
                new FutureViews(tracker.state(), tracker.overdue(open.calendar().now()), false).after(List.of()));
        return open.beforeTheQueue()
                .place(
                        scheduler,
                        Claimant.starting(tracker, entry),
                        tracker.usage().overlay())
                .placement()
                .map(gang -> gang.toBuilder().setNominate(true).build());
    }
}
