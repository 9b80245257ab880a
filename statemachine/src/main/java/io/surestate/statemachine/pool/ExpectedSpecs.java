package io.surestate.statemachine.pool;

import io.surestate.api.PowerDraw;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeTemplate;
import java.util.stream.IntStream;

/** Completes the spec of a node with what it is expected to have. It takes nothing away. Pure. */
final class ExpectedSpecs {
    private ExpectedSpecs() {}

    /** With all that the template states. */
    static NodeSpec of(NodeSpec node, NodeTemplate template) {
        if (covers(node, template)) {
            return node;
        }
        NodeSpec.Builder declared = NodeTemplates.spec(template).toBuilder()
                .addAllDomains(template.getDomainsList())
                .setPower(template.getPower())
                .setAttachesPools(template.getAttachesPools());
        declared.getDevicesBuilderList()
                .forEach(
                        device -> device.setMaxWatts(template.getGpuMaxWatts()).setMinWatts(template.getGpuMinWatts()));
        NodeSpec.Builder spec = withDetailsOf(atLeast(node, declared.build()), declared.build()).toBuilder();
        spec.getDevicesBuilderList().stream()
                .filter(device -> device.getKind() == DeviceKind.DEVICE_KIND_GPU && device.getParentPlusOne() == 0)
                .forEach(device ->
                        device.setMemoryBytes(Math.max(device.getMemoryBytes(), template.getGpuMemoryBytes())));
        template.getLabelsList().stream()
                .filter(label -> node.getLabelsList().stream()
                        .noneMatch(own -> own.getKey().equals(label.getKey())))
                .forEach(spec::addLabels);
        return spec.build();
    }

    /** The usual case, for which nothing has to be built. */
    private static boolean covers(NodeSpec node, NodeTemplate template) {
        NodeSize size = NodeSize.of(node);
        return size.devices() >= template.getGpus()
                && size.cores() >= template.getCores()
                && size.memoryBytes() >= template.getMemoryBytes()
                && size.deviceMemoryBytes() >= template.getGpuMemoryBytes()
                && node.getLabelsList().containsAll(template.getLabelsList())
                && (node.getDomainsCount() > 0 || template.getDomainsCount() == 0)
                && (PowerDraw.isRated(node) || !template.hasPower())
                && (node.getAttachesPools() || !template.getAttachesPools())
                && (template.getGpuMaxWatts() == 0
                        || node.getDevicesCount() == 0
                        || node.getDevices(0).getMaxWatts() > 0);
    }

    /** With at least the devices, cores and memory of another. */
    static NodeSpec atLeast(NodeSpec node, NodeSpec other) {
        NodeSize has = NodeSize.of(node);
        NodeSize should = NodeSize.of(other);
        NodeSpec.Builder spec = node.toBuilder();
        if (has.devices() < should.devices()) {
            addDevices(spec, other, should.devices() - has.devices());
        }
        if (has.cores() < should.cores()) {
            spec.clearNuma().addAllNuma(other.getNumaList());
        }
        if (has.memoryBytes() < should.memoryBytes()) {
            spec.setMemoryBytes(should.memoryBytes());
        }
        return spec.build();
    }

    /** A template's devices are less exact than those that the node still has. */
    private static void addDevices(NodeSpec.Builder spec, NodeSpec other, int missing) {
        if (spec.getDevicesCount() == 0 || other.getLinksCount() > 0) {
            spec.clearDevices()
                    .addAllDevices(other.getDevicesList())
                    .clearLinks()
                    .addAllLinks(other.getLinksList());
            return;
        }
        Device like = spec.getDevices(0);
        int last = spec.getDevices(spec.getDevicesCount() - 1).getOrdinal();
        IntStream.rangeClosed(1, missing)
                .forEach(number -> spec.addDevices(like.toBuilder()
                        .setOrdinal(last + number)
                        .clearParentPlusOne()
                        .clearPartition()
                        .clearHardwareId()
                        .clearPciAddress()));
    }

    /** With the domains, power ratings and attach hooks of another, where it has none. Apply uses this, so a change needs a feature level. */
    static NodeSpec withDetailsOf(NodeSpec node, NodeSpec other) {
        NodeSpec.Builder spec = node.toBuilder().setAttachesPools(node.getAttachesPools() || other.getAttachesPools());
        if (node.getDomainsCount() == 0) {
            spec.addAllDomains(other.getDomainsList());
        }
        if (!PowerDraw.isRated(node) && PowerDraw.isRated(other)) {
            spec.setPower(other.getPower());
        }
        if (other.getDevicesCount() > 0) {
            Device rated = other.getDevices(0);
            spec.getDevicesBuilderList().stream()
                    .filter(device -> device.getMaxWatts() == 0 && device.getKind() == rated.getKind())
                    .forEach(device -> device.setMaxWatts(rated.getMaxWatts()).setMinWatts(rated.getMinWatts()));
        }
        return spec.build();
    }
}
