package io.surestate.agent.cgroup;

/** A CFS bandwidth limit: quota per period. The kernel's minimum quota is 1 ms. */
public record CpuTime(long quotaMicros, long periodMicros) {
    private static final long PERIOD_MICROS = 100_000;
    /** The longest. */
    private static final long SECOND_MICROS = 1_000_000;

    private static final long QUOTA_MICROS_MIN = 1_000;
    private static final long MILLI = 1_000;

    public static CpuTime of(long cpuMilli) {
        long quota = cpuMilli * PERIOD_MICROS / MILLI;
        return quota >= QUOTA_MICROS_MIN
                ? new CpuTime(quota, PERIOD_MICROS)
                : new CpuTime(cpuMilli * SECOND_MICROS / MILLI, SECOND_MICROS);
    }
}
