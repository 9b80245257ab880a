package io.surestate.scheduler.autoscale;

import io.surestate.api.Quotas;
import io.surestate.api.quota.Quantities;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.NodeSpec;
import io.surestate.statemachine.state.ClusterState;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Turns the cluster's expected demand into sizes of the pools that opted in. Pure. */
final class ForecastSizes {
    private ForecastSizes() {}

    /**
     * Returns the size of each pool by its name. A pool covers the demand that other nodes and cheaper pools leave,
     * counted in devices, or in cores if it has none.
     *
     * @param pools the pools, cheapest first
     */
    static Map<String, Integer> of(ClusterState state, List<PoolView> pools, ExpectedDemand demand) {
        Map<String, Integer> sizes = new LinkedHashMap<>();
        List<PoolView> opted = pools.stream()
                .filter(pool -> pool.pool().getForecast() && pool.hardware().isPresent())
                .toList();
        if (opted.isEmpty()) {
            return sizes;
        }
        Set<String> names = opted.stream().map(PoolView::name).collect(Collectors.toCollection(TreeSet::new));
        QuotaMeter meter = new QuotaMeter(state.meta().getAcceleratorsList());
        Quantities covered = state.nodes().stream()
                .filter(entry -> entry.schedulable()
                        && !names.contains(entry.node().getSpec().getPool()))
                .map(entry -> meter.capacity(entry.node().getSpec()))
                .reduce(Quantities.ZERO, Quantities::plus);
        for (PoolView pool : opted) {
            NodeSpec node = pool.hardware().orElseThrow();
            Quantities each = meter.capacity(node);
            String resource = node.getDevicesCount() == 0
                    ? Quotas.CPU
                    : Quotas.name(node.getDevices(0).getKind());
            long ahead = pool.bootMillis() == 0 ? pool.pool().getBootTimeoutMillis() : pool.bootMillis();
            long missing = demand.of(resource, Duration.ofMillis(ahead)) - covered.clamped(resource);
            long perNode = Math.max(1, each.clamped(resource));
            int size = (int) Math.min(pool.pool().getMaximum(), Math.max(0, (missing + perNode - 1) / perNode));
            sizes.put(pool.name(), size);
            covered = covered.plus(each.times(size));
        }
        return sizes;
    }
}
