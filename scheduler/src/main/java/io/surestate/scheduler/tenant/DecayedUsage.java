package io.surestate.scheduler.tenant;

import io.surestate.api.Quotas;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.quota.Quantities;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Keeps each tenant's own usage as an exponential moving average over time. Times are in milliseconds. Not thread-safe.
 */
public final class DecayedUsage {
    /** The account that changed least recently comes first. */
    private final Map<String, Account> accounts = new LinkedHashMap<>();

    private long halfLife;

    /** The average at one moment, and what is used from then on. */
    private record Account(long time, Map<String, Double> average, Quantities current) {}

    public DecayedUsage(long halfLife) {
        this.halfLife = halfLife;
    }

    public DecayedUsage copy() {
        DecayedUsage copy = new DecayedUsage(halfLife);
        copy.accounts.putAll(accounts);
        return copy;
    }

    public long halfLife() {
        return halfLife;
    }

    public void setHalfLife(long changed) {
        halfLife = changed;
    }

    public Set<String> tenants() {
        return Collections.unmodifiableSet(accounts.keySet());
    }

    /** Records that the tenant uses this much from now on. */
    public void use(String tenant, Quantities current, long now) {
        put(tenant, new Account(now, average(tenant, now), current));
    }

    /** Adds usage between two past moments. */
    public void charge(String tenant, Quantities amounts, long from, long to, long now) {
        Map<String, Double> held = new LinkedHashMap<>();
        amounts.amounts().forEach((resource, amount) -> held.put(resource, amount.doubleValue()));
        charge(tenant, held, from, to, now);
    }

    /** Adds usage of which the mean between two past moments is known. */
    public void charge(String tenant, Map<String, Double> mean, long from, long to, long now) {
        double weight = decay(now - to) - decay(now - Math.min(from, to));
        Map<String, Double> average = average(tenant, now);
        mean.forEach((resource, amount) -> average.merge(resource, weight * amount, Double::sum));
        setAverage(tenant, average, now);
    }

    /** Raises each average to that of another account of the same past, where that is higher. */
    public void raiseTo(DecayedUsage other, long now) {
        for (String tenant : other.tenants()) {
            Map<String, Double> average = average(tenant, now);
            other.average(tenant, now).forEach((resource, amount) -> average.merge(resource, amount, Math::max));
            setAverage(tenant, average, now);
        }
    }

    private void setAverage(String tenant, Map<String, Double> average, long now) {
        Account before = accounts.get(tenant);
        put(tenant, new Account(now, average, before == null ? Quantities.ZERO : before.current()));
    }

    private void put(String tenant, Account account) {
        accounts.remove(tenant);
        accounts.put(tenant, account);
        if (accounts.size() > SchedulingLimits.RECENT_TENANTS_MAX) {
            accounts.remove(accounts.keySet().iterator().next());
        }
    }

    /** Returns the tenant's average of each resource, in a new map. */
    public Map<String, Double> average(String tenant, long now) {
        Map<String, Double> average = new LinkedHashMap<>();
        Account account = accounts.get(tenant);
        if (account != null) {
            double kept = decay(now - account.time());
            account.average().forEach((resource, amount) -> average.put(resource, amount * kept));
            account.current()
                    .amounts()
                    .forEach((resource, amount) ->
                            average.merge(resource, (1 - kept) * amount.doubleValue(), Double::sum));
        }
        return average;
    }

    /** Converts an average to decayed CPU seconds. A core that has always been held has the half-life over ln 2. */
    public long cpuSeconds(Map<String, Double> average) {
        return Math.round(average.getOrDefault(Quotas.CPU, 0.0) / 1e3 * (halfLife / 1e3) / StrictMath.log(2));
    }

    private double decay(long elapsed) {
        return StrictMath.pow(0.5, (double) Math.max(0, elapsed) / halfLife);
    }
}
