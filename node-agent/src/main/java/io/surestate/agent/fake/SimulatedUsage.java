package io.surestate.agent.fake;

import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskUsage;

/** What a simulated task uses: all of its CPU, half of its memory, and its devices at a constant rate. Pure. */
final class SimulatedUsage {
    private static final long MILLI = 1_000;
    private static final int MILLI_PER_PERCENT = 10;
    private static final long IDLE_WATTS = 100;
    private static final long WATTS_PER_PERCENT = 6;
    private static final long DEVICE_MEMORY_BYTES = 40L << 30;

    private SimulatedUsage() {}

    static LiveUsage after(long millis, DesiredTask task, int deviceUsePercent) {
        Resources resources = task.getGroup().getResources();
        long memory = resources.getMemoryBytes() / 2;
        LiveUsage.Builder live = LiveUsage.newBuilder()
                .setAllocationId(task.getAllocation().getId())
                .setCpuMillicores(resources.getCpuMillicores())
                .setMemoryBytes(memory);
        TaskUsage.Builder total = TaskUsage.newBuilder()
                .setMeasuredMillis(millis)
                .setCpuMillis(millis * resources.getCpuMillicores() / MILLI)
                .setMemoryPeakBytes(memory)
                .setMemoryMeanBytes(memory);
        long devicesMilli = 0;
        for (DeviceShare share : task.getAllocation().getClaim().getDevicesList()) {
            devicesMilli += share.getMilli();
        }
        if (devicesMilli > 0) {
            int use = deviceUsePercent * MILLI_PER_PERCENT;
            long watts = (IDLE_WATTS + WATTS_PER_PERCENT * deviceUsePercent) * devicesMilli / MILLI;
            live.setDeviceUseMilli(use).setIdleMillis(use < AgentLimits.IDLE_BELOW_MILLI ? millis : 0);
            total.setDeviceMeasuredMillis(millis)
                    .setDeviceUseMilli(use)
                    .setDeviceMemoryPeakBytes(DEVICE_MEMORY_BYTES)
                    .setEnergyJoules(watts * millis / MILLI);
        }
        return live.setTotal(total).build();
    }
}
