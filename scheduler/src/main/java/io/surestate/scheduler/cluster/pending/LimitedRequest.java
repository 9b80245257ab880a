package io.surestate.scheduler.cluster.pending;

import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.scheduler.tenant.TenantUsage;
import java.util.Optional;

/**
 * The queued jobs with equal requests that count towards the same accounts. A class limit holds them back alike, without
 * dividing their {@link RequestClass} by user. Not thread-safe.
 */
public final class LimitedRequest {
    record Id(RequestClass requests, QuotaAccounts accounts) {}

    final Id id;

    /** Counts its jobs. */
    int jobs;

    private Optional<SearchFailure> failure = Optional.empty();

    LimitedRequest(Id id) {
        this.id = id;
    }

    public RequestClass requests() {
        return id.requests();
    }

    public QuotaAccounts accounts() {
        return id.accounts();
    }

    /** Returns why a limit held these jobs back when they were last tried. */
    public Optional<SearchFailure> failure() {
        return failure;
    }

    public Optional<TenantUsage.Violation> violation() {
        return failure.flatMap(SearchFailure::violation);
    }

    /** Records what a pass has found of their limits. */
    public void tried(Optional<SearchFailure> found) {
        failure = found;
    }
}
