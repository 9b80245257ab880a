package io.surestate.scheduler.cluster;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.cluster.claim.Claimant;
import io.surestate.scheduler.cluster.claim.GuaranteedQuota;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.job.JobFailure;
import io.surestate.scheduler.cluster.memory.Dependency;
import io.surestate.scheduler.cluster.memory.Key;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.JobState;
import java.util.List;
import java.util.Optional;

/** Starts a nominated job on nodes that have come free, instead of letting it wait for its victims to stop. Not thread-safe. */
final class NominatedJobs {
    /** One turn looks at this many jobs. */
    private static final int JOBS_MAX = 64;

    private static final Key<Void, Boolean> NONE_FITS = new Key<>(Dependency.RESERVATIONS);

    private final PassParts parts;
    private final UsageTracker tracker;

    NominatedJobs(PassParts parts) {
        this.parts = parts;
        this.tracker = parts.tracker();
    }

    /** Places at most one job, since the nodes that it gives up are free for the next. */
    List<GangPlacement> start(OpenNodes open, NodeSignals signals) {
        ClusterState state = tracker.state();
        if (tracker.memory().find(NONE_FITS).isPresent()) {
            return List.of();
        }
        List<Job> jobs = state.nominatedJobs().stream()
                .flatMap(uid -> state.job(uid).stream())
                .filter(entry -> entry.state() == JobState.NOMINATED && JobFacts.isOwn(entry.job()))
                .map(JobEntry::job)
                .filter(job -> !parts.backoff().until(job.getUid()).isAfter(open.now()))
                .limit(JOBS_MAX)
                .toList();
        if (!jobs.isEmpty()) {
            parts.showFreeNodes(signals);
        }
        for (Job job : jobs) {
            Optional<GangPlacement> placed = JobFailure.attribute(job, () -> place(job, open));
            if (placed.isPresent()) {
                return List.of(placed.get());
            }
        }
        tracker.memory().put(NONE_FITS, true);
        return List.of();
    }

    /** The job gets at least the tasks and the guarantee that it was nominated for, on no more domains. */
    private Optional<GangPlacement> place(Job job, OpenNodes open) {
        List<Allocation> nominated = List.copyOf(tracker.state().nominatedFor(job.getUid()));
        TenantUsage.Held held = tracker.held(nominated);
        int domains = (int) held.nodes().stream()
                .map(node -> tracker.spec(node).getDomainsList())
                .distinct()
                .count();
        Claimant any = Claimant.starting(tracker, job);
        TenantUsage others = tracker.usage().overlay();
        others.add(any.accounts(), held, -1, 0);
        GuaranteedQuota guaranteed = new GuaranteedQuota(tracker, others);
        int level = guaranteed.level(job, held.amounts());
        Optional<GangPlacement> placed = open.forPreemptionBy(job, level)
                .place(
                        parts.scheduler(),
                        any.asking(any.gang().withDomainsMax(nominated.size() > 1 ? domains : 0), 0),
                        others.overlay())
                .placement();
        Optional<GangPlacement> enough = placed.filter(gang -> gang.getPlacementsCount() >= nominated.size()
                && guaranteed.level(
                                job,
                                tracker.measure(gang.toBuilder()
                                        .clearPlacements()
                                        .addAllPlacements(
                                                gang.getPlacementsList().subList(0, nominated.size()))
                                        .build()))
                        >= level);
        if (placed.isPresent() && enough.isEmpty()) {
            parts.scheduler().undo();
        }
        return enough.map(gang -> gang.toBuilder()
                .setSupersede(true)
                .setPredictedRunMillis(job.getStatus().getPredictedRunMillis())
                .build());
    }
}
