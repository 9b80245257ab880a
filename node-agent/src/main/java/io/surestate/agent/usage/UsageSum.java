package io.surestate.agent.usage;

import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.TaskUsage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Adds up the samples of one task. Not thread-safe. */
final class UsageSum {
    private static final double MILLI = 1_000;

    private final TaskUsage.Builder total;
    private double byteMillis;
    private double useMillis;
    private double joules;
    private double cpuJoules;
    private final LiveUsage.Builder live = LiveUsage.newBuilder();
    private boolean idle;

    /** Goes on from these totals. */
    UsageSum(TaskUsage before) {
        total = before.toBuilder();
        byteMillis = (double) before.getMemoryMeanBytes() * before.getMeasuredMillis();
        useMillis = (double) before.getDeviceUseMilli() * before.getDeviceMeasuredMillis();
        joules = (double) before.getEnergyJoules();
        cpuJoules = (double) before.getCpuEnergyJoules();
    }

    /** @param millis that the sample stands for; more than 0 */
    void addProcesses(long millis, long cpuMillis, long memoryBytes) {
        long cpuBefore = total.getMeasuredMillis() == 0 ? cpuMillis : total.getCpuMillis();
        live.setMemoryBytes(memoryBytes)
                .setCpuMillicores(Math.round(Math.max(0, cpuMillis - cpuBefore) * MILLI / millis));
        byteMillis += (double) memoryBytes * millis;
        total.setMeasuredMillis(total.getMeasuredMillis() + millis)
                .setCpuMillis(Math.max(total.getCpuMillis(), cpuMillis))
                .setMemoryPeakBytes(Math.max(total.getMemoryPeakBytes(), memoryBytes))
                .setMemoryMeanBytes(Math.round(byteMillis / total.getMeasuredMillis()));
    }

    void addStorage(long bytes) {
        total.setStoragePeakBytes(Math.max(total.getStoragePeakBytes(), bytes));
    }

    void addCpuEnergy(double more) {
        cpuJoules += more;
        total.setCpuEnergyJoules(Math.round(cpuJoules));
    }

    /** Counts only a time in which the use of every held device is known: unknown is not idle. */
    void addDevices(long millis, List<DeviceShare> held, List<DeviceTelemetry> readings) {
        Map<Integer, DeviceTelemetry> known = new HashMap<>();
        readings.stream()
                .filter(one -> !one.getUseUnknown() && one.getUseMilli() >= 0 && one.getUseMilli() <= MILLI)
                .forEach(one -> known.put(one.getOrdinal(), one));
        if (held.isEmpty() || !held.stream().allMatch(share -> known.containsKey(share.getOrdinal()))) {
            live.clearDeviceUseMilli();
            interruptIdle();
            return;
        }
        long use = 0;
        int busiest = 0;
        for (DeviceShare share : held) {
            DeviceTelemetry device = Objects.requireNonNull(known.get(share.getOrdinal()));
            use += device.getUseMilli();
            busiest = Math.max(busiest, device.getUseMilli());
            useMillis += (double) device.getUseMilli() * millis / held.size();
            joules += Math.max(0, device.getPowerWatts()) * (millis / MILLI) * (share.getMilli() / MILLI);
            total.setDeviceMemoryPeakBytes(Math.max(total.getDeviceMemoryPeakBytes(), device.getMemoryUsedBytes()));
        }
        boolean wasIdle = idle;
        idle = busiest < AgentLimits.IDLE_BELOW_MILLI;
        live.setDeviceUseMilli((int) (use / held.size()))
                .setIdleMillis(wasIdle && idle ? live.getIdleMillis() + millis : 0);
        total.setDeviceMeasuredMillis(total.getDeviceMeasuredMillis() + millis)
                .setDeviceUseMilli((int) Math.round(useMillis / total.getDeviceMeasuredMillis()))
                .setEnergyJoules(Math.round(joules));
    }

    TaskUsage total() {
        return total.build();
    }

    /** After a time in which the devices may have worked. */
    void interruptIdle() {
        idle = false;
        live.clearIdleMillis();
    }

    LiveUsage live(String allocationId) {
        return live.setAllocationId(allocationId).setTotal(total).build();
    }
}
