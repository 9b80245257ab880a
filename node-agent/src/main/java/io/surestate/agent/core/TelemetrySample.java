package io.surestate.agent.core;

import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.NodeImages;
import io.surestate.api.v1.Telemetry;
import java.util.List;

/**
 * One telemetry sample. Immutable.
 *
 * @param number a sequence number, so that each sample is sent once
 * @param usage of the running tasks
 */
public record TelemetrySample(long number, Telemetry telemetry, List<LiveUsage> usage, NodeImages images) {
    public TelemetrySample(long number, Telemetry telemetry) {
        this(number, telemetry, List.of(), NodeImages.getDefaultInstance());
    }

    public TelemetrySample with(List<LiveUsage> tasks) {
        return new TelemetrySample(
                number,
                telemetry,
                tasks.stream().limit(AgentLimits.LISTED_TASKS_MAX).toList(),
                images);
    }

    public TelemetrySample with(NodeImages present) {
        return new TelemetrySample(number, telemetry, usage, present);
    }
}
