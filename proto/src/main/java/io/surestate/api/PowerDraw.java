package io.surestate.api;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.NodePower;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NumaNode;
import io.surestate.api.v1.PowerRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The most that one allocation can draw under a cap. The ledger charges by these rules and agents enforce by them, so
 * they are frozen with their feature level. Immutable.
 *
 * <p>The cap applies to each whole device that can be capped. An allocation without devices has its cores capped: the
 * processors' limit is their minimum plus the {@link #cpuWatts} of all allocations.
 */
public final class PowerDraw {
    private static final int WHOLE_MILLI = 1_000;

    private final List<Device> cappable = new ArrayList<>();
    private final boolean hasDevices;
    private final long uncappedDeviceWatts;
    private final long cpuShareWatts;

    public PowerDraw(NodeSpec node, Claim claim) {
        long uncapped = 0;
        for (DeviceShare share : claim.getDevicesList()) {
            for (Device device : node.getDevicesList()) {
                if (device.getOrdinal() != share.getOrdinal() || device.getParentPlusOne() != 0) {
                    continue;
                }
                if (share.getMilli() == WHOLE_MILLI
                        && device.getMinWatts() > 0
                        && device.getMinWatts() < device.getMaxWatts()) {
                    cappable.add(device);
                } else {
                    // A task with a share can keep the whole device busy.
                    uncapped += device.getMaxWatts();
                }
            }
        }
        long cores =
                node.getNumaList().stream().mapToLong(NumaNode::getCoreIdsCount).sum();
        long milli =
                claim.getCoresList().stream().mapToLong(CoreShare::getMilli).sum();
        long range = node.getPower().getCpuMaxWatts() - cpuFloor(node.getPower());
        this.hasDevices = claim.getDevicesCount() > 0;
        this.uncappedDeviceWatts = uncapped;
        this.cpuShareWatts = cores == 0 ? 0 : (range * milli + cores * WHOLE_MILLI - 1) / (cores * WHOLE_MILLI);
    }

    /** Whether budgets can charge the node by what runs on it. */
    public static boolean isRated(NodeSpec node) {
        return node.getPower().getBaseWatts() > 0;
    }

    /** What a rated node is charged at all times: its base load, the processors' minimum, and partitioned devices. */
    public static long idleWatts(NodeSpec node) {
        long partitioned = node.getDevicesList().stream()
                .filter(device -> node.getDevicesList().stream()
                        .anyMatch(part -> part.getParentPlusOne() == device.getOrdinal() + 1))
                .mapToLong(Device::getMaxWatts)
                .sum();
        return node.getPower().getBaseWatts() + cpuFloor(node.getPower()) + partitioned;
    }

    private static long cpuFloor(NodePower power) {
        return power.getCpuMinWatts() == 0
                ? power.getCpuMaxWatts()
                : Math.min(power.getCpuMinWatts(), power.getCpuMaxWatts());
    }

    /** The cap that limits nothing; 0 = nothing of the allocation can be capped. */
    public long highestCap() {
        return hasDevices
                ? cappable.stream().mapToLong(Device::getMaxWatts).max().orElse(0)
                : cpuShareWatts;
    }

    /** The cap of a job that no budget lowers. */
    public long cap(PowerRequest request) {
        return request.getMaxWatts() == 0 ? highestCap() : enforceable(request.getMaxWatts());
    }

    /** The lowest cap that the job allows. */
    public long floor(PowerRequest request) {
        return request.getMinWatts() == 0 ? cap(request) : Math.min(cap(request), enforceable(request.getMinWatts()));
    }

    private long enforceable(long watts) {
        long lowest = cappable.stream().mapToLong(Device::getMinWatts).min().orElse(1);
        return Math.min(highestCap(), Math.max(lowest, watts));
    }

    /** The limit of each device that can be capped, by ordinal. */
    public SortedMap<Integer, Long> deviceWatts(long cap) {
        SortedMap<Integer, Long> limits = new TreeMap<>();
        cappable.forEach(device -> limits.put(device.getOrdinal(), limit(device, cap)));
        return limits;
    }

    private static long limit(Device device, long cap) {
        return Math.max(device.getMinWatts(), Math.min(device.getMaxWatts(), cap));
    }

    /** What the allocation adds to the processors' minimum. */
    public long cpuWatts(long cap) {
        return hasDevices ? cpuShareWatts : Math.min(cpuShareWatts, cap);
    }

    /** All that the allocation can draw. */
    public long watts(long cap) {
        long watts = uncappedDeviceWatts + cpuWatts(cap);
        for (Device device : cappable) {
            watts += limit(device, cap);
        }
        return watts;
    }

    /** What budgets are charged for an allocation on this node. */
    public static long charged(NodeSpec node, Allocation allocation) {
        return new PowerDraw(node, allocation.getClaim())
                .watts(allocation.hasPowerCap() ? allocation.getPowerCap().getChargedWatts() : Long.MAX_VALUE);
    }
}
