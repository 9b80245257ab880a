package io.surestate.scheduler.cluster.wait;

import io.surestate.api.WaitReasons;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.WaitCode;
import io.surestate.api.v1.WaitReason;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.SearchFailure;
import io.surestate.scheduler.cluster.preemption.PreemptionObstacles;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.statemachine.state.value.JobState;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Explains why the jobs of a queue wait, as of one moment. An answer may cost searches, so the scheduler's own thread never asks.
 * Thread-safe.
 */
public final class WaitExplainer {
    private static final String BUSY_DESPITE_CORDONS =
            "it ignores cordons, but its nodes are busy, reserved, in repair or not ready";

    private final WaitRecords records;
    private final ReasonCache reasons;

    /** @param reasons is shared by all explainers of one queue */
    public WaitExplainer(WaitRecords records, ReasonCache reasons) {
        this.records = records;
        this.reasons = reasons;
    }

    /** Returns why a job did not fit when its request was last tried, or empty if it is not queued or was not tried yet. */
    public Optional<String> reason(String uid) {
        return records.setAside()
                .reason(uid)
                .or(() -> records.job(uid).flatMap(this::reason))
                .or(() -> Optional.ofNullable(records.conflicts().get(uid)));
    }

    private Optional<String> reason(PendingJobs.Entry entry) {
        return failure(entry)
                .flatMap(failure -> cause(entry, failure)
                        .map(cause -> domainWait(entry, failure) + cause + behindHead(entry, failure)))
                .map(text -> text
                        + records.blocked()
                                .reason(entry.job())
                                .map(why -> "; " + why)
                                .orElse(""));
    }

    private Optional<String> cause(PendingJobs.Entry entry, SearchFailure failure) {
        if (failure.violation().isPresent()) {
            return Optional.of(failure.violation().get().describe()
                    + (failure.countsJobsAhead() ? ", counting jobs ahead of it" : ""));
        }
        return ignoresCordons(entry) ? Optional.of(BUSY_DESPITE_CORDONS) : reasons.text(records, entry, failure);
    }

    private static String domainWait(PendingJobs.Entry entry, SearchFailure failure) {
        int domainsMax = failure.limits().domainsMax();
        return domainsMax > 0 && entry.domainWait().isActive()
                ? entry.domainWait().describe(domainsMax) + "; "
                : "";
    }

    private String behindHead(PendingJobs.Entry entry, SearchFailure failure) {
        if (failure.violation().isPresent() || !failure.limits().behindHead()) {
            return "";
        }
        return records.searches().reservations().of(reasons.ahead(records, entry, failure)).all().stream()
                .findFirst()
                .map(other -> "; " + other.filterFor(entry.job()).reason() + ": " + other.describe())
                .orElse("");
    }

    /** Returns the code of the {@link #reason} of a job that is pending and not gated. It costs less than the text. */
    public WaitReason waitReason(Job job) {
        Optional<WaitCode> setAside = records.setAside().code(job.getUid());
        if (setAside.isPresent()) {
            return WaitReasons.of(setAside.get());
        }
        if (records.blocked().reason(job).isPresent()) {
            return WaitReasons.of(WaitCode.WAIT_CODE_MIN_READY);
        }
        Optional<PendingJobs.Entry> queued = records.job(job.getUid());
        boolean backsOff = queued.isEmpty() && job.getStatus().getNotBeforeMillis() != 0;
        return queued.flatMap(entry -> failure(entry).map(failure -> code(entry, failure)))
                .orElseGet(
                        () -> WaitReasons.of(backsOff ? WaitCode.WAIT_CODE_RETRY_BACKOFF : WaitCode.WAIT_CODE_QUEUED));
    }

    private WaitReason code(PendingJobs.Entry entry, SearchFailure failure) {
        return failure.is(WaitCode.WAIT_CODE_RESOURCES) && !ignoresCordons(entry)
                ? reasons.code(records, entry, failure)
                : failure.code();
    }

    private boolean ignoresCordons(PendingJobs.Entry entry) {
        return records.searches().ignoringCordons().containsKey(entry.job().getUid());
    }

    private Optional<SearchFailure> failure(PendingJobs.Entry entry) {
        WaitRecords.Searches searches = records.searches();
        Job job = entry.job();
        boolean isHead = searches.reservations().all().stream()
                .map(BackfillReservation::job)
                .anyMatch(head -> head.getUid().equals(job.getUid())
                        && head.getSpec().getJobClass().equals(job.getSpec().getJobClass()));
        return records.failureOf(entry.limited())
                .or(() -> Optional.ofNullable(searches.ignoringCordons().get(job.getUid())))
                .or(() -> isHead
                        ? Optional.ofNullable(searches.headFailures().get(job.getUid()))
                        : records.failureOf(entry.requests()));
    }

    /** Returns the maximum quota or class limit that a queued job exceeded when its request was last tried. */
    public Optional<TenantUsage.Violation> violation(String uid) {
        return records.job(uid)
                .flatMap(entry -> records.failureOf(entry.limited()).or(() -> records.failureOf(entry.requests())))
                .flatMap(SearchFailure::violation);
    }

    /** Returns the nodes that a queued job waits to avoid, as of when its request was last tried. */
    public Set<String> excluded(String uid) {
        return records.job(uid)
                .flatMap(entry -> records.failureOf(entry.requests()))
                .map(failure -> failure.limits().excluded())
                .orElse(Set.of());
    }

    /** Returns the {@link #reason} with the minimum run time for which the job waits, if nodes are reserved for it until then. */
    public Optional<String> reasonWithReclaim(String uid) {
        return reason(uid)
                .map(text -> text
                        + records.searches().reservations().of(List.of(uid)).all().stream()
                                .filter(BackfillReservation::reclaims)
                                .map(one -> "; "
                                        + PreemptionObstacles.minimumRunTime(
                                                one.start().orElseThrow()))
                                .findFirst()
                                .orElse(""));
    }

    /** Names the minimum run time for which the growth of a running gang waits, if it does. */
    public Optional<String> growthObstacle(String uid) {
        return records.state()
                .job(uid)
                .filter(entry -> entry.state() == JobState.RUNNING && entry.wantsMore())
                .filter(entry ->
                        JobFacts.isOwn(entry.job()) && !entry.job().getSpec().getHeld())
                .flatMap(entry -> reasons.growthObstacle(records, entry));
    }
}
