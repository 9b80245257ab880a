package io.surestate.scheduler.cluster;

import io.surestate.api.WaitReasons;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.WaitCode;
import io.surestate.api.v1.WaitReason;
import io.surestate.scheduler.cluster.backfill.BackfillReservation;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.RequestClass;
import io.surestate.scheduler.cluster.preemption.BlockedPreemptions;
import io.surestate.scheduler.tenant.TenantUsage;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Explains why the jobs of a {@link ClusterQueue} wait, from what its passes have recorded. It searches nothing itself. The queue's thread
 * changes it, and any thread may call {@link #reason} and {@link #waitReason}.
 */
public final class WaitExplainer {
    private final PendingJobs pending;
    private final BlockedPreemptions blocked;
    private final CordonedStarts cordoned;
    private final Supplier<Optional<BackfillReservation>> head;
    /** Maps the uid of each job whose last plan the ledger refused to the ledger's message. */
    private final Map<String, String> conflicts = new ConcurrentHashMap<>();
    /** Records why the head did not fit. Its request class cannot, because that also records the failures of jobs behind it. */
    private volatile Optional<RequestClass.Failure> headFailure = Optional.empty();

    WaitExplainer(
            PendingJobs pending,
            BlockedPreemptions blocked,
            CordonedStarts cordoned,
            Supplier<Optional<BackfillReservation>> head) {
        this.pending = pending;
        this.blocked = blocked;
        this.cordoned = cordoned;
        this.head = head;
    }

    void setHeadFailure(Optional<RequestClass.Failure> failure) {
        headFailure = failure;
    }

    void setConflict(String uid, String message) {
        conflicts.put(uid, message);
    }

    void clearConflict(String uid) {
        conflicts.remove(uid);
    }

    /** Returns why a job did not fit when its request was last tried, or empty if it is not queued or was not tried yet. */
    public Optional<String> reason(String uid) {
        return pending.named(uid)
                .flatMap(entry ->
                        failure(entry).map(failure -> domainWait(entry, failure) + describe(entry.job(), failure)))
                .or(() -> Optional.ofNullable(conflicts.get(uid)));
    }

    private static String domainWait(PendingJobs.Entry entry, RequestClass.Failure failure) {
        return failure.domainsMax() > 0 && entry.domainWait().isActive()
                ? entry.domainWait().describe(failure.domainsMax()) + "; "
                : "";
    }

    private String describe(Job job, RequestClass.Failure failure) {
        String backfill = head.get()
                .filter(other -> failure.behindHead() && failure.violation().isEmpty())
                .map(other -> "; " + other.filterFor(job).reason() + ": " + other.describe())
                .orElse("");
        return failure.reason()
                + backfill
                + blocked.reason(job).map(why -> "; " + why).orElse("");
    }

    /** Returns the code of the {@link #reason} of a job that is pending and not gated. */
    public WaitReason waitReason(Job job) {
        if (blocked.reason(job).isPresent()) {
            return WaitReasons.of(WaitCode.WAIT_CODE_MIN_READY);
        }
        Optional<PendingJobs.Entry> queued = pending.named(job.getUid());
        boolean backsOff = queued.isEmpty() && job.getStatus().getNotBeforeMillis() != 0;
        return queued.flatMap(this::failure)
                .map(RequestClass.Failure::code)
                .orElseGet(
                        () -> WaitReasons.of(backsOff ? WaitCode.WAIT_CODE_RETRY_BACKOFF : WaitCode.WAIT_CODE_QUEUED));
    }

    private Optional<RequestClass.Failure> failure(PendingJobs.Entry entry) {
        Optional<RequestClass.Failure> known =
                entry.limited().failure().or(() -> cordoned.failure(entry.job().getUid()));
        if (known.isPresent()) {
            return known;
        }
        return head.get()
                        .filter(own -> own.job().getUid().equals(entry.job().getUid())
                                && own.job()
                                        .getSpec()
                                        .getJobClass()
                                        .equals(entry.job().getSpec().getJobClass()))
                        .isPresent()
                ? headFailure
                : Optional.ofNullable(entry.requests().lastFailure);
    }

    /** Returns the maximum quota or class limit that a queued job exceeded when its request was last tried. */
    public Optional<TenantUsage.Violation> violation(String uid) {
        return pending.named(uid)
                .flatMap(entry -> entry.limited()
                        .violation()
                        .or(() -> Optional.ofNullable(entry.requests().lastFailure)
                                .flatMap(RequestClass.Failure::violation)));
    }

    /** Returns the nodes that a queued job waits to avoid, as of when its request was last tried. */
    public Set<String> excluded(String uid) {
        return pending.named(uid).map(entry -> entry.requests().excluded).orElse(Set.of());
    }
}
