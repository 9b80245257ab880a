package io.surestate.agent.power;

import io.surestate.api.limits.BudgetLimits;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.NodeSpec;
import java.util.Map;

/**
 * What the operator says of the node's power; 0 = nothing.
 *
 * @param deviceWatts of a GPU or NPU whose limit cannot be read
 */
public record NodeRating(long baseWatts, long deviceWatts, long cpuMinWatts) {
    /** The node with these figures and the limits of its hardware. With an accelerator of unknown draw it stays unrated. */
    NodeSpec applyTo(NodeSpec node, Map<String, Limit> originals) {
        NodeSpec.Builder rated = node.toBuilder();
        boolean known = true;
        for (Device.Builder device : rated.getDevicesBuilderList()) {
            Limit limit = originals.get(Limit.GPU + device.getHardwareId());
            boolean accelerator =
                    device.getKind() == DeviceKind.DEVICE_KIND_GPU || device.getKind() == DeviceKind.DEVICE_KIND_NPU;
            if (limit != null) {
                device.setMinWatts(limit.lowest()).setMaxWatts(limit.value());
            } else if (accelerator && device.getParentPlusOne() == 0) {
                device.setMinWatts(0).setMaxWatts(device.getMaxWatts() > 0 ? device.getMaxWatts() : deviceWatts);
                known &= device.getMaxWatts() > 0;
            }
        }
        long cpuMax = WantedLimits.packages(originals).values().stream()
                .mapToLong(Limit::value)
                .sum();
        rated.getPowerBuilder()
                .setBaseWatts(known ? baseWatts : 0)
                .setCpuMaxWatts(Math.min(cpuMax, BudgetLimits.PART_WATTS_MAX))
                .setCpuMinWatts(Math.min(cpuMinWatts, cpuMax));
        return rated.build();
    }
}
