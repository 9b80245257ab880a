package io.surestate.server.api;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeSpec;

/** Shortens nodes and allocations for a read with {@code brief}. It is pure. */
public final class BriefObjects {
    private BriefObjects() {}

    public static Node of(Node node) {
        NodeSpec whole = node.getSpec();
        NodeSpec.Builder spec = NodeSpec.newBuilder()
                .addAllDomains(whole.getDomainsList())
                .addAllNuma(whole.getNumaList())
                .setMemoryBytes(whole.getMemoryBytes());
        for (Device device : whole.getDevicesList()) {
            spec.addDevicesBuilder()
                    .setOrdinal(device.getOrdinal())
                    .setKind(device.getKind())
                    .setModel(device.getModel())
                    .setNumaNode(device.getNumaNode())
                    .setHealth(device.getHealth())
                    .setParentPlusOne(device.getParentPlusOne());
        }
        return node.toBuilder().setSpec(spec).build();
    }

    public static Allocation of(Allocation allocation) {
        Claim whole = allocation.getClaim();
        Claim.Builder claim =
                Claim.newBuilder().setMemoryBytes(whole.getMemoryBytes()).addAllDevices(whole.getDevicesList());
        if (whole.getCoresCount() > 0) {
            claim.addCoresBuilder()
                    .setCoreId(whole.getCores(0).getCoreId())
                    .setMilli(whole.getCoresList().stream()
                            .mapToInt(CoreShare::getMilli)
                            .sum());
        }
        return allocation.toBuilder().setClaim(claim).build();
    }
}
