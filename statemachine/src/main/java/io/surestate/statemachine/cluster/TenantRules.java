package io.surestate.statemachine.cluster;

import io.surestate.api.Names;
import io.surestate.api.Quotas;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.statemachine.state.SchedulingPolicy;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Checks that the tenant tree stays valid with one tenant added or changed. Single use. */
final class TenantRules {
    private final TreeMap<String, Tenant> tenants = new TreeMap<>();
    private final Tenant changed;

    TenantRules(SchedulingPolicy policy, Tenant changed) {
        policy.tenants().forEach(tenant -> tenants.put(tenant.getName(), tenant));
        tenants.put(changed.getName(), changed);
        this.changed = changed;
    }

    /** A misspelt name would limit nothing. */
    static Optional<String> unknownDevices(TenantUpdate update, ClusterMeta meta) {
        TreeSet<String> classes = new TreeSet<>();
        meta.getAcceleratorsList().forEach(model -> classes.addAll(model.getClassesList()));
        return Stream.of(update.getGuaranteed(), update.getMax())
                .flatMap(quota -> quota.getDevicesList().stream())
                .map(Countable::getName)
                .filter(name ->
                        !Quotas.isDevice(name) || !(Quotas.DEVICE_KINDS.contains(name) || classes.contains(name)))
                .findFirst()
                .map(name -> Names.message(
                        "devices",
                        name,
                        String.join(", ", Quotas.DEVICE_KINDS)
                                + ", or a class from ssctl units set MODEL --class NAME"));
    }

    Optional<String> problem() {
        return ancestry()
                .or(this::depth)
                .or(this::guaranteeAboveMax)
                .or(() -> overcommitted(changed))
                .or(() -> parent(changed).flatMap(this::overcommitted));
    }

    private Optional<Tenant> parent(Tenant tenant) {
        return Optional.ofNullable(tenants.get(tenant.getParent()));
    }

    private Optional<String> ancestry() {
        if (!changed.getParent().isEmpty() && parent(changed).isEmpty()) {
            return Optional.of(Names.message("parent", changed.getParent(), "a tenant that was created"));
        }
        for (Optional<Tenant> above = parent(changed); above.isPresent(); above = parent(above.get())) {
            if (above.get().getName().equals(changed.getName())) {
                return Optional.of(Names.message(
                        "parent",
                        changed.getParent(),
                        "neither " + changed.getName() + " nor one of its descendants; that is a cycle"));
            }
        }
        return Optional.empty();
    }

    private Optional<String> depth() {
        long deepest = tenants.values().stream()
                .mapToLong(tenant -> Stream.iterate(
                                Optional.of(tenant), Optional::isPresent, at -> at.flatMap(this::parent))
                        .count())
                .max()
                .orElse(0);
        return deepest <= SchedulingLimits.TENANT_DEPTH_MAX
                ? Optional.empty()
                : Optional.of(Names.message(
                        "parent",
                        changed.getParent(),
                        "a tree of at most " + SchedulingLimits.TENANT_DEPTH_MAX + " levels"));
    }

    private Optional<String> guaranteeAboveMax() {
        SortedMap<String, Long> max = Quotas.amounts(changed.getMax());
        return Quotas.amounts(changed.getGuaranteed()).entrySet().stream()
                .filter(guarantee -> guarantee.getValue() > max.getOrDefault(guarantee.getKey(), Long.MAX_VALUE))
                .findFirst()
                .map(guarantee -> "guaranteed " + guarantee.getKey() + ": "
                        + Quotas.format(guarantee.getKey(), guarantee.getValue()) + " (expected: at most the maximum, "
                        + Quotas.format(guarantee.getKey(), max.getOrDefault(guarantee.getKey(), 0L)) + ")");
    }

    /** Subtracts instead of adding up, so that nothing overflows. */
    private Optional<String> overcommitted(Tenant parent) {
        SortedMap<String, Long> total = Quotas.amounts(parent.getGuaranteed());
        TreeMap<String, Long> left = new TreeMap<>(total);
        for (Tenant child : tenants.values()) {
            if (!child.getParent().equals(parent.getName())) {
                continue;
            }
            for (Map.Entry<String, Long> guarantee :
                    Quotas.amounts(child.getGuaranteed()).entrySet()) {
                String resource = guarantee.getKey();
                if (left.merge(resource, -guarantee.getValue(), Long::sum) < 0) {
                    return Optional.of("guaranteed " + resource + ": the children of " + parent.getName()
                            + " would have more than it has (expected: at most "
                            + Quotas.format(resource, total.getOrDefault(resource, 0L)) + " together)");
                }
            }
        }
        return Optional.empty();
    }
}
