package io.surestate.scheduler.tenant;

import io.surestate.api.quota.ClassLimit;
import io.surestate.api.quota.Quantities;
import java.util.List;

/**
 * Everything towards which the resources of a job count.
 *
 * @param share its key in the order of {@link FairShare}: the tenant, or {@code TENANT/USER} with fair share among users
 */
public record QuotaAccounts(String tenant, String share, List<ClassLimit> limits) {
    public static QuotaAccounts of(String tenant) {
        return new QuotaAccounts(tenant, tenant, List.of());
    }

    public static String share(String tenant, String user) {
        return tenant + "/" + user;
    }

    /** No name of a tenant has a slash. */
    public static boolean isOfUser(String share) {
        return share.indexOf('/') >= 0;
    }

    public static String tenantOf(String share) {
        return isOfUser(share) ? share.substring(0, share.indexOf('/')) : share;
    }

    public static String userOf(String share) {
        return share.substring(share.indexOf('/') + 1);
    }

    /** Adds the numbers of tasks and jobs, if a limit may count them. */
    public Quantities counted(Quantities amounts, long tasks, long jobs) {
        return limits.isEmpty() ? amounts : ClassLimit.counted(amounts, tasks, jobs);
    }
}
