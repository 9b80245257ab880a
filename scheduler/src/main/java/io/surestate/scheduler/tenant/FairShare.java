package io.surestate.scheduler.tenant;

import io.surestate.api.Quotas;
import io.surestate.api.quota.Quantities;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Orders tenants by hierarchical dominant-resource fairness at one moment. Among siblings, those below their guarantee
 * come first, then the one with the least dominant share per weight. Users of one tenant are ordered by their own dominant shares. Not
 * thread-safe.
 *
 * <p>A share is what the past usage will be if the present one goes on for a short while. The past alone would let one tenant take a
 * whole empty cluster before its share moved. A larger part for the present would favor large jobs and low weights, whose tenants
 * hold least at the very moments at which a job is chosen. For the same reason a tenant is ranked as if a waiting job had started. That
 * is its largest, so that all its lines and descendants agree on its rank.
 */
public final class FairShare implements Comparator<String> {
    private static final double LOOKAHEAD_MILLIS = Duration.ofHours(1).toMillis();

    private final TenantUsage usage;
    private final Past past;
    private final Function<String, Map<String, Double>> ofLedger;
    private final double window;
    private final double ofCluster;
    private final Quantities capacity;
    private final long now;
    private final Map<String, double[]> keys = new LinkedHashMap<>();
    private final Map<String, Position> positions = new LinkedHashMap<>();
    private final Map<String, Map<String, Double>> pastTotals = new LinkedHashMap<>();

    /** Holds the share of the largest waiting job of each tenant with its descendants, and of each by itself. */
    private final Map<String, Double> largest = new LinkedHashMap<>();

    private final Map<String, Double> largestOwn = new LinkedHashMap<>();

    /** The source of past usage, which is in the terms of {@link DecayedUsage}. */
    public interface Past {
        /** Returns the users and tenants that have used anything recently. */
        Set<String> shares();

        /** Returns a function that gives what is left of a share's usage, by the resources of quotas and in a new map. */
        Function<String, Map<String, Double>> at(long now);

        long halfLife();

        double window(long now);
    }

    private record Position(String tenant, double userShare) {}

    public FairShare(TenantUsage usage, Past past, Quantities capacity, long now) {
        this.usage = usage;
        this.past = past;
        this.ofLedger = past.at(now);
        this.window = past.window(now) + LOOKAHEAD_MILLIS;
        this.capacity = capacity;
        this.now = now;
        this.ofCluster = share(capacity, Collections.emptyMap());
    }

    /** Notes what a waiting job requests, before the first comparison. A job that is larger than the cluster does not count. */
    public void addWaiting(String tenant, Quantities request) {
        double share = share(request, Collections.emptyMap());
        if (share <= ofCluster && share > largestOwn.getOrDefault(tenant, 0.0)) {
            largestOwn.put(tenant, share);
            usage.tree().path(tenant).forEach(name -> largest.merge(name, share, Math::max));
        }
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
        return share(usage.account(share), pastOf(share));
    }

    /** Returns the users and tenants that have used anything recently. */
    public Set<String> recent() {
        Set<String> shares = new LinkedHashSet<>(past.shares());
        shares.addAll(usage.tree().imported().shares());
        return shares;
    }

    private Map<String, Double> pastOf(String share) {
        Map<String, Double> used = ofLedger.apply(share);
        usage.tree().imported().addTo(used, share, now, past.halfLife());
        return used;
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
        key[path.size()] = share(usage.own(tenant), pastOf(tenant)) + largestOwn.getOrDefault(tenant, 0.0);
        return key;
    }

    private double rank(TenantTree.Member member) {
        Quantities guarantee = Quantities.of(member.guaranteed());
        double guaranteeUsed =
                guarantee.isZero() ? 1 : usage.total(member.name()).dominantShareOf(guarantee);
        return guaranteeUsed < 1
                ? guaranteeUsed - 1
                : (share(member.name()) + largest.getOrDefault(member.name(), 0.0))
                        / (double) member.tenant().getWeight();
    }

    /** Returns the dominant share of a tenant with its descendants. */
    public double share(String tenant) {
        return share(usage.total(tenant), pastTotal(tenant));
    }

    /** Returns the decayed CPU seconds of a user within a tenant, or of a tenant with its descendants. */
    public long decayedCpuSeconds(String share) {
        return DecayedUsage.cpuSeconds(QuotaAccounts.isOfUser(share) ? pastOf(share) : pastTotal(share));
    }

    private Map<String, Double> pastTotal(String tenant) {
        if (pastTotals.isEmpty()) {
            recent().stream().filter(share -> !QuotaAccounts.isOfUser(share)).forEach(this::addPast);
        }
        return pastTotals.getOrDefault(tenant, Collections.emptyMap());
    }

    private void addPast(String tenant) {
        Map<String, Double> used = pastOf(tenant);
        for (String name : usage.tree().path(tenant)) {
            Map<String, Double> total = pastTotals.computeIfAbsent(name, absent -> new LinkedHashMap<>());
            used.forEach((resource, amount) -> total.merge(resource, amount, Double::sum));
        }
    }

    /**
     * Returns the dominant share without device classes, since a few devices of a rare class would otherwise count like
     * the whole cluster.
     */
    private double share(Quantities present, Map<String, Double> before) {
        double share = 0;
        for (String resource : capacity.resources()) {
            if (!Quotas.isDevice(resource) || Quotas.DEVICE_KINDS.contains(resource)) {
                double used = before.getOrDefault(resource, 0.0)
                        + present.get(resource).doubleValue() * LOOKAHEAD_MILLIS;
                share = Math.max(share, used / window / capacity.get(resource).doubleValue());
            }
        }
        return share;
    }
}
