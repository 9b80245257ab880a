package io.surestate.scheduler.maintenance;

import io.surestate.api.DeviceCondition;
import io.surestate.api.HookFailures;
import io.surestate.api.Names;
import io.surestate.api.Words;
import io.surestate.api.v1.HookFailure;
import io.surestate.api.v1.NodeBaseline;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.Quarantine;
import io.surestate.statemachine.state.NodeEntry;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Compares a node after its repair with what it was before. Pure. */
final class NodeFaults {
    private NodeFaults() {}

    static NodeBaseline baseline(NodeEntry node) {
        return NodeBaseline.newBuilder()
                .setNode(node.node().getName())
                .setDevices(node.node().getSpec().getDevicesCount())
                .addAllFaults(of(node).keySet())
                .build();
    }

    /** Says what is worse than before. */
    static Optional<String> regression(NodeEntry node, NodeBaseline before) {
        int devices = node.node().getSpec().getDevicesCount();
        if (Occupancy.isDown(node)) {
            return Optional.of("it is down");
        }
        if (devices < before.getDevices()) {
            return Optional.of("it has " + devices + " of its " + Words.counted(before.getDevices(), "device"));
        }
        if (node.node().getStatus().getHealth().getRepairsMax() == 0) {
            return Optional.of("it has lost its repair hook");
        }
        return of(node).entrySet().stream()
                .filter(fault -> !before.getFaultsList().contains(fault.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /** Maps the name of each fault to its description. */
    private static Map<String, String> of(NodeEntry node) {
        NodeStatus status = node.node().getStatus();
        Map<String, String> faults = new LinkedHashMap<>();
        for (HookFailure failure : status.getHealth().getFailuresList()) {
            faults.put(failure.getHook() + "/" + failure.getName(), HookFailures.describe(failure));
        }
        for (NodeCondition condition : status.getConditionsList()) {
            if (limitsJobs(condition.getName())) {
                faults.put(condition.getName(), "condition " + condition.getName() + ": " + condition.getReason());
            }
        }
        for (Quarantine quarantine : status.getQuarantinedList()) {
            String device = "device " + quarantine.getOrdinal();
            faults.put(device, device + " is quarantined: " + quarantine.getReason());
        }
        if (status.hasAttestation() && !node.attested()) {
            faults.put("attestation", "it is not attested");
        }
        return faults;
    }

    private static boolean limitsJobs(String condition) {
        return DeviceCondition.named(condition).isPresent()
                || condition.equals(Names.DISK_CONDITION)
                || condition.equals(Names.CGROUPS_CONDITION)
                || condition.startsWith(Names.INACTIVE_LINKS_PREFIX);
    }
}
