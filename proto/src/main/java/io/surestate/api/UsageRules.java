package io.surestate.api;

import io.surestate.api.v1.TaskUsage;

/** What servers accept as measured use. */
public final class UsageRules {
    private static final int BYTES_MAX = 256;
    private static final int WHOLE_MILLI = 1_000;

    private UsageRules() {}

    /** No figure is negative, the devices' use is at most 100 %, and unknown fields take little room. */
    public static boolean isValid(TaskUsage usage) {
        return usage.getSerializedSize() <= BYTES_MAX
                && usage.getDeviceUseMilli() <= WHOLE_MILLI
                && usage.getCpuMillis() >= 0
                && usage.getMeasuredMillis() >= 0
                && usage.getMemoryPeakBytes() >= 0
                && usage.getMemoryMeanBytes() >= 0
                && usage.getDeviceMeasuredMillis() >= 0
                && usage.getDeviceUseMilli() >= 0
                && usage.getDeviceMemoryPeakBytes() >= 0
                && usage.getEnergyJoules() >= 0
                && usage.getCpuEnergyJoules() >= 0
                && usage.getCpuThrottledMillis() >= 0
                && usage.getStoragePeakBytes() >= 0;
    }
}
