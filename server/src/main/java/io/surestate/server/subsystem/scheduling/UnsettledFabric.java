package io.surestate.server.subsystem.scheduling;

import io.surestate.api.DeviceCondition;
import io.surestate.api.Supernodes;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Topology;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;

/** Finds out whether the NVLink fabric may yet give a job the domains and links that the nodes lack today. It is pure. */
final class UnsettledFabric {
    private UnsettledFabric() {}

    /**
     * Returns whether a node has yet to complete its first registration with a fabric, so that its domain and links are unknown. A node
     * whose driver does not work counts only in a cluster that has NVLink domains.
     */
    static boolean hasNewTrays(ClusterState state) {
        List<DeviceCondition> conditions = state.nodesWithConditions().stream()
                .filter(entry -> entry.registered() && !isInDomain(entry))
                .flatMap(entry -> DeviceCondition.of(entry.node().getStatus()).stream())
                .toList();
        return conditions.contains(DeviceCondition.NVLINK_FABRIC)
                || (conditions.contains(DeviceCondition.NVIDIA_DRIVER)
                        && state.nodes().stream().anyMatch(UnsettledFabric::isInDomain));
    }

    private static boolean isInDomain(NodeEntry entry) {
        return !Supernodes.nvlinkDomain(entry.node().getSpec()).isEmpty();
    }

    /** Returns the job without what it asks of NVLink domains. */
    static JobSpec withoutDomains(JobSpec spec) {
        JobSpec.Builder relaxed = spec.toBuilder();
        relax(relaxed.getTopologyBuilder());
        relaxed.getGroupsBuilderList().forEach(group -> relax(group.getTopologyBuilder()));
        return relaxed.build();
    }

    /** Returns the job without what it asks of the links between its devices. */
    static JobSpec withoutLinks(JobSpec spec) {
        JobSpec.Builder relaxed = spec.toBuilder();
        relaxed.getGroupsBuilderList()
                .forEach(group -> group.getResourcesBuilder().clearDeviceLinkBitsPerSecond());
        return relaxed.build();
    }

    private static void relax(Topology.Builder topology) {
        if (topology.getPack().equals(Supernodes.NVLINK)) {
            topology.clearPack().clearRequired();
        }
        if (topology.getWithin().equals(Supernodes.NVLINK)) {
            topology.clearWithin();
        }
        if (topology.getSliceLevel().equals(Supernodes.NVLINK)) {
            topology.clearSliceLevel().clearSliceTasks();
        }
        if (topology.getSpread().equals(Supernodes.NVLINK)) {
            topology.clearSpread().clearMaxPerDomain();
        }
    }
}
