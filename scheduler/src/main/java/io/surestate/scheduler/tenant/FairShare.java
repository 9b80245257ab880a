package io.surestate.scheduler.tenant;

import io.surestate.api.Quotas;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Orders tenants by hierarchical dominant-resource fairness at one moment. Among siblings, those below their guarantee
 * come first, then the one with the least dominant share per weight. A share is the mean of present and decayed usage:
 * the past alone would let one tenant take a whole empty cluster before its share moved. Not thread-safe.
 */
public final class FairShare implements Comparator<String> {
    private final TenantUsage usage;
    private final DecayedUsage past;
    private final Quantities capacity;
    private final long now;
    private final Map<String, double[]> keys = new LinkedHashMap<>();
    private final Map<String, Map<String, Double>> pastTotals = new LinkedHashMap<>();

    public FairShare(TenantUsage usage, DecayedUsage past, Quantities capacity, long now) {
        this.usage = usage;
        this.past = past;
        this.capacity = capacity;
        this.now = now;
    }

    /** Adds to the present usage. */
    public void charge(String tenant, Quantities amounts) {
        usage.add(tenant, amounts);
        keys.keySet().removeIf(other -> usage.tree().commonDepth(tenant, other) > 0);
    }

    @Override
    public int compare(String one, String other) {
        return one.equals(other)
                ? 0
                : Arrays.compare(keys.computeIfAbsent(one, this::key), keys.computeIfAbsent(other, this::key));
    }

    /**
     * Returns the tenant's rank at each level of the tree. A tenant's own jobs compete with its children as a child of
     * weight 1.
     */
    private double[] key(String tenant) {
        List<String> path = usage.tree().path(tenant);
        double[] key = new double[path.size() + 1];
        for (int level = 0; level < path.size(); level++) {
            key[level] = rank(usage.tree().member(path.get(level)));
        }
        key[path.size()] = share(usage.own(tenant), past.average(tenant, now));
        return key;
    }

    private double rank(TenantTree.Member member) {
        Quantities guarantee = Quantities.of(member.guaranteed());
        double guaranteeUsed =
                guarantee.isZero() ? 1 : usage.total(member.name()).dominantShareOf(guarantee);
        return guaranteeUsed < 1
                ? guaranteeUsed - 1
                : share(member.name()) / (double) member.tenant().getWeight();
    }

    /** Returns the dominant share of a tenant with its descendants. */
    public double share(String tenant) {
        if (pastTotals.isEmpty()) {
            past.tenants().forEach(this::addPast);
        }
        return share(usage.total(tenant), pastTotals.getOrDefault(tenant, Collections.emptyMap()));
    }

    private void addPast(String tenant) {
        Map<String, Double> average = past.average(tenant, now);
        for (String name : usage.tree().path(tenant)) {
            Map<String, Double> total = pastTotals.computeIfAbsent(name, absent -> new LinkedHashMap<>());
            average.forEach((resource, amount) -> total.merge(resource, amount, Double::sum));
        }
    }

    /**
     * Returns the dominant share without device classes, since a few devices of a rare class would otherwise count like
     * the whole cluster.
     */
    private double share(Quantities present, Map<String, Double> average) {
        double share = 0;
        for (String resource : capacity.resources()) {
            if (!Quotas.isDevice(resource) || Quotas.DEVICE_KINDS.contains(resource)) {
                double used = (present.get(resource).doubleValue() + average.getOrDefault(resource, 0.0)) / 2;
                share = Math.max(share, used / capacity.get(resource).doubleValue());
            }
        }
        return share;
    }
}
