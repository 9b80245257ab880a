package io.surestate.scheduler.cluster.claim;

import io.surestate.api.quota.ClassLimit;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.tenant.TenantUsage;
import java.util.Optional;

/**
 * What later jobs must leave to a blocked one.
 *
 * @param limit the class limit of which a part is reserved, or empty for the maximum quotas of the job's tenant
 */
public record ReservedQuota(Job job, Optional<ClassLimit> limit, Quantities amounts) {
    /** Counts it as used. */
    public void addTo(TenantUsage usage) {
        limit.ifPresentOrElse(one -> usage.reserve(one, amounts), () -> usage.add(job.getTenant(), amounts));
    }
}
