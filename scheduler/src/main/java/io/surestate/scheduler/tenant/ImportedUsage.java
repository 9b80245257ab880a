package io.surestate.scheduler.tenant;

import io.surestate.api.Quotas;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.PastUsage;
import io.surestate.api.v1.Tenant;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The {@code pastUsage} of the tenants, by tenant and by user. Immutable. */
final class ImportedUsage {
    /** For each share, the averages by the time at which they held. */
    private final Map<String, Map<Long, Quantities>> byShare = new TreeMap<>();

    ImportedUsage(Collection<Tenant> tenants) {
        for (Tenant tenant : tenants) {
            for (PastUsage entry : tenant.getPastUsageList()) {
                add(tenant.getName(), entry);
                if (!entry.getUser().isEmpty()) {
                    add(QuotaAccounts.share(tenant.getName(), entry.getUser()), entry);
                }
            }
        }
    }

    private void add(String share, PastUsage entry) {
        byShare.computeIfAbsent(share, absent -> new TreeMap<>())
                .merge(entry.getTimeMillis(), Quantities.of(Quotas.amounts(entry.getAverage())), Quantities::plus);
    }

    Set<String> shares() {
        return byShare.keySet();
    }

    /** Adds what is left of the share's usage now to amounts times milliseconds. An average was held for the half-life over ln 2. */
    void addTo(Map<String, Double> usage, String share, long now, long halfLife) {
        byShare.getOrDefault(share, Collections.emptyMap()).forEach((time, amounts) -> {
            double millis =
                    StrictMath.pow(0.5, (double) Math.max(0, now - time) / halfLife) * halfLife / StrictMath.log(2);
            amounts.amounts()
                    .forEach((resource, amount) -> usage.merge(resource, millis * amount.doubleValue(), Double::sum));
        });
    }
}
