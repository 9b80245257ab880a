package io.surestate.statemachine.resource;

import io.surestate.api.Names;
import io.surestate.api.Quotas;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.Quota;
import io.surestate.api.v1.Tenant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** Checks the tenant tree after some tenants were added or changed. */
final class TenantRules {
    private final SortedMap<String, Tenant> tenants;
    private final ClusterMeta meta;

    record Violation(String tenant, String problem) {}

    /** @param tenants with the changes */
    TenantRules(SortedMap<String, Tenant> tenants, ClusterMeta meta) {
        this.tenants = tenants;
        this.meta = meta;
    }

    /** @param newQuotas those of a tenant that the command sets; only they must name known devices */
    Optional<Violation> violation(List<Tenant> changed, Function<Tenant, List<Quota>> newQuotas) {
        TreeSet<String> checked = new TreeSet<>();
        Function<Tenant, Optional<String>> once =
                parent -> checked.add(parent.getName()) ? overcommitted(parent) : Optional.empty();
        // Cycles first: the rules after that follow parents to the top.
        return first(changed, tenant -> unknownDevices(newQuotas.apply(tenant)).or(() -> ancestry(tenant)))
                .or(() -> tooDeep(changed))
                .or(() -> first(
                        changed,
                        tenant -> guaranteeAboveMax(tenant)
                                .or(() -> once.apply(tenant))
                                .or(() -> parent(tenant).flatMap(once))));
    }

    private static Optional<Violation> first(List<Tenant> changed, Function<Tenant, Optional<String>> rule) {
        return changed.stream()
                .flatMap(tenant -> rule.apply(tenant).map(problem -> new Violation(tenant.getName(), problem)).stream())
                .findFirst();
    }

    /** A misspelt name would limit nothing. */
    private Optional<String> unknownDevices(List<Quota> quotas) {
        TreeSet<String> classes = new TreeSet<>();
        meta.getAcceleratorsList().forEach(model -> classes.addAll(model.getClassesList()));
        return quotas.stream()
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

    private Optional<Tenant> parent(Tenant tenant) {
        return Optional.ofNullable(tenants.get(tenant.getParent()));
    }

    private Optional<String> ancestry(Tenant changed) {
        if (!changed.getParent().isEmpty() && parent(changed).isEmpty()) {
            return Optional.of(Names.message("parent", changed.getParent(), "a tenant that was created"));
        }
        return path(changed).skip(1).anyMatch(above -> above.getName().equals(changed.getName()))
                ? Optional.of(Names.message(
                        "parent",
                        changed.getParent(),
                        "neither " + changed.getName() + " nor one of its descendants; that is a cycle"))
                : Optional.empty();
    }

    /** The tenant and its ancestors. It ends in a cycle too. */
    private Stream<Tenant> path(Tenant tenant) {
        return Stream.iterate(Optional.of(tenant), Optional::isPresent, at -> at.flatMap(this::parent))
                .limit(tenants.size() + 1L)
                .map(Optional::orElseThrow);
    }

    /** Blames the changed tenant that is nearest to one that is too deep. */
    private Optional<Violation> tooDeep(List<Tenant> changed) {
        return tenants.values().stream()
                .filter(tenant -> path(tenant).count() > SchedulingLimits.TENANT_DEPTH_MAX)
                .findFirst()
                .map(deep -> path(deep).filter(changed::contains).findFirst().orElse(changed.get(0)))
                .map(tenant -> new Violation(
                        tenant.getName(),
                        Names.message(
                                "parent",
                                tenant.getParent(),
                                "a tree of at most " + SchedulingLimits.TENANT_DEPTH_MAX + " levels")));
    }

    private Optional<String> guaranteeAboveMax(Tenant changed) {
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
