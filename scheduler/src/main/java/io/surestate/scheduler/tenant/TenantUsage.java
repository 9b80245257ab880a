package io.surestate.scheduler.tenant;

import io.surestate.api.Quotas;
import io.surestate.api.WaitReasons;
import io.surestate.api.quota.ClassLimit;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.WaitCode;
import io.surestate.api.v1.WaitReason;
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

    /** By the share of a user, and by the holder of a class limit. */
    private final Map<String, Quantities> accounts = new LinkedHashMap<>();

    /**
     * A maximum that a job would exceed.
     *
     * @param limit empty = it is that of the tenant
     */
    public record Violation(
            String tenant, String resource, long max, long used, long requested, Optional<ClassLimit> limit) {
        public Violation(String tenant, String resource, long max, long used, long requested) {
            this(tenant, resource, max, used, requested, Optional.empty());
        }

        /** Returns whose maximum it is, such as {@code tenant vision}. */
        public String holder() {
            return limit.map(ClassLimit::holder).orElse("tenant " + tenant);
        }

        public WaitReason waitReason() {
            return WaitReasons.of(
                    limit.map(ClassLimit::waitCode).orElse(WaitCode.WAIT_CODE_QUOTA), ClassLimit.shown(resource));
        }

        /** Describes the violation as the reason of a pending job. */
        public String describe() {
            return (limit.isPresent() ? "limit: " : "quota: ") + Quotas.format(resource, requested) + " "
                    + ClassLimit.shown(resource) + " more for " + holder() + ", which uses "
                    + Quotas.format(resource, used) + " of at most " + Quotas.format(resource, max);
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

    /** Adds what some tasks of a job hold. {@code jobs} is 1 for its first, and -1 once it holds nothing more. */
    public void add(QuotaAccounts to, Quantities amounts, long tasks, long jobs) {
        add(to.tenant(), amounts);
        if (QuotaAccounts.isOfUser(to.share())) {
            add(accounts, to.share(), amounts);
        }
        Quantities counted = to.counted(amounts, tasks, jobs);
        to.limits().forEach(limit -> add(accounts, limit.holder(), counted));
    }

    /** Returns the usage of a user's share, or of the holder of a class limit. */
    public Quantities account(String key) {
        return base.map(under -> under.account(key))
                .orElse(Quantities.ZERO)
                .plus(accounts.getOrDefault(key, Quantities.ZERO));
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
            Optional<Violation> found = violation(member.name(), used, request, member.max(), Optional.empty());
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    /** As above, and then for the class limits. The request must be {@link QuotaAccounts#counted}. */
    public Optional<Violation> violation(QuotaAccounts of, Quantities request) {
        return violation(of.tenant(), request).or(() -> classViolation(of, request));
    }

    public Optional<Violation> classViolation(QuotaAccounts of, Quantities request) {
        for (ClassLimit limit : of.limits()) {
            Quantities used = account(limit.holder());
            Optional<Violation> found = violation(of.tenant(), used, request, limit.max(), Optional.of(limit));
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private static Optional<Violation> violation(
            String tenant, Quantities used, Quantities request, Map<String, Long> max, Optional<ClassLimit> limit) {
        return used.exceededBy(request, max)
                .map(resource -> new Violation(
                        tenant,
                        resource,
                        max.getOrDefault(resource, 0L),
                        used.clamped(resource),
                        request.clamped(resource),
                        limit));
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
