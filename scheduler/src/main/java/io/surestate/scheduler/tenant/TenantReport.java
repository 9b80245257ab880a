package io.surestate.scheduler.tenant;

import io.surestate.api.Quotas;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.ResourceUsage;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.TenantStatus;
import io.surestate.api.v1.UserShare;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reports what each tenant has, borrows and is owed. Single use. */
public final class TenantReport {
    private static final double MILLION = 1e6;

    private final TenantUsage usage;
    private final TenantTree tree;
    private final FairShare shares;
    private final TenantUsage pending;
    private final Map<String, Integer> pendingJobs = new TreeMap<>();
    private final Map<String, Map<String, Integer>> users = new TreeMap<>();

    public TenantReport(TenantUsage usage, FairShare shares) {
        this.usage = usage;
        this.tree = usage.tree();
        this.shares = shares;
        this.pending = new TenantUsage(tree);
    }

    /** Counts queued jobs with equal requests. */
    public void addPending(String tenant, Quantities request, int jobs) {
        pending.add(tenant, request.times(jobs));
        tree.path(tenant).forEach(name -> pendingJobs.merge(name, jobs, Integer::sum));
    }

    /** Lists the users of each tenant too, given the queued jobs by {@link QuotaAccounts#share}. */
    public void listUsers(Map<String, Integer> queued) {
        Stream.concat(queued.keySet().stream(), shares.recent().stream())
                .filter(QuotaAccounts::isOfUser)
                .forEach(share -> users.computeIfAbsent(QuotaAccounts.tenantOf(share), absent -> new TreeMap<>())
                        .put(share, queued.getOrDefault(share, 0)));
    }

    private List<UserShare> users(String tenant, double fairShare) {
        Map<String, Integer> queued = users.getOrDefault(tenant, Collections.emptyMap());
        Predicate<String> isActive = share ->
                queued.getOrDefault(share, 0) > 0 || !usage.account(share).isZero();
        long active = queued.keySet().stream().filter(isActive).count();
        return queued.entrySet().stream()
                .map(user -> UserShare.newBuilder()
                        .setName(QuotaAccounts.userOf(user.getKey()))
                        .setSharePpm((int) Math.rint(shares.userShare(user.getKey()) * MILLION))
                        .setFairSharePpm(
                                isActive.test(user.getKey())
                                        ? (int) Math.rint(fairShare * MILLION / (double) active)
                                        : 0)
                        .setDecayedCpuSeconds(shares.decayedCpuSeconds(user.getKey()))
                        .setPendingJobs(user.getValue())
                        .build())
                .toList();
    }

    /** Returns the tenants that were created or have jobs, each before its children. */
    public List<TenantStatus> statuses() {
        Set<String> active = new TreeSet<>(pendingJobs.keySet());
        usage.tenants().forEach(tenant -> active.addAll(tree.path(tenant)));
        Map<String, Double> activeWeights = new TreeMap<>();
        active.stream()
                .map(name -> tree.member(name).tenant())
                .forEach(tenant -> activeWeights.merge(tenant.getParent(), (double) tenant.getWeight(), Double::sum));
        return Stream.concat(active.stream(), tree.created().stream().map(TenantTree.Member::name))
                .distinct()
                .map(tree::member)
                .sorted((one, other) -> Arrays.compare(
                        one.path().toArray(String[]::new), other.path().toArray(String[]::new)))
                .map(member -> status(member, active.contains(member.name()) ? fairShare(member, activeWeights) : 0))
                .toList();
    }

    private double fairShare(TenantTree.Member member, Map<String, Double> activeWeights) {
        double share = 1;
        for (String name : member.path()) {
            Tenant tenant = tree.member(name).tenant();
            String parent = tenant.getParent();
            boolean parentCompetes =
                    !usage.own(parent).isZero() || !pending.own(parent).isZero();
            share *= (double) tenant.getWeight() / (activeWeights.getOrDefault(parent, 1.0) + (parentCompetes ? 1 : 0));
        }
        return share;
    }

    private TenantStatus status(TenantTree.Member member, double fairShare) {
        Quantities used = usage.total(member.name());
        Quantities requested = pending.total(member.name());
        TreeSet<String> resources = new TreeSet<>(member.guaranteed().keySet());
        resources.addAll(member.max().keySet());
        Stream.concat(Stream.of(Quotas.CPU, Quotas.MEMORY), Quotas.DEVICE_KINDS.stream())
                .filter(resource -> used.clamped(resource) > 0 || requested.clamped(resource) > 0)
                .forEach(resources::add);
        TenantStatus.Builder status = TenantStatus.newBuilder()
                .setTenant(member.tenant())
                .setSharePpm((int) Math.rint(shares.share(member.name()) * MILLION))
                .setFairSharePpm((int) Math.rint(fairShare * MILLION))
                .setDecayedCpuSeconds(shares.decayedCpuSeconds(member.name()))
                .addAllUsers(users(member.name(), fairShare))
                .setPendingJobs(pendingJobs.getOrDefault(member.name(), 0));
        resources.forEach(resource ->
                status.addResources(usage(member, resource, used.clamped(resource), requested.clamped(resource))));
        return status.build();
    }

    private static ResourceUsage usage(TenantTree.Member member, String resource, long used, long requested) {
        long guaranteed = member.guaranteed().getOrDefault(resource, 0L);
        ResourceUsage.Builder usage = ResourceUsage.newBuilder()
                .setResource(resource)
                .setUsed(used)
                .setGuaranteed(guaranteed)
                .setPending(requested)
                .setBorrowed(
                        member.guaranteed().isEmpty() || member.guaranteed().containsKey(resource)
                                ? Math.max(0, used - guaranteed)
                                : 0)
                .setOwed(Math.max(0, Math.min(requested, guaranteed - used)));
        Optional.ofNullable(member.max().get(resource)).ifPresent(usage::setMax);
        return usage.build();
    }
}
