package io.surestate.testkit.example;

import io.surestate.api.v1.Claim;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.Resources;
import io.surestate.client.ClusterPicture;
import io.surestate.client.FreeResources;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Picks cores, memory and devices on one node while a plan is made, first fit. Not thread-safe. */
final class FreeNode {
    private static final int WHOLE = 1_000;

    private FreeResources free;

    private FreeNode(FreeResources free) {
        this.free = free;
    }

    /** Every node that accepts placements: none that is cordoned or draining. */
    static List<FreeNode> all(ClusterPicture now) {
        return now.nodes().stream()
                .flatMap(node -> now.free(node.getName()).stream())
                .filter(FreeResources::schedulable)
                .map(FreeNode::new)
                .toList();
    }

    /** Takes what one task asks for; empty = it does not fit. */
    Optional<Placement.Builder> take(Resources requested) {
        Claim.Builder claim = Claim.newBuilder().setMemoryBytes(requested.getMemoryBytes());
        if (requested.getMemoryBytes() > free.memoryBytes()
                || !addCores(claim, requested)
                || !addDevices(claim, requested)) {
            return Optional.empty();
        }
        free = free.minus(claim.build());
        return Optional.of(Placement.newBuilder()
                .setNode(free.node().getName())
                .setNodeEpoch(free.node().getStatus().getEpoch())
                .setClaim(claim));
    }

    private boolean addCores(Claim.Builder claim, Resources requested) {
        List<Integer> unused = new ArrayList<>();
        free.node().getSpec().getNumaList().forEach(numa -> unused.addAll(numa.getCoreIdsList()));
        for (long left = requested.getCpuMillicores(); left > 0; left -= WHOLE) {
            int milli = (int) Math.min(left, WHOLE);
            Optional<Integer> core =
                    unused.stream().filter(id -> free.coreMilli(id) >= milli).findFirst();
            if (core.isEmpty()) {
                return false;
            }
            unused.remove(core.get());
            claim.addCoresBuilder().setCoreId(core.get()).setMilli(milli);
        }
        return true;
    }

    private boolean addDevices(Claim.Builder claim, Resources requested) {
        List<Device> unused = new ArrayList<>(free.node().getSpec().getDevicesList());
        for (DeviceRequest request : requested.getDevicesList()) {
            int milli = request.getShareMilli() == 0 ? WHOLE : request.getShareMilli();
            List<Device> chosen = unused.stream()
                    .filter(device -> matches(device, request) && free.deviceMilli(device.getOrdinal()) >= milli)
                    .limit(request.getCount())
                    .toList();
            if (chosen.size() < request.getCount()) {
                return false;
            }
            unused.removeAll(chosen);
            chosen.forEach(device ->
                    claim.addDevicesBuilder().setOrdinal(device.getOrdinal()).setMilli(milli));
        }
        return true;
    }

    private static boolean matches(Device device, DeviceRequest request) {
        return device.getKind() == request.getKind()
                && device.getPartition().equals(request.getPartition())
                && (request.getModel().isEmpty() || request.getModel().equals(device.getModel()));
    }
}
