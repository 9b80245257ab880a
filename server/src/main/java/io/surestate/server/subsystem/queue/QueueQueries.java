package io.surestate.server.subsystem.queue;

import io.grpc.Context;
import io.surestate.api.Dependency;
import io.surestate.api.JobGates;
import io.surestate.api.WaitReasons;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetQueueResponse;
import io.surestate.api.v1.GetTopologyResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.JobExplanation;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.QueueEntry;
import io.surestate.api.v1.StartBasis;
import io.surestate.api.v1.TenantLimits;
import io.surestate.api.v1.TenantStatus;
import io.surestate.api.v1.TopologySummary;
import io.surestate.api.v1.WaitCode;
import io.surestate.scheduler.autoscale.NodeWait;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.reason.GateReason;
import io.surestate.scheduler.estimate.Explainer;
import io.surestate.scheduler.estimate.StartEstimates;
import io.surestate.scheduler.filter.PoolFilter;
import io.surestate.scheduler.virtual.ClusterRefusal;
import io.surestate.server.error.Refused;
import io.surestate.server.federation.RemoteJobs;
import io.surestate.server.subsystem.scheduling.SchedulingLoop;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.JobClassLookup;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Answers questions about the queue on the leader. Estimates run on their own executor, one at a time. Thread-safe. */
public final class QueueQueries {
    /** This many queries may wait for the executor. */
    public static final int WAITING_MAX = 32;

    private static final long SNAPSHOT_SECONDS_MAX = 30;
    private static final String DRAFT_UID = "draft";

    private final SchedulingLoop scheduling;
    private final RemoteJobs remote;
    private final Executor executor;

    public QueueQueries(SchedulingLoop scheduling, RemoteJobs remote, Executor executor) {
        this.remote = remote;
        this.scheduling = scheduling;
        this.executor = executor;
    }

    /** Lists the queue of one tenant, or of all if the tenant is empty. */
    CompletableFuture<GetQueueResponse> queue(String tenant, int limit) {
        return query(
                queue -> queue.snapshot(
                        job -> tenant.isEmpty() || job.getTenant().equals(tenant), limit),
                snapshot -> response(snapshot, tenant, limit));
    }

    /** Sums up the domains on the calling thread. A very long list of them is cut. */
    GetTopologyResponse topology(StateView view) {
        return GetTopologyResponse.newBuilder()
                .setSummary(bounded(scheduling.topology(view.state())))
                .setRevision(view.revision())
                .build();
    }

    static TopologySummary bounded(TopologySummary summary) {
        int count = 0;
        for (long bytes = 0; count < summary.getDomainsCount() && bytes < ApiLimits.PAGE_BYTES_MAX; count++) {
            bytes += summary.getDomains(count).getSerializedSize();
        }
        return summary.toBuilder()
                .clearDomains()
                .addAllDomains(summary.getDomainsList().subList(0, count))
                .setOmittedDomains(summary.getDomainsCount() - count)
                .build();
    }

    /** An array is explained by its first pending element, or else by its next one. */
    public CompletableFuture<JobExplanation> explain(StateView view, Job job) {
        if (RegionWaits.isGatedByRegion(job)) {
            return explainRouted(view, job);
        }
        if (job.getStatus().hasArray() && view.state().job(job.getUid()).isPresent() && !JobGates.isGated(job)) {
            return view.state().elements(job).stream()
                    .map(JobEntry::job)
                    .filter(element -> element.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING)
                    .findFirst()
                    .map(element -> explain(view, element))
                    .orElseGet(() -> CompletableFuture.completedFuture(JobExplanation.newBuilder()
                            .setReason(
                                    job.getStatus().getArray().getQueued().isEmpty()
                                            ? "nothing: no element waits"
                                            : "the end of its running elements")
                            .build()));
        }
        if (job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING
                && view.state().job(job.getUid()).isEmpty()) {
            return CompletableFuture.completedFuture(JobExplanation.newBuilder()
                    .setReason("earlier elements of its array")
                    .build());
        }
        return query(
                queue -> queue.snapshot(queued -> queued.getUid().equals(job.getUid()), 1),
                snapshot -> withNodeWait(
                        snapshot,
                        scheduling.nodeWait(job.getUid()),
                        Explainer.explain(
                                snapshot,
                                snapshot.state()
                                        .job(job.getUid())
                                        .map(JobEntry::job)
                                        .orElse(job))));
    }

    private CompletableFuture<JobExplanation> explainRouted(StateView view, Job job) {
        boolean waits = job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING;
        String known = GateReason.of(view.state(), job).filter(reason -> waits).orElse("nothing: it does not wait");
        return waits
                ? remote.explain(job, known)
                : CompletableFuture.completedFuture(
                        JobExplanation.newBuilder().setReason(known).build());
    }

    /** The queue's own estimate assumes that no node starts. */
    private static JobExplanation withNodeWait(
            QueueSnapshot snapshot, Optional<NodeWait> nodeWait, JobExplanation explanation) {
        NodeWait wait = nodeWait.orElse(null);
        if (wait == null
                || snapshot.selected().isEmpty()
                || explanation.getStartBasis() == StartBasis.START_BASIS_NOW) {
            return explanation;
        }
        JobExplanation.Builder changed = explanation.toBuilder().setReason(wait.beside(explanation.getReason()));
        boolean blocked = wait.code().getCode() == WaitCode.WAIT_CODE_NODE_POOL;
        if (wait.dueMillis() != 0 || blocked) {
            changed.setBindingConstraint(PoolFilter.NAME);
        }
        if (blocked && explanation.getExpectedStartMillis() == 0) {
            changed.clearWaitsFor().addWaitsFor(wait.reason());
        }
        if (isSooner(wait, explanation.getExpectedStartMillis())) {
            changed.setExpectedStartMillis(wait.dueMillis())
                    .setStartBasis(StartBasis.START_BASIS_SIMULATED)
                    .clearExpectedNodes()
                    .clearWaitsFor()
                    .addWaitsFor(wait.reason());
        }
        return changed.build();
    }

    private QueueEntry withNodeWait(QueueEntry entry) {
        NodeWait wait = scheduling.nodeWait(entry.getUid()).orElse(null);
        if (wait == null) {
            return entry;
        }
        String reason = wait.beside(entry.getReason());
        QueueEntry.Builder changed =
                entry.toBuilder().setReason(reason.substring(0, Math.min(reason.length(), ApiLimits.REASON_CHARS_MAX)));
        if (isSooner(wait, entry.getExpectedStartMillis())) {
            changed.setExpectedStartMillis(wait.dueMillis()).setStartBasis(StartBasis.START_BASIS_SIMULATED);
        }
        return changed.build();
    }

    private static boolean isSooner(NodeWait wait, long expectedStart) {
        return wait.dueMillis() != 0 && (expectedStart == 0 || wait.dueMillis() < expectedStart);
    }

    /** Explains a job that is not submitted, or one element if it is an array. Dependencies on jobs that have finished count as satisfied. */
    public CompletableFuture<JobExplanation> explainDraft(StateView view, Job admitted) {
        Job.Builder draft = admitted.toBuilder().setUid(DRAFT_UID);
        List<Dependency> open = Dependency.listOf(admitted.getSpec().getDependencies()).stream()
                .filter(one -> view.state()
                        .liveJob(admitted.getTenant(), one.job())
                        .or(() -> view.state().job(one.job()))
                        .filter(entry -> entry.job().getTenant().equals(admitted.getTenant()))
                        .isPresent())
                .toList();
        draft.getSpecBuilder()
                .clearArray()
                .clearRegions()
                .setDependencies(Dependency.replacing(admitted.getSpec().getDependencies(), open));
        Job job = draft.build();
        return query(queue -> queue.snapshotWith(job), snapshot -> {
            try {
                JobExplanation explanation = Explainer.explainDraft(snapshot, job);
                boolean mayNeedNodes =
                        explanation.getPosition() != 0 && explanation.getStartBasis() != StartBasis.START_BASIS_NOW;
                return mayNeedNodes
                        ? withNodeWait(snapshot, DraftNodeWait.of(snapshot, DRAFT_UID), explanation)
                        : explanation;
            } catch (ClusterRefusal refused) {
                throw Refused.of(refused.code(), String.valueOf(refused.getMessage()));
            }
        });
    }

    /** The snapshot is taken when the query's turn comes, so that waiting queries cost the leader loop nothing. */
    private <R> CompletableFuture<R> query(
            Function<ClusterQueue, QueueSnapshot> read, Function<QueueSnapshot, R> answer) {
        Context call = Context.current();
        try {
            return CompletableFuture.supplyAsync(
                    () -> {
                        if (call.isCancelled()) {
                            throw Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, "estimate: the caller has gone");
                        }
                        return answer.apply(scheduling
                                .snapshot(read)
                                .orTimeout(SNAPSHOT_SECONDS_MAX, TimeUnit.SECONDS)
                                .join());
                    },
                    executor);
        } catch (RejectedExecutionException busy) {
            throw Refused.exhausted("estimates: " + WAITING_MAX + " are waiting (expected: fewer; try again)");
        }
    }

    private GetQueueResponse response(QueueSnapshot snapshot, String tenant, int limit) {
        GetQueueResponse.Builder response = GetQueueResponse.newBuilder()
                .setSettings(JobFacts.settings(snapshot.state().meta()))
                .setPendingJobs(snapshot.selectedJobs())
                .setStatistics(scheduling.statistics())
                .setRevision(snapshot.state().revision());
        long bytes = 0;
        for (TenantStatus status : snapshot.tenants()) {
            if ((tenant.isEmpty() || status.getTenant().getName().equals(tenant)) && bytes < ApiLimits.PAGE_BYTES_MAX) {
                TenantLimits limits =
                        snapshot.state().policy().limits(status.getTenant().getName());
                bytes += status.getSerializedSize() + limits.getSerializedSize();
                response.addTenants(
                        limits.getSerializedSize() == 0
                                ? status
                                : status.toBuilder().setEffectiveLimits(limits).build());
            }
        }
        snapshot.idleTenants().stream()
                .filter(status ->
                        tenant.isEmpty() || status.getTenant().getName().equals(tenant))
                .forEach(response::addIdleTenants);
        if (!snapshot.selected().isEmpty()) {
            StartEstimates estimates = new StartEstimates(snapshot);
            estimates.run(snapshot.selected().stream()
                    .map(position -> position.job().getUid())
                    .collect(Collectors.toCollection(TreeSet::new)));
            snapshot.selected()
                    .forEach(position -> response.addJobs(withNodeWait(entry(snapshot, position, estimates))));
        }
        RegionWaits.addTo(response, snapshot.state(), tenant, limit);
        return response.build();
    }

    private QueueEntry entry(QueueSnapshot snapshot, QueueSnapshot.Position position, StartEstimates estimates) {
        Job job = position.job();
        StartEstimates.Start start = estimates.startOf(job.getUid(), position);
        String reason = scheduling.queuedReason(job.getUid()).orElse("");
        return QueueEntry.newBuilder()
                .setPosition(position.position())
                .setName(job.getName())
                .setTenant(job.getTenant())
                .setUid(job.getUid())
                .setPriority(job.getSpec().getPriority()
                        + JobClassLookup.of(snapshot.state(), job.getSpec()).stream()
                                .mapToInt(JobClass::getPriority)
                                .sum())
                .setTimeLimitMillis(job.getSpec().getTimeLimitMillis())
                .setPredictedRunMillis(snapshot.predict(job).orElse(0))
                .setExpectedStartMillis(start.time())
                .setStartBasis(start.basis())
                .setWaitReason(scheduling.waitReason(job).orElse(WaitReasons.NONE))
                .setReason(reason.substring(0, Math.min(reason.length(), ApiLimits.REASON_CHARS_MAX)))
                .build();
    }
}
