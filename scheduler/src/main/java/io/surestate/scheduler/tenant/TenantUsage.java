package io.surestate.scheduler.tenant;

import io.surestate.api.Quotas;
import io.surestate.api.WaitReasons;
import io.surestate.api.quota.ClassLimit;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.WaitCode;
import io.surestate.api.v1.WaitReason;
import java.util.ArrayList;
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

    /** This counts the tasks of each holder of a limit on nodes, by node. */
    private final Map<String, Map<String, Integer>> tasksByNode = new LinkedHashMap<>();

    /** Describes what some tasks hold, with the node of each. */
    public record Held(Quantities amounts, List<String> nodes) {}

    /**
     * A maximum that a job would exceed.
     *
     * @param limit empty = it is that of the tenant
     */
    public record Violation(
            String tenant, String resource, long max, long used, long requested, Optional<ClassLimit> limit) {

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

    /** Adds what some tasks hold, or with the sign -1 removes it. A node that a holder shares among tasks counts once. */
    public void add(QuotaAccounts to, Held held, int sign, long jobs) {
        add(to, held.amounts().times(sign), 0, jobs);
        for (ClassLimit limit : to.limits()) {
            if (limit.max().containsKey(ClassLimit.NODES)) {
                held.nodes().forEach(node -> addTask(limit.holder(), node, sign));
            }
        }
    }

    private void addTask(String holder, String node, int sign) {
        int before = tasksOn(holder, node);
        tasksByNode
                .computeIfAbsent(holder, first -> new TreeMap<>())
                .merge(node, sign, (a, b) -> a + b == 0 ? null : a + b);
        tasksByNode.remove(holder, Collections.emptyMap());
        add(
                accounts,
                holder,
                ClassLimit.counted(Quantities.ZERO, Integer.signum(before + sign) - Integer.signum(before), 0));
    }

    /** Returns how many tasks the holder of a limit on nodes has on a node. */
    public int tasksOn(String holder, String node) {
        return base.map(under -> under.tasksOn(holder, node)).orElse(0)
                + tasksByNode.getOrDefault(holder, Collections.emptyMap()).getOrDefault(node, 0);
    }

    /** Adds a request that is {@link QuotaAccounts#counted} to the usage of one limit, so that later jobs leave room for it. */
    public void reserve(ClassLimit limit, Quantities request) {
        add(accounts, limit.holder(), request);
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

    /** Returns the first maximum that the placed tasks of so many new jobs would exceed. */
    public Optional<Violation> violation(QuotaAccounts of, Held placed, long jobs) {
        return violation(of.tenant(), placed.amounts())
                .or(() -> of.limits().stream()
                        .flatMap(limit -> violation(
                                of,
                                limit,
                                ClassLimit.counted(
                                        placed.amounts(),
                                        newNodes(limit, placed.nodes()).size(),
                                        jobs))
                                .stream())
                        .findFirst());
    }

    /** Returns those of the nodes on which the holder of a limit has no task yet. */
    public List<String> newNodes(ClassLimit limit, List<String> nodes) {
        return nodes.stream()
                .distinct()
                .filter(node -> tasksOn(limit.holder(), node) == 0)
                .toList();
    }

    public Optional<Violation> classViolation(QuotaAccounts of, Quantities request) {
        for (ClassLimit limit : of.limits()) {
            Optional<Violation> found = violation(of, limit, request);
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    /** A holder that is beyond its limit on nodes gets no more on those that it has, or they would never drain. */
    public Optional<Violation> violation(QuotaAccounts of, ClassLimit limit, Quantities request) {
        Quantities used = account(limit.holder());
        boolean beyond = used.clamped(ClassLimit.NODES) > limit.max().getOrDefault(ClassLimit.NODES, Long.MAX_VALUE);
        boolean shares = request.clamped(ClassLimit.NODES) == 0;
        return violation(
                of.tenant(),
                used,
                beyond && shares ? ClassLimit.counted(request, 1, 0) : request,
                limit.max(),
                Optional.of(limit));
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

    /** Returns the depths of the tenants on the path that have a guarantee which a further request would not exceed, deepest first. */
    public List<Integer> levelsWithRoom(String tenant, Quantities request) {
        List<TenantTree.Member> ancestry = tree.ancestry(tenant);
        List<Integer> levels = new ArrayList<>();
        for (int level = ancestry.size(); level > 0; level--) {
            TenantTree.Member member = ancestry.get(level - 1);
            if (!member.guaranteed().isEmpty()
                    && total(member.name())
                            .exceededBy(request, member.guaranteed())
                            .isEmpty()) {
                levels.add(level);
            }
        }
        return levels;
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
