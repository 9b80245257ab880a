package io.surestate.server.subsystem.queue;

import io.surestate.api.JobGates;
import io.surestate.api.WaitReasons;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.GetQueueRequest;
import io.surestate.api.v1.GetQueueResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.QueueEntry;
import io.surestate.api.v1.TenantLimits;
import io.surestate.api.v1.TenantStatus;
import io.surestate.api.v1.WaitCode;
import io.surestate.api.v1.WaitReason;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.reason.NominationReason;
import io.surestate.scheduler.estimate.ExpectedStarts;
import io.surestate.server.subsystem.scheduling.SchedulingLoop;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.JobClassLookup;
import io.surestate.statemachine.state.value.Ids;
import io.surestate.statemachine.state.value.JobTerm;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Builds the answer to one {@code GetQueue} from a shared forecast. Single use. */
final class QueueListing {
    /** Reasons need searches. In a partial answer, jobs that are reached after this much processor time get none. Later readers continue from there. */
    private static final long REASONS_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final SchedulingLoop scheduling;
    private final ForecastThreads clock;
    private final CachedForecast cached;
    private final QueueSnapshot snapshot;
    private final ClusterState present;
    private final GetQueueRequest request;
    private final long ageMillis;
    private final long beganCpuNanos;

    /** @param seen the state that the reader has seen */
    QueueListing(
            SchedulingLoop scheduling,
            ForecastThreads clock,
            SharedForecast.Answer answer,
            ClusterState seen,
            GetQueueRequest request) {
        this.request = request;
        this.scheduling = scheduling;
        this.clock = clock;
        this.cached = answer.forecast();
        this.snapshot = cached.forecast().snapshot();
        this.present = seen.revision() > snapshot.state().revision() ? seen : snapshot.state();
        this.ageMillis = answer.ageMillis();
        this.beganCpuNanos = clock.cpuNanos();
    }

    /** Lists the queue of one tenant, or of all if the tenant is empty. Jobs that have left it since the forecast are left out, and
     * those that were submitted since come last. */
    GetQueueResponse list() {
        String tenant = request.getTenant();
        int limit = request.getLimit();
        List<QueueSnapshot.Position> newer = submittedSince(tenant);
        List<QueueSnapshot.Position> queued = cached.forecast().queued(tenant);
        GetQueueResponse.Builder response = GetQueueResponse.newBuilder()
                .setSettings(JobFacts.settings(present.meta()))
                .setPendingJobs(queued.size() + newer.size())
                .setStatistics(scheduling.statistics())
                .setRevision(snapshot.state().revision())
                .setForecastAgeMillis(ageMillis);
        addTenants(response, tenant);
        if (limit > 0) {
            ExpectedStarts starts = cached.forecast().starts();
            queued.stream()
                    .filter(position -> present.job(position.job().getUid())
                            .filter(entry -> JobGates.isSchedulable(entry.job()))
                            .isPresent())
                    .limit(limit)
                    .forEach(position -> response.addJobs(entry(position, starts.of(position))));
            newer.stream()
                    .limit(limit - response.getJobsCount())
                    .forEach(position -> response.addJobs(entry(position, ExpectedStarts.Start.UNKNOWN)));
        }
        RegionWaits.addTo(response, snapshot.state(), cached.regionJobs(), tenant, limit);
        addNominated(response, tenant, limit);
        return response.build();
    }

    private void addNominated(GetQueueResponse.Builder response, String tenant, int limit) {
        List<Job> jobs = present.nominatedJobs().stream()
                .flatMap(uid -> present.job(uid).stream())
                .map(JobEntry::job)
                .filter(job -> job.getStatus().getPhase() == JobPhase.JOB_PHASE_NOMINATED
                        && (tenant.isEmpty() || job.getTenant().equals(tenant)))
                .toList();

        response.setPendingNominatedJobs(jobs.size());
        jobs.stream()
                .limit(limit)
                .forEach(job -> response.addNominatedJobs(RegionWaits.entry(
                        job, WaitReasons.of(NominationReason.code(job)), NominationReason.of(present, job))));
    }

    /** Uids begin with the revision of the submission, so the newer jobs are at the end of the index. */
    private List<QueueSnapshot.Position> submittedSince(String tenant) {
        List<QueueSnapshot.Position> newer = new ArrayList<>();
        int position = snapshot.selectedJobs();
        String lastKnown = Ids.last(snapshot.state().revision());
        for (String uid :
                present.jobUids(JobTerm.of(JobPhase.JOB_PHASE_PENDING)).tailSet(lastKnown, false)) {
            Job job = present.job(uid).orElseThrow().job();
            if (JobFacts.isQueued(job) && JobGates.isSchedulable(job)) {
                position++;
                if (tenant.isEmpty() || job.getTenant().equals(tenant)) {
                    newer.add(new QueueSnapshot.Position(job, position, 0, Set.of()));
                }
            }
        }
        return newer;
    }

    private void addTenants(GetQueueResponse.Builder response, String tenant) {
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
        cached.idleTenants().stream()
                .filter(status ->
                        tenant.isEmpty() || status.getTenant().getName().equals(tenant))
                .forEach(response::addIdleTenants);
    }

    private QueueEntry entry(QueueSnapshot.Position position, ExpectedStarts.Start forecast) {
        boolean withReasons = !request.getOmitReasons();
        Job job = position.job();
        WaitReason wait = hasTime() ? scheduling.waitReason(job).orElse(WaitReasons.NONE) : WaitReasons.NONE;
        // The forecast may be older than the finding that no hardware can run the job. That finding concerns only one
        // of several partitions.
        ExpectedStarts.Start start =
                wait.getCode() == WaitCode.WAIT_CODE_INFEASIBLE && job.getSpec().getClassChoicesCount() == 0
                        ? ExpectedStarts.Start.UNKNOWN
                        : forecast;
        String reason = withReasons ? cached.reason(job.getUid(), this::writeReason) : "";
        QueueEntry entry = QueueEntry.newBuilder()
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
                .setWaitReason(wait)
                .setReason(reason.substring(0, Math.min(reason.length(), ApiLimits.REASON_CHARS_MAX)))
                .build();
        QueueEntry completed = NodeWaitEstimates.addTo(entry, scheduling.nodeWait(job.getUid()));
        return withReasons ? completed : completed.toBuilder().clearReason().build();
    }

    private Optional<String> writeReason(String uid) {
        return hasTime() ? scheduling.queuedReason(uid) : Optional.empty();
    }

    private boolean hasTime() {
        return !request.getAllowPartial() || clock.cpuNanos() - beganCpuNanos < REASONS_NANOS_MAX;
    }
}
