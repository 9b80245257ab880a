package io.surestate.scheduler.cluster;

import io.surestate.api.GroupSize;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.scheduler.tenant.TenantUsage;
import java.util.Optional;

/**
 * The queued jobs with equal requests that count towards the same accounts. A class limit holds them back alike, without
 * dividing their {@link RequestClass} by user. Not thread-safe, except {@link #violation}.
 */
final class LimitedRequest {
    record Key(RequestClass requests, QuotaAccounts accounts) {}

    final Key key;
    /** Counts its jobs. */
    int jobs;

    private volatile Optional<TenantUsage.Violation> violation = Optional.empty();
    private long violatedAtRelease = -1;
    private Optional<TenantUsage> passedIn = Optional.empty();
    private int passedAtStarts;

    LimitedRequest(Key key) {
        this.key = key;
    }

    /** Returns the limit that held these jobs back when they were last tried. */
    Optional<TenantUsage.Violation> violation() {
        return violation;
    }

    /**
     * Returns whether a class limit holds these jobs back. One that did goes on doing so until something is released.
     *
     * @param usage that of the present pass
     * @param starts the jobs that this pass has placed
     */
    @SuppressWarnings("ReferenceEquality") // Each pass has an overlay of its own.
    boolean isHeldBack(UsageTracker tracker, TenantUsage usage, int starts) {
        QuotaAccounts accounts = key.accounts();
        if (accounts.limits().isEmpty() || violatedAtRelease == tracker.releaseCount()) {
            return !accounts.limits().isEmpty();
        }
        if (passedAtStarts == starts && passedIn.orElse(null) == usage) {
            return false;
        }
        int tasks = key.requests().key.needs().getGroupsList().stream()
                .mapToInt(GroupSize::min)
                .sum();
        violation =
                usage.classViolation(accounts, accounts.counted(key.requests().request(tracker), tasks, 1));
        violation.ifPresent(exceeded -> holdBack(exceeded, tracker));
        passedIn = Optional.of(usage).filter(any -> violation.isEmpty());
        passedAtStarts = starts;
        return violation.isPresent();
    }

    /** Records a violation, which may have shown only in a placement. */
    void holdBack(TenantUsage.Violation exceeded, UsageTracker tracker) {
        violation = Optional.of(exceeded);
        violatedAtRelease = tracker.releaseCount();
    }
}
