package io.surestate.scheduler.cluster.usage;

import io.surestate.api.Quotas;
import io.surestate.api.v1.AcceleratorModel;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.NodeSpec;
import io.surestate.scheduler.tenant.DecayedUsage;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Converts the usage of models to that of their kinds. A device counts by its compute units, relative to the mean of the cluster's
 * devices of its kind, so the whole cluster counts as much as without units. A device without units counts as 1. Not thread-safe.
 */
final class DeviceWorth {
    /** Holds the cluster's devices by the resource of their model. */
    private final Map<String, Installed> installed = new TreeMap<>();

    private record Installed(String kind, int count) {}

    /** Adds the devices of a node, or with the sign -1 removes them. */
    void count(NodeSpec node, int sign) {
        for (Device device : node.getDevicesList()) {
            installed.merge(
                    DecayedUsage.model(DecayedUsage.summedAs(device)),
                    new Installed(Quotas.name(device.getKind()), sign),
                    (one, more) ->
                            one.count() + sign == 0 ? null : new Installed(one.kind(), one.count() + more.count()));
        }
    }

    /** Returns the conversion under this table. A model that the cluster no longer has counts as a GPU. */
    UnaryOperator<Map<String, Double>> byKind(List<AcceleratorModel> table) {
        Map<String, Double> worth = new TreeMap<>();
        Quotas.DEVICE_KINDS.forEach(kind -> worth.putAll(worth(table, kind)));
        return usage -> {
            Map<String, Double> converted = new LinkedHashMap<>();
            usage.forEach((resource, amount) ->
                    converted.merge(kindOf(resource), amount * worth.getOrDefault(resource, 1.0), Double::sum));
            return converted;
        };
    }

    private String kindOf(String resource) {
        return DecayedUsage.isModel(resource) ? of(resource).kind() : resource;
    }

    private Installed of(String model) {
        return installed.getOrDefault(model, new Installed(Quotas.name(DeviceKind.DEVICE_KIND_GPU), 0));
    }

    /** Compares the models of a kind in the precision that most of them have. Of several, it takes the first by name. */
    private Map<String, Double> worth(List<AcceleratorModel> table, String kind) {
        Map<String, Map<String, Double>> byPrecision = new TreeMap<>();
        for (AcceleratorModel row : table) {
            String model = DecayedUsage.model(row.getModel());
            if (of(model).count() > 0 && of(model).kind().equals(kind)) {
                row.getUnitsList()
                        .forEach(units -> byPrecision
                                .computeIfAbsent(units.getPrecision(), _ -> new TreeMap<>())
                                .put(model, (double) units.getUnits()));
            }
        }
        Map<String, Double> units = byPrecision.values().stream()
                .max(Comparator.comparingInt(Map::size))
                .orElseGet(TreeMap::new);
        double devices =
                units.keySet().stream().mapToInt(model -> of(model).count()).sum();
        double total = units.entrySet().stream()
                .mapToDouble(model -> model.getValue() * of(model.getKey()).count())
                .sum();
        units.replaceAll((_, each) -> each * devices / total);
        return units;
    }
}
