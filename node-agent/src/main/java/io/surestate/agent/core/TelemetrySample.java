package io.surestate.agent.core;

import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.EnforcedCap;
import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.NodeImages;
import io.surestate.api.v1.Telemetry;
import java.util.List;

/**
 * One telemetry sample. Immutable.
 *
 * @param number a sequence number, so that each sample is sent once
 * @param usage of the running tasks
 * @param dataSets the ids of those that the node has or is copying
 * @param caps the power caps that are known to hold
 */
public record TelemetrySample(
        long number,
        Telemetry telemetry,
        List<LiveUsage> usage,
        NodeImages images,
        List<String> dataSets,
        List<EnforcedCap> caps) {
    public TelemetrySample(long number, Telemetry telemetry) {
        this(number, telemetry, List.of(), NodeImages.getDefaultInstance(), List.of(), List.of());
    }

    public TelemetrySample with(List<LiveUsage> tasks) {
        return new TelemetrySample(
                number,
                telemetry,
                tasks.stream().limit(AgentLimits.LISTED_TASKS_MAX).toList(),
                images,
                dataSets,
                caps);
    }

    public TelemetrySample with(NodeImages present) {
        return new TelemetrySample(number, telemetry, usage, present, dataSets, caps);
    }

    public TelemetrySample withDataSets(List<String> ids) {
        return new TelemetrySample(number, telemetry, usage, images, ids, caps);
    }

    public TelemetrySample withCaps(List<EnforcedCap> enforced) {
        return new TelemetrySample(number, telemetry, usage, images, dataSets, enforced);
    }
}
