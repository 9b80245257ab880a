package io.surestate.cli.nodetest;

import io.surestate.api.v1.Device;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Compares the devices that a node has with the expected ones, or else with those of its peers. A difference from peers may be
 * intended, so it is only a warning. Pure.
 *
 * @param tested names the nodes of this test
 */
record DeviceInventory(List<ExpectedDevices> expected, List<Node> cluster, Set<String> tested) {
    private static final String CHECK = "inventory";

    /** Holds the result for one node. It has no comparison if there was nothing to compare with. */
    record Finding(Baseline baseline, List<Comparison> comparisons) {
        List<String> failures() {
            return comparisons.stream()
                    .filter(one -> !one.passed())
                    .flatMap(one -> one.remedies().stream())
                    .toList();
        }
    }

    Finding check(Node node) {
        if (!isRegistered(node)) {
            return new Finding(Baseline.NOTHING, List.of());
        }
        List<Device> own = whole(node);
        String has = DeviceChecks.describe(own);
        if (!expected.isEmpty()) {
            List<String> unmet = expected.stream()
                    .filter(one -> !one.isMetBy(own))
                    .map(one -> "The node has " + has + ", but " + one.text() + " is expected.")
                    .toList();
            return new Finding(Baseline.EXPECTED, List.of(new Comparison(CHECK, has, "", unmet)));
        }
        return peers(node).stream()
                .max(Comparator.comparingInt(peer -> whole(peer).size()))
                .map(most -> whole(most).size() > own.size()
                        ? Comparison.warning(
                                CHECK,
                                has,
                                "",
                                "The node has " + has + ", but " + most.getName() + " has "
                                        + DeviceChecks.describe(whole(most))
                                        + ". With --expect-devices, a missing device fails the test.")
                        : new Comparison(CHECK, has, "", List.of()))
                .map(line -> new Finding(Baseline.PEERS, List.of(line)))
                .orElse(new Finding(Baseline.NOTHING, List.of()));
    }

    /** Peers share a model, and those of the test or the domain are preferred. A node without devices may have lost any model. */
    private List<Node> peers(Node node) {
        Set<String> models = whole(node).stream().map(Device::getModel).collect(Collectors.toSet());
        List<Node> alike = cluster.stream()
                .filter(other -> isRegistered(other) && !other.getName().equals(node.getName()))
                .filter(other -> models.isEmpty()
                        || other.getSpec().getDevicesList().stream()
                                .anyMatch(device -> models.contains(device.getModel())))
                .toList();
        List<Node> near = alike.stream()
                .filter(other -> tested.contains(other.getName()) || shareDomain(node, other))
                .toList();
        return near.isEmpty() && !models.isEmpty() ? alike : near;
    }

    private static boolean shareDomain(Node one, Node other) {
        return one.getSpec().getDomainsCount() > 0
                && one.getSpec().getDomainsList().equals(other.getSpec().getDomainsList());
    }

    private static boolean isRegistered(Node node) {
        return node.getStatus().getState() != NodeState.NODE_STATE_PLANNED;
    }

    /** Returns the node's devices without their partitions. */
    static List<Device> whole(Node node) {
        return node.getSpec().getDevicesList().stream()
                .filter(device -> device.getParentPlusOne() == 0)
                .toList();
    }
}
