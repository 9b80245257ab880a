package io.surestate.scheduler.tenant;

import io.surestate.api.Quotas;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Counts what each tenant holds, alone and with its descendants. Not thread-safe. */
public final class TenantUsage {
    private final TenantTree tree;
    private final Optional<TenantUsage> base;
    private final Map<String, Quantities> own = new TreeMap<>();
    private final Map<String, Quantities> total = new LinkedHashMap<>();

    /** A maximum that a job would exceed. */
    public record Violation(String tenant, String resource, long max, long used, long requested) {
        /** Describes the violation as the reason of a pending job. */
        public String describe() {
            return "quota: " + Quotas.format(resource, requested) + " " + resource + " more for tenant " + tenant
                    + ", which uses " + Quotas.format(resource, used) + " of at most " + Quotas.format(resource, max);
        }
    }

    public TenantUsage(TenantTree tree) {
        this(tree, Optional.empty());
    }

    private TenantUsage(TenantTree tree, Optional<TenantUsage> base) {
        this.tree = tree;
        this.base = base;
    }

    /** Returns a view of this usage that takes changes without passing them on. */
    public TenantUsage overlay() {
        return new TenantUsage(tree, Optional.of(this));
    }

    public TenantTree tree() {
        return tree;
    }

    /** Adds to a tenant's usage. Negative amounts reduce it. */
    public void add(String tenant, Quantities amounts) {
        add(own, tenant, amounts);
        tree.path(tenant).forEach(name -> add(total, name, amounts));
    }

    private static void add(Map<String, Quantities> usage, String tenant, Quantities amounts) {
        if (usage.merge(tenant, amounts, Quantities::plus).isZero()) {
            usage.remove(tenant);
        }
    }

    /** Returns the tenants that hold something themselves. Do not call it on an overlay. */
    public Set<String> tenants() {
        return Collections.unmodifiableSet(own.keySet());
    }

    public Quantities own(String tenant) {
        return base.map(under -> under.own(tenant))
                .orElse(Quantities.ZERO)
                .plus(own.getOrDefault(tenant, Quantities.ZERO));
    }

    public Quantities total(String tenant) {
        return base.map(under -> under.total(tenant))
                .orElse(Quantities.ZERO)
                .plus(total.getOrDefault(tenant, Quantities.ZERO));
    }

    /**
     * Returns the first maximum of the tenant or an ancestor that the request would exceed. Only requested resources
     * count.
     */
    public Optional<Violation> violation(String tenant, Quantities request) {
        for (TenantTree.Member member : tree.ancestry(tenant)) {
            Quantities used = total(member.name());
            Quantities after = used.plus(request);
            for (String resource : request.resources()) {
                if (!TenantTree.isWithin(after, resource, member.max())) {
                    return Optional.of(new Violation(
                            member.name(),
                            resource,
                            member.max().getOrDefault(resource, 0L),
                            used.clamped(resource),
                            request.clamped(resource)));
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the depth of the deepest tenant on the path whose guarantee covers a further job, or 0 if the job
     * borrows. Only tenants under that one may reclaim the job's resources.
     */
    public int guaranteeLevel(String tenant, Quantities job) {
        List<TenantTree.Member> ancestry = tree.ancestry(tenant);
        int level = ancestry.size();
        while (level > 0
                && !ancestry.get(level - 1)
                        .guarantees(job, total(ancestry.get(level - 1).name()).plus(job))) {
            level--;
        }
        return level;
    }
}
