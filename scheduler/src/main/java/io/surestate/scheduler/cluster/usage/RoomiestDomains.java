package io.surestate.scheduler.cluster.usage;

import io.surestate.api.Supernodes;
import io.surestate.api.v1.DeviceShare;
import io.surestate.scheduler.NodeScope;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Finds the NVLink domains that the first job of a named IMEX channel tries first. The tightest fit would leave no room for the next. Pure. */
public final class RoomiestDomains {
    private static final int TRIED_MAX = 4;

    private RoomiestDomains() {}

    /** Returns the parts of the scope in the domains whose eligible nodes have the most idle devices. */
    public static List<NodeScope> of(ClusterState state, Predicate<String> eligible, NodeScope scope) {
        Map<String, Long> idle = new TreeMap<>();
        Map<String, Set<String>> nodes = new TreeMap<>();
        for (NodeEntry entry : state.nodes()) {
            String domain = Supernodes.nvlinkDomain(entry.node().getSpec());
            if (!domain.isEmpty()
                    && entry.schedulable()
                    && entry.deviceConditions().isEmpty()
                    && eligible.test(entry.node().getName())) {
                idle.merge(domain, idleDevices(entry), Long::sum);
            }
            nodes.computeIfAbsent(domain, first -> new TreeSet<>())
                    .add(entry.node().getName());
        }
        return idle.entrySet().stream()
                .filter(domain -> domain.getValue() > 0)
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(TRIED_MAX)
                .map(domain -> scope.within(nodes.getOrDefault(domain.getKey(), Set.of())))
                .toList();
    }

    private static long idleDevices(NodeEntry entry) {
        return entry.node().getSpec().getDevicesCount()
                - entry.allocations().stream()
                        .flatMap(allocation -> allocation.getClaim().getDevicesList().stream())
                        .map(DeviceShare::getOrdinal)
                        .distinct()
                        .count();
    }
}
