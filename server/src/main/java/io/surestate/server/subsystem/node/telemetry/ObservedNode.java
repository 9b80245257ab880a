package io.surestate.server.subsystem.node.telemetry;

import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.EnforcedCap;
import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.NodeImages;
import io.surestate.api.v1.NodeReading;
import io.surestate.api.v1.NodeTelemetry;
import io.surestate.api.v1.Telemetry;
import io.surestate.scheduler.rule.Rule;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.value.Amounts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/** One node's recent telemetry and pressure. Thread-safe. */
final class ObservedNode {
    private static final long MILLI = 1_000;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private TelemetryWindow window = new TelemetryWindow(Telemetry.getDefaultInstance());
    private final EncodedSample last = new EncodedSample();
    /** Without its devices and memory bandwidth: what a decision keeps. */
    private Telemetry node = Telemetry.getDefaultInstance();

    private NodePressure nodePressure = NodePressure.NONE;
    private boolean hasReported;
    private long reportedNanos;
    private long clockOffsetMillis;

    private Map<String, Long> caps = Map.of();
    private NodeImages images = NodeImages.getDefaultInstance();

    synchronized void recordTelemetry(Telemetry telemetry, List<LiveUsage> tasks, long nanos) {

        if (!window.fits(telemetry)) {
            window = new TelemetryWindow(telemetry);
        }
        window.add(telemetry, nanos);
        nodePressure = nodePressure.after(telemetry);
        last.replace(telemetry, tasks);
        node = telemetry.getDevicesCount() == 0 && !telemetry.hasMemoryBandwidthBytesPerSecond()
                ? telemetry
                : telemetry.toBuilder()
                        .clearDevices()
                        .clearMemoryBandwidthBytesPerSecond()
                        .build();
        hasReported = true;
        reportedNanos = nanos;
    }

    synchronized void recordClockOffset(long millis) {
        clockOffsetMillis = millis;
    }

    synchronized void recordImages(NodeImages reported) {
        images = reported;
    }

    synchronized void recordCaps(List<EnforcedCap> enforced) {
        caps = enforced.isEmpty()
                ? Map.of()
                : enforced.stream()
                        .collect(Collectors.toMap(EnforcedCap::getAllocationId, EnforcedCap::getRevision, Math::min));
    }

    synchronized OptionalLong enforcedCap(String allocationId, long nanos) {
        Long revision = caps.get(allocationId);
        return revision == null || nanos - reportedNanos > AgentLimits.USAGE_AGE_MILLIS_MAX * NANOS_PER_MILLI
                ? OptionalLong.empty()
                : OptionalLong.of(revision);
    }

    synchronized NodeImages images() {
        return images;
    }

    synchronized Optional<LiveUsage> usage(String allocationId, long nanos) {
        return nanos - reportedNanos > AgentLimits.USAGE_AGE_MILLIS_MAX * NANOS_PER_MILLI
                ? Optional.empty()
                : last.usage(allocationId);
    }

    synchronized Telemetry last() {
        return last.telemetry();
    }

    synchronized Telemetry node() {
        return node;
    }

    synchronized int strain() {
        return nodePressure.level();
    }

    /** The pressure rules that apply to the node. */
    synchronized Set<Rule> pressure() {
        return nodePressure.pressure().isEmpty() ? Set.of() : nodePressure.rules();
    }

    /** Why the node should be left, such as {@code 91 °C, at 40 % of its power limit}; empty = it need not. */
    synchronized Optional<String> severePressure() {
        return nodePressure.severe()
                ? Optional.of(
                        node.getTemperatureCelsius() + " °C, at " + node.getPowerMilli() / 10 + " % of its power limit")
                : Optional.empty();
    }

    synchronized Optional<NodeReading> readingSince(NodeEntry entry, OptionalLong sinceNanos, long nanos) {
        if (!hasReported || reportedNanos - sinceNanos.orElse(reportedNanos) < 0) {
            return Optional.empty();
        }
        return Optional.of(NodeReading.newBuilder()
                .setNode(entry.node().getName())
                .setAgeMillis(Math.max(0, nanos - reportedNanos) / NANOS_PER_MILLI)
                .setTemperatureCelsius(node.getTemperatureCelsius())
                .setLoadMilli(node.getLoadMilli())
                .setPowerMilli(node.getPowerMilli())
                .setFreeBitsPerSecond(freeBitsPerSecond(entry))
                .build());
    }

    /** Only the busiest adapter's use is known, so every adapter is taken to be as busy. */
    private long freeBitsPerSecond(NodeEntry entry) {
        long unusedMilli = Math.max(0, Math.min(MILLI, MILLI - node.getNetworkMilli()));
        Amounts unallocated = entry.free();
        return entry.node().getSpec().getNicsList().stream()
                .mapToLong(nic -> Math.max(
                        0, Math.min(unallocated.nic(nic.getName()), nic.getBitsPerSecond() / MILLI * unusedMilli)))
                .sum();
    }

    synchronized NodeTelemetry reported(String node, long nanos) {
        return NodeTelemetry.newBuilder()
                .setNode(node)
                .setAgeMillis(Math.max(0, nanos - reportedNanos) / NANOS_PER_MILLI)
                .setLast(last.telemetry())
                .setMean(window.mean(nanos))
                .setMax(window.max(nanos))
                .setStrain(nodePressure.level())
                .setClockOffsetMillis(clockOffsetMillis)
                .build();
    }
}
