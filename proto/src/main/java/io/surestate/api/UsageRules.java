package io.surestate.api;

import io.surestate.api.v1.TaskUsage;
import java.util.stream.LongStream;

/** What servers accept as measured use. */
public final class UsageRules {
    private static final int BYTES_MAX = 256;
    private static final int WHOLE_MILLI = 1_000;

    private UsageRules() {}

    /** No figure is negative, the devices' use is at most 100 %, and unknown fields take little room. */
    public static boolean isValid(TaskUsage usage) {
        return usage.getSerializedSize() <= BYTES_MAX
                && usage.getDeviceUseMilli() <= WHOLE_MILLI
                && LongStream.of(
                                usage.getCpuMillis(),
                                usage.getMeasuredMillis(),
                                usage.getMemoryPeakBytes(),
                                usage.getMemoryMeanBytes(),
                                usage.getDeviceMeasuredMillis(),
                                usage.getDeviceUseMilli(),
                                usage.getDeviceMemoryPeakBytes(),
                                usage.getEnergyJoules(),
                                usage.getCpuEnergyJoules(),
                                usage.getCpuThrottledMillis())
                        .allMatch(figure -> figure >= 0);
    }
}
