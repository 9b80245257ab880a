package io.surestate.scheduler.tenant;

import io.surestate.api.Quotas;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Tenant;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The tenants with their quotas. A name that was never created is a top-level tenant of weight 1. Immutable. */
public final class TenantTree {
    private final Map<String, Member> members = new TreeMap<>();
    private final ImportedUsage imported;

    /**
     * One tenant.
     *
     * @param path from its top-level ancestor down to itself
     */
    public record Member(Tenant tenant, List<String> path, Map<String, Long> guaranteed, Map<String, Long> max) {
        private Member(Tenant tenant, List<String> path) {
            this(tenant, List.copyOf(path), Quotas.amounts(tenant.getGuaranteed()), Quotas.amounts(tenant.getMax()));
        }

        public String name() {
            return tenant.getName();
        }

        /**
         * Returns whether a job is within this tenant's guarantee. The guarantee must name all its devices, or else its
         * cores or memory, since a guarantee of one resource gives no right to a scarcer one.
         *
         * @param total the tenant's usage with the job
         */
        public boolean guarantees(Quantities job, Quantities total) {
            List<String> named = job.resources().stream()
                    .filter(resource -> guaranteed.containsKey(resource))
                    .toList();
            BigInteger namedDevices =
                    named.stream().filter(Quotas::isDevice).map(job::get).reduce(BigInteger.ZERO, BigInteger::add);
            return !named.isEmpty()
                    && namedDevices.compareTo(job.devices()) >= 0
                    && named.stream().allMatch(resource -> isWithin(total, resource, guaranteed));
        }
    }

    /** @param tenants a valid tree */
    public TenantTree(Collection<Tenant> tenants) {
        imported = new ImportedUsage(tenants);
        Map<String, Tenant> byName = new TreeMap<>();
        tenants.forEach(tenant -> byName.put(tenant.getName(), tenant));
        for (Tenant tenant : tenants) {
            List<String> path = new ArrayList<>();
            for (Tenant at = tenant; at != null; at = byName.get(at.getParent())) {
                path.add(0, at.getName());
            }
            members.put(tenant.getName(), new Member(tenant, path));
        }
    }

    ImportedUsage imported() {
        return imported;
    }

    private static boolean isWithin(Quantities usage, String resource, Map<String, Long> limits) {
        Long limit = limits.get(resource);
        return limit == null || usage.get(resource).compareTo(BigInteger.valueOf(limit)) <= 0;
    }

    /** Returns the tenants that were created, by name. */
    public Collection<Member> created() {
        return Collections.unmodifiableCollection(members.values());
    }

    public Member member(String name) {
        Member member = members.get(name);
        return member != null
                ? member
                : new Member(Tenant.newBuilder().setName(name).setWeight(1).build(), List.of(name));
    }

    /** Returns the names from the top-level ancestor down to the tenant. */
    public List<String> path(String name) {
        Member member = members.get(name);
        return member != null ? member.path() : List.of(name);
    }

    /** Returns the tenant's name, and those of its descendants. */
    public List<String> subtree(String name) {
        return members.containsKey(name)
                ? created().stream()
                        .filter(member -> member.path().contains(name))
                        .map(Member::name)
                        .toList()
                : List.of(name);
    }

    /** Returns the tenants of the {@link #path}, or none if the tenant was never created. */
    public List<Member> ancestry(String name) {
        return members.containsKey(name) ? path(name).stream().map(this::member).toList() : List.of();
    }

    /** Returns whether the tenant or one of its ancestors has a maximum quota. */
    public boolean hasMaximum(String name) {
        Member own = members.get(name);
        return own != null
                && own.path().stream().anyMatch(level -> !member(level).max().isEmpty());
    }

    /** Returns the number of tenants that both paths share. */
    public int commonDepth(String one, String other) {
        List<String> others = path(other);
        return (int) path(one).stream().takeWhile(others::contains).count();
    }
}
