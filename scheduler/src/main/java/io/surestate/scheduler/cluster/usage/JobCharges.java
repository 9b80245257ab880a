package io.surestate.scheduler.cluster.usage;

import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Allocation;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.scheduler.tenant.TenantUsage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Remembers the accounts of each job that holds resources, so that they are credited to the same ones when it has ended. Not thread-safe. */
final class JobCharges {
    private static final class Charged {
        final QuotaAccounts accounts;
        int allocations;

        Charged(QuotaAccounts accounts) {
            this.accounts = accounts;
        }
    }

    private final Map<String, Charged> byJob = new LinkedHashMap<>();

    boolean holdsResources(String jobUid) {
        return byJob.containsKey(jobUid);
    }

    /**
     * Adds an allocation to the usage, or with the sign -1 removes it.
     *
     * @param accounts gives those of a job that is live
     */
    void count(
            TenantUsage usage,
            Allocation allocation,
            Quantities amounts,
            int sign,
            Function<String, Optional<QuotaAccounts>> accounts) {
        String uid = allocation.getTask().getJobUid();
        Charged charged = byJob.computeIfAbsent(
                uid, first -> new Charged(accounts.apply(uid).orElse(QuotaAccounts.of(allocation.getTenant()))));
        boolean first = charged.allocations == 0;
        charged.allocations += sign;
        boolean last = charged.allocations == 0;
        usage.add(
                charged.accounts,
                new TenantUsage.Held(amounts, List.of(allocation.getNode())),
                sign,
                first || last ? sign : 0);
        if (last) {
            byJob.remove(uid);
        }
    }
}
