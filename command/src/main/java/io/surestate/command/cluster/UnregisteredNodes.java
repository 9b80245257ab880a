package io.surestate.command.cluster;

import io.surestate.api.DeviceCondition;
import io.surestate.api.Supernodes;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Node;
import java.util.Collections;
import java.util.List;

/**
 * Finds the nodes that may belong to an NVLink domain without saying so. A node learns its domain when its GPUs register with the
 * fabric, so one whose NVLink has never worked is in none. Pure.
 */
public final class UnregisteredNodes {
    private UnregisteredNodes() {}

    /** Returns the faulty nodes that have a member's GPU model and its other domains, and no NVLink domain. */
    public static List<Node> beside(List<Node> members, List<Node> cluster) {
        List<Node> registered =
                members.stream().filter(UnregisteredNodes::isRegistered).toList();
        return cluster.stream()
                .filter(node -> !isRegistered(node) && isFaulty(node) && !members.contains(node))
                .filter(node -> registered.stream().anyMatch(member -> isAlike(member, node)))
                .toList();
    }

    private static boolean isRegistered(Node node) {
        return !Supernodes.nvlinkDomain(node.getSpec()).isEmpty();
    }

    private static boolean isFaulty(Node node) {
        List<DeviceCondition> conditions = DeviceCondition.of(node.getStatus());
        return conditions.contains(DeviceCondition.NVLINK_FABRIC)
                || conditions.contains(DeviceCondition.NVIDIA_DRIVER)
                || node.getStatus().getQuarantinedCount() > 0;
    }

    private static boolean isAlike(Node member, Node node) {
        List<Domain> others = member.getSpec().getDomainsList().stream()
                .filter(domain -> !domain.getLevel().equals(Supernodes.NVLINK))
                .toList();
        return others.equals(node.getSpec().getDomainsList()) && !Collections.disjoint(models(member), models(node));
    }

    private static List<String> models(Node node) {
        return node.getSpec().getDevicesList().stream().map(Device::getModel).toList();
    }
}
