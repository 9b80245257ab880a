package io.surestate.scheduler.view;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.statemachine.state.value.Amounts;

/**
 * Cores, memory and devices, each summed over nodes. A gang fits only where the totals cover it. Bytes are a double,
 * since their sum can exceed a long.
 */
record Totals(long cpuMilli, double memoryBytes, long deviceMilli) {
    static final Totals NOTHING = new Totals(0, 0, 0);

    /** This exceeds the relative rounding error of the sums. */
    private static final double ROUNDING = 1e-9;

    static Totals of(Amounts amounts) {
        return new Totals(
                amounts.cores().totalMilli(),
                (double) amounts.memoryBytes(),
                amounts.devices().totalMilli());
    }

    static Totals of(Claim claim) {
        long cpu = 0;
        for (int i = 0; i < claim.getCoresCount(); i++) {
            cpu += claim.getCores(i).getMilli();
        }
        long devices = 0;
        for (int i = 0; i < claim.getDevicesCount(); i++) {
            devices += claim.getDevices(i).getMilli();
        }
        return new Totals(cpu, (double) claim.getMemoryBytes(), devices);
    }

    /** Returns the least that a job takes when it starts. */
    static Totals of(JobSpec spec) {
        Totals sum = NOTHING;
        for (TaskGroup group : spec.getGroupsList()) {
            sum = sum.plus(of(group, GroupSize.min(group)));
        }
        return sum;
    }

    static Totals of(TaskGroup group, long tasks) {
        Resources task = group.getResources();
        long devices = 0;
        for (DeviceRequest request : task.getDevicesList()) {
            devices += (long) request.getCount()
                    * (request.getShareMilli() == 0 ? Amounts.WHOLE_MILLI : request.getShareMilli());
        }
        return new Totals(tasks * task.getCpuMillicores(), (double) tasks * task.getMemoryBytes(), tasks * devices);
    }

    /** Returns how often this covers the other, but no more often than any group has tasks. */
    long times(Totals other) {
        long times = Integer.MAX_VALUE;
        times = other.cpuMilli == 0 ? times : Math.min(times, cpuMilli / other.cpuMilli);
        times = other.deviceMilli == 0 ? times : Math.min(times, deviceMilli / other.deviceMilli);
        return other.memoryBytes == 0
                ? times
                : Math.min(times, (long) (memoryBytes * (1 + ROUNDING) / other.memoryBytes));
    }

    Totals plus(Totals other) {
        return new Totals(cpuMilli + other.cpuMilli, memoryBytes + other.memoryBytes, deviceMilli + other.deviceMilli);
    }

    Totals minus(Totals other) {
        return new Totals(cpuMilli - other.cpuMilli, memoryBytes - other.memoryBytes, deviceMilli - other.deviceMilli);
    }

    boolean covers(Totals other) {
        return cpuMilli >= other.cpuMilli
                && memoryBytes * (1 + ROUNDING) >= other.memoryBytes
                && deviceMilli >= other.deviceMilli;
    }
}
