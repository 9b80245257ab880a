package io.surestate.scheduler.cluster.pending;

import io.surestate.api.v1.WaitCode;
import io.surestate.api.v1.WaitReason;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.tenant.TenantUsage;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a pass knows about a job that it could not place. Readers make the reason from it. Immutable.
 *
 * @param code is {@code RESOURCES} if the job merely found no room, for which readers look for a more exact cause
 * @param violation the maximum quota or class limit that the job exceeds
 * @param countsJobsAhead whether that violation includes what is reserved for other jobs
 * @param limits what narrowed the search
 */
public record SearchFailure(
        WaitReason code, Optional<TenantUsage.Violation> violation, boolean countsJobsAhead, Limits limits) {
    /**
     * What narrowed a search.
     *
     * @param behind the uids of the jobs whose backfill reservations it left out
     * @param domainsMax the limit on the gang's domains, or 0
     * @param avoided the reservation windows that it left out
     * @param closed the windows that the job would overlap with its full time limit
     * @param excluded the nodes on which the job has failed, and that it waits to avoid
     */
    public record Limits(
            List<String> behind, int domainsMax, List<Window> avoided, List<Window> closed, Set<String> excluded) {
        public static final Limits NONE = new Limits(List.of(), 0, List.of(), List.of(), Set.of());

        public boolean behindHead() {
            return !behind.isEmpty();
        }
    }

    public static SearchFailure of(WaitReason code, Limits limits) {
        return new SearchFailure(code, Optional.empty(), false, limits);
    }

    public static SearchFailure exceeding(TenantUsage.Violation violation, boolean countsJobsAhead, Limits limits) {
        return new SearchFailure(violation.waitReason(), Optional.of(violation), countsJobsAhead, limits);
    }

    public boolean is(WaitCode other) {
        return code.getCode() == other;
    }
}
