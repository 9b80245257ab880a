package io.surestate.agent.core;

import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.Telemetry;
import java.util.List;

/**
 * One telemetry sample. Immutable.
 *
 * @param number a sequence number, so that each sample is sent once
 * @param usage of the running tasks
 */
public record TelemetrySample(long number, Telemetry telemetry, List<LiveUsage> usage) {
    public TelemetrySample(long number, Telemetry telemetry) {
        this(number, telemetry, List.of());
    }

    public TelemetrySample with(List<LiveUsage> tasks) {
        return new TelemetrySample(
                number,
                telemetry,
                tasks.stream().limit(AgentLimits.LISTED_TASKS_MAX).toList());
    }
}
