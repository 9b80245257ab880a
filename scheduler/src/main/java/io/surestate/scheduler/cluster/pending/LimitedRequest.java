package io.surestate.scheduler.cluster.pending;

import io.surestate.api.quota.ClassLimit;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.scheduler.tenant.TenantUsage;
import java.util.Optional;

/**
 * The queued jobs with equal requests that count towards the same accounts. A class limit holds them back alike, without
 * dividing their {@link RequestClass} by user. Not thread-safe.
 */
public final class LimitedRequest {
    public record Key(RequestClass requests, QuotaAccounts accounts) {}

    public final Key key;
    /** Counts its jobs. */
    int jobs;

    private Optional<SearchFailure> failure = Optional.empty();
    private long violatedAtRelease = -1;

    /** Identifies what was reserved for other jobs under its limits when one was exceeded, and is 0 if nothing was. */
    private long violatedBehind;

    private Optional<TenantUsage> passedIn = Optional.empty();
    private int passedAtStarts;
    private long passedBehind;

    LimitedRequest(Key key) {
        this.key = key;
    }

    /** Returns why a limit held these jobs back when they were last tried. */
    public Optional<SearchFailure> failure() {
        return failure;
    }

    public Optional<TenantUsage.Violation> violation() {
        return failure.flatMap(SearchFailure::violation);
    }

    /**
     * Returns whether a class limit holds these jobs back. One that did goes on doing so until something is released, or is no longer reserved.
     *
     * @param usage that of the present pass
     * @param starts the jobs that this pass has placed
     * @param behind identifies what the pass has reserved under their limits
     */
    public boolean isHeldBack(UsageTracker tracker, TenantUsage usage, int starts, long behind) {
        QuotaAccounts accounts = key.accounts();
        if (accounts.limits().isEmpty()) {
            return false;
        }
        if (isKnownHeldBack(tracker, behind)) {
            return true;
        }
        if (passedAtStarts == starts && passedBehind == behind && hasPassedIn(usage)) {
            return false;
        }
        Quantities least = key.requests().grant(tracker).least();
        failure = Optional.empty();
        violatedAtRelease = -1;
        // Tasks that may share their nodes count them only once they are placed.
        boolean ownNodes = key.requests().key.needs().getGroupsList().stream().allMatch(TaskGroup::getExclusive);
        usage.classViolation(accounts, ownNodes ? least : ClassLimit.withoutNodes(least))
                .ifPresent(exceeded -> holdBack(exceeded, tracker, behind));
        passedIn = Optional.of(usage).filter(any -> failure.isEmpty());
        passedAtStarts = starts;
        passedBehind = behind;
        return failure.isPresent();
    }

    /** Returns whether a violation that was found earlier still holds. */
    public boolean isKnownHeldBack(UsageTracker tracker, long behind) {
        return violatedAtRelease == tracker.releaseCount() && (violatedBehind == 0 || violatedBehind == behind);
    }

    /** Returns whether these jobs have no limits, or were within them when the pass with this usage last checked. */
    @SuppressWarnings("ReferenceEquality") // Each pass has an overlay of its own.
    public boolean hasPassedIn(TenantUsage usage) {
        return key.accounts().limits().isEmpty() || passedIn.orElse(null) == usage;
    }

    /** Records a violation, which may have shown only in a placement. */
    public void holdBack(TenantUsage.Violation exceeded, UsageTracker tracker, long behind) {
        boolean byRunningJobs = behind == 0
                || tracker.usage().account(exceeded.holder()).clamped(exceeded.resource()) == exceeded.used();
        failure = Optional.of(SearchFailure.exceeding(exceeded, !byRunningJobs, SearchFailure.Limits.NONE));
        violatedAtRelease = tracker.releaseCount();
        violatedBehind = behind;
    }
}
