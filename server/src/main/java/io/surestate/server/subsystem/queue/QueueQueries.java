package io.surestate.server.subsystem.queue;

import io.grpc.Context;
import io.surestate.api.Dependency;
import io.surestate.api.JobGates;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetQueueRequest;
import io.surestate.api.v1.GetQueueResponse;
import io.surestate.api.v1.GetTopologyResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobExplanation;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.StartBasis;
import io.surestate.api.v1.TopologySummary;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.cluster.reason.GateReason;
import io.surestate.scheduler.estimate.Explainer;
import io.surestate.scheduler.estimate.QueueForecast;
import io.surestate.scheduler.virtual.ClusterRefusal;
import io.surestate.server.api.Callers;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.error.Refused;
import io.surestate.server.federation.RemoteJobs;
import io.surestate.server.subsystem.scheduling.SchedulingLoop;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;

/** Answers questions about the queue on the leader, from a forecast that all readers share. Thread-safe. */
public final class QueueQueries {
    /** This many queries may wait for each executor. */
    static final int WAITING_MAX = 512;

    private static final String DRAFT_UID = "draft";

    private final SchedulingLoop scheduling;
    private final RemoteJobs remote;
    private final ForecastThreads threads;
    private final Executor lists;
    private final Executor explanations;
    private final SharedForecast forecast;

    /** Serves those who read only tenants and counts, which must not be as old as a slow simulation makes a forecast. */
    private final SharedForecast withoutStarts;

    /** Lists and explanations have their own executors, so that neither waits for the other. */
    QueueQueries(
            ControllerContext context,
            SchedulingLoop scheduling,
            RemoteJobs remote,
            ForecastThreads threads,
            Executor lists,
            Executor explanations) {
        this.scheduling = scheduling;
        this.remote = remote;
        this.threads = threads;
        this.lists = lists;
        this.explanations = explanations;
        this.forecast = new SharedForecast(new QueueSnapshots(context, scheduling, threads), threads, true);
        this.withoutStarts = new SharedForecast(new QueueSnapshots(context, scheduling, threads), threads, false);
    }

    /** Lists the queue of one tenant, or of all if the tenant is empty. */
    CompletableFuture<GetQueueResponse> queue(StateView view, GetQueueRequest request) {
        SharedForecast source = request.getLimit() == 0 ? withoutStarts : forecast;
        return query(
                read(source, view, request.getAllowPartial()),
                lists,
                shared -> new QueueListing(scheduling, threads, shared, view.state(), request).list());
    }

    private static CompletableFuture<SharedForecast.Answer> read(
            SharedForecast source, StateView view, boolean allowPartial) {
        return allowPartial ? source.get(view.state()) : source.getPresent(view.state());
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
    public CompletableFuture<JobExplanation> explain(StateView view, Job job, boolean allowPartial) {
        if (RegionWaits.isGatedByRegion(job)) {
            return explainRouted(view, job, allowPartial);
        }
        if (job.getStatus().hasArray() && view.state().job(job.getUid()).isPresent() && !JobGates.isGated(job)) {
            return view.state().elements(job).stream()
                    .map(JobEntry::job)
                    .filter(element -> element.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING)
                    .findFirst()
                    .map(element -> explain(view, element, allowPartial))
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
        return Explainer.explainStarted(view.state(), job)
                .map(started -> withGrowth(view, job, started))
                .or(() -> explainSetAside(job))
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> query(
                        read(forecast, view, allowPartial),
                        explanations,
                        shared -> withAge(
                                NodeWaitEstimates.addTo(
                                        shared.forecast().explain(view.state(), job),
                                        scheduling.nodeWait(job.getUid())),
                                shared)));
    }

    /** Adds why a running gang does not get the tasks or spares that it lacks. */
    private JobExplanation withGrowth(StateView view, Job job, JobExplanation started) {
        return view.state()
                .job(job.getUid())
                .filter(JobEntry::wantsMore)
                .flatMap(any -> scheduling.reason(view, job))
                .map(reason -> started.toBuilder()
                        .setReason(started.getReason() + "; " + reason)
                        .build())
                .orElse(started);
    }

    /** A trial of such a job would fail as its pass did, or else promise a start that the scheduler does not try. */
    private Optional<JobExplanation> explainSetAside(Job job) {
        return scheduling
                .setAsideReason(job.getUid())
                .map(reason -> JobExplanation.newBuilder()
                        .setReason(reason)
                        .setBindingConstraint("scheduler")
                        .build());
    }

    private static JobExplanation withAge(JobExplanation explanation, SharedForecast.Answer shared) {
        return explanation.toBuilder().setForecastAgeMillis(shared.ageMillis()).build();
    }

    private CompletableFuture<JobExplanation> explainRouted(StateView view, Job job, boolean allowPartial) {
        boolean waits = job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING;
        String known = GateReason.of(view.state(), job).filter(reason -> waits).orElse("nothing: it does not wait");
        return waits
                ? remote.explain(job, known, allowPartial)
                : CompletableFuture.completedFuture(
                        JobExplanation.newBuilder().setReason(known).build());
    }

    /** Explains a job that is not submitted, or one element if it is an array. Dependencies on jobs that have finished count as satisfied. */
    public CompletableFuture<JobExplanation> explainDraft(StateView view, Job admitted, boolean allowPartial) {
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
        return query(
                read(forecast, view, allowPartial), explanations, shared -> withAge(explainDraft(shared, job), shared));
    }

    private static JobExplanation explainDraft(SharedForecast.Answer shared, Job draft) {
        QueueForecast forecast = shared.forecast().forecast();
        try {
            QueueSnapshot snapshot = forecast.with(draft);
            JobExplanation explanation = forecast.explainDraft(snapshot, draft, shared.cheap());
            boolean mayNeedNodes =
                    explanation.getPosition() != 0 && explanation.getStartBasis() != StartBasis.START_BASIS_NOW;
            return mayNeedNodes
                    ? NodeWaitEstimates.addTo(explanation, DraftNodeWait.of(snapshot, DRAFT_UID))
                    : explanation;
        } catch (ClusterRefusal refused) {
            throw Refused.of(refused.code(), String.valueOf(refused.getMessage()));
        }
    }

    /** Answers on the executor once the forecast is there, in the caller's turn. */
    private static <R> CompletableFuture<R> query(
            CompletableFuture<SharedForecast.Answer> forecast,
            Executor executor,
            Function<SharedForecast.Answer, R> answer) {
        Context call = Context.current();
        return forecast.thenCompose(Callers.bound(shared -> {
            try {
                return CompletableFuture.supplyAsync(
                        () -> {
                            if (call.isCancelled()) {
                                throw Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, "estimate: the caller has gone");
                            }
                            return answer.apply(shared);
                        },
                        executor);
            } catch (RejectedExecutionException busy) {
                throw Refused.exhausted("estimates: " + WAITING_MAX + " are waiting (expected: fewer; try again)");
            }
        }));
    }
}
