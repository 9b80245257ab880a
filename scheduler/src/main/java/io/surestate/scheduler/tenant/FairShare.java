package io.surestate.scheduler.tenant;

import io.surestate.api.Quotas;
import io.surestate.api.quota.Quantities;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Orders tenants by hierarchical dominant-resource fairness at one moment. Among siblings, those below their guarantee
 * come first, then the one with the least dominant share per weight. A share is the mean of present and decayed usage:
 * the past alone would let one tenant take a whole empty cluster before its share moved. Users of one
 * tenant are ordered by their own dominant shares. Not thread-safe.
 */
public final class FairShare implements Comparator<String> {
    private final TenantUsage usage;
    private final DecayedUsage past;
    private final Quantities capacity;
    private final long now;
    private final Map<String, double[]> keys = new LinkedHashMap<>();
    private final Map<String, Position> positions = new LinkedHashMap<>();
    private final Map<String, Map<String, Double>> pastTotals = new LinkedHashMap<>();

    private record Position(String tenant, double userShare) {}

    public FairShare(TenantUsage usage, DecayedUsage past, Quantities capacity, long now) {
        this.usage = usage;
        this.past = past;
        this.capacity = capacity;
        this.now = now;
    }

    /** Adds to the present usage. */
    public void charge(QuotaAccounts accounts, Quantities amounts) {
        usage.add(accounts, amounts, 0, 0);
        keys.keySet().removeIf(other -> usage.tree().commonDepth(accounts.tenant(), other) > 0);
        positions.remove(accounts.share());
    }

    /** Compares two {@link QuotaAccounts#share shares}: by their tenants, and then by their users. */
    @Override
    public int compare(String one, String other) {
        if (one.equals(other)) {
            return 0;
        }
        Position first = positions.computeIfAbsent(one, this::position);
        Position second = positions.computeIfAbsent(other, this::position);
        int byTenant = first.tenant().equals(second.tenant())
                ? 0
                : Arrays.compare(
                        keys.computeIfAbsent(first.tenant(), this::key),
                        keys.computeIfAbsent(second.tenant(), this::key));
        return byTenant != 0 ? byTenant : Double.compare(first.userShare(), second.userShare());
    }

    private Position position(String share) {
        return new Position(QuotaAccounts.tenantOf(share), QuotaAccounts.isOfUser(share) ? userShare(share) : 0);
    }

    /** Returns the dominant share of a user within a tenant. */
    public double userShare(String share) {
        return share(usage.account(share), average(share));
    }

    /** Returns the users and tenants that have used anything recently. */
    public Set<String> recent() {
        Set<String> shares = new LinkedHashSet<>(past.tenants());
        shares.addAll(usage.tree().imported().shares());
        return shares;
    }

    private Map<String, Double> average(String share) {
        Map<String, Double> average = past.average(share, now);
        usage.tree().imported().addTo(average, share, now, past.halfLife());
        return average;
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
        key[path.size()] = share(usage.own(tenant), average(tenant));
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
        return share(usage.total(tenant), pastTotal(tenant));
    }

    /** Returns the decayed CPU seconds of a user within a tenant, or of a tenant with its descendants. */
    public long decayedCpuSeconds(String share) {
        return past.cpuSeconds(QuotaAccounts.isOfUser(share) ? average(share) : pastTotal(share));
    }

    private Map<String, Double> pastTotal(String tenant) {
        if (pastTotals.isEmpty()) {
            recent().stream().filter(share -> !QuotaAccounts.isOfUser(share)).forEach(this::addPast);
        }
        return pastTotals.getOrDefault(tenant, Collections.emptyMap());
    }

    private void addPast(String tenant) {
        Map<String, Double> average = average(tenant);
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
