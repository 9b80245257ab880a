package io.surestate.server.subsystem.node.telemetry;

import io.surestate.api.v1.EnforcedCap;
import io.surestate.api.v1.Heartbeat;
import io.surestate.api.v1.ImagePull;
import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.NodeImages;
import io.surestate.api.v1.NodeReading;
import io.surestate.api.v1.NodeTelemetry;
import io.surestate.api.v1.StageWait;
import io.surestate.api.v1.Telemetry;
import io.surestate.scheduler.rule.Rule;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The latest telemetry of all nodes. Soft state that a new leader starts without. Written on the leader loop, read by
 * any thread.
 */
public final class TelemetryCache implements NodeSignals {
    private final Map<String, ObservedNode> byNode = new ConcurrentHashMap<>();
    /** The same, for lists. */
    private final ConcurrentSkipListMap<String, ObservedNode> inOrder = new ConcurrentSkipListMap<>();
    /** By node: why it should be left. Only of those that should. */
    private final Map<String, String> severePressure = new ConcurrentHashMap<>();
    /** Names the nodes whose own telemetry shows any pressure. */
    private final Set<String> pressed = ConcurrentHashMap.newKeySet();

    /** By node; only of those that have any. */
    private final Map<String, List<StageWait>> waits = new ConcurrentHashMap<>();

    private final DataSetHolders dataSets = new DataSetHolders();
    private final Uplinks uplinks = new Uplinks();
    private final QuietTasks quiet;
    private final ProbeResults probes;
    private final LongSupplier monotonicNanos;

    public TelemetryCache(LongSupplier monotonicNanos) {
        this.monotonicNanos = monotonicNanos;
        this.quiet = new QuietTasks(monotonicNanos);
        this.probes = new ProbeResults(monotonicNanos);
    }

    /** Records all that a heartbeat says about its node. */
    public void recordHeartbeat(String node, Heartbeat heartbeat, long intervalMillis, long wallMillis) {
        recordWaits(node, heartbeat.getWaitsList());
        quiet().recordReport(node, heartbeat.getQuietList(), intervalMillis);
        probes().recordReport(node, heartbeat.getProbesList(), intervalMillis);
        if (heartbeat.hasTelemetry()) {
            recordTelemetry(node, heartbeat.getTelemetry(), heartbeat.getUsageList());
            recordCaps(node, heartbeat.getCapsList());
            recordImages(node, heartbeat.getImages());
            dataSets.replace(node, heartbeat.getDataSetsList());
            recordClock(node, heartbeat.getWallMillis(), wallMillis);
        }
    }

    public ProbeResults probes() {
        return probes;
    }

    /** Leader loop only. */
    public QuietTasks quiet() {
        return quiet;
    }

    public void recordTelemetry(String node, Telemetry telemetry) {
        recordTelemetry(node, telemetry, List.of());
    }

    /** As above, with the use of all measured tasks of the node. */
    public void recordTelemetry(String node, Telemetry telemetry, List<LiveUsage> usage) {
        ObservedNode observed = observed(node);
        observed.recordTelemetry(telemetry, usage, monotonicNanos.getAsLong());
        if (observed.pressure().isEmpty()) {
            pressed.remove(node);
        } else {
            pressed.add(node);
        }
        observed.severePressure()
                .ifPresentOrElse(why -> severePressure.put(node, why), () -> severePressure.remove(node));
    }

    private ObservedNode observed(String node) {
        return byNode.computeIfAbsent(node, first -> inOrder.computeIfAbsent(node, same -> new ObservedNode()));
    }

    /** Takes the node's wall clock, or 0 if it has sent none, and the leader's. */
    private void recordClock(String node, long wallMillis, long ownWallMillis) {
        observed(node).recordClockOffset(wallMillis == 0 ? 0 : wallMillis - ownWallMillis);
    }

    private void recordImages(String node, NodeImages images) {
        observed(node).recordImages(images);
    }

    /** Follows the telemetry of the same heartbeat. */
    private void recordCaps(String node, List<EnforcedCap> caps) {
        observed(node).recordCaps(caps);
    }

    /** The revision of a task's power cap that its agent enforces; empty = none, or not heard of lately. */
    public OptionalLong enforcedCap(String node, String allocationId) {
        ObservedNode observed = byNode.get(node);
        return observed == null ? OptionalLong.empty() : observed.enforcedCap(allocationId, monotonicNanos.getAsLong());
    }

    /** Replaces the tasks that wait in a stage on a node. */
    private void recordWaits(String node, List<StageWait> reported) {
        if (reported.isEmpty()) {
            waits.remove(node);
        } else {
            waits.put(node, reported);
        }
    }

    public List<StageWait> waits(String node) {
        return waits.getOrDefault(node, List.of());
    }

    /** The pulls in progress on a node. */
    public List<ImagePull> pulls(String node) {
        return Optional.ofNullable(byNode.get(node))
                .map(observed -> observed.images().getPullsList())
                .orElse(List.of());
    }

    @Override
    public boolean hasImages(String node, List<String> references) {
        return Optional.ofNullable(byNode.get(node))
                .filter(observed -> observed.images().getCachedList().containsAll(references))
                .isPresent();
    }

    @Override
    public Set<String> holdersOf(String dataSetId) {
        return dataSets.of(dataSetId);
    }

    /** What a task uses; empty = unknown, or not heard of lately. */
    public Optional<LiveUsage> usage(String node, String allocationId) {
        return Optional.ofNullable(byNode.get(node))
                .flatMap(observed -> observed.usage(allocationId, monotonicNanos.getAsLong()));
    }

    public void forget() {
        byNode.clear();
        inOrder.clear();
        severePressure.clear();
        pressed.clear();
        waits.clear();
        dataSets.forget();
        quiet.forget();
        probes.forget();
    }

    public void forget(String node) {
        byNode.remove(node);
        inOrder.remove(node);
        pressed.remove(node);
        severePressure.remove(node);
        quiet.forget(node);
        probes.forget(node);
        dataSets.replace(node, List.of());
        waits.remove(node);
    }

    /** The newest of a node, without its devices, as a decision keeps it; the default instance = unknown. */
    @Override
    public Telemetry of(String node) {
        return Optional.ofNullable(byNode.get(node)).map(ObservedNode::node).orElse(Telemetry.getDefaultInstance());
    }

    /** Returns the newest reading of a node with its devices, or the default instance if none was received. */
    public Telemetry last(String node) {
        return Optional.ofNullable(byNode.get(node)).map(ObservedNode::last).orElse(Telemetry.getDefaultInstance());
    }

    /** Why a node should be left, such as {@code 91 °C, at 40 % of its power limit}; empty = it need not. */
    public Optional<String> severePressure(String node) {
        return Optional.ofNullable(severePressure.get(node));
    }

    /** The nodes that have a {@link #severePressure}. */
    public Set<String> underSeverePressure() {
        return Set.copyOf(severePressure.keySet());
    }

    /** The number of active pressure signals. */
    public int strain(String node) {
        return Optional.ofNullable(byNode.get(node)).map(ObservedNode::strain).orElse(0);
    }

    /** The pressure rules that apply to a node. */
    @Override
    public Set<Rule> pressure(String node) {
        Set<Rule> own = Optional.ofNullable(byNode.get(node))
                .map(ObservedNode::pressure)
                .orElse(Set.of());
        return uplinks.isBusy(node)
                ? Stream.concat(own.stream(), Stream.of(Rule.UPLINK)).collect(Collectors.toUnmodifiableSet())
                : own;
    }

    @Override
    public Map<String, Set<Rule>> underPressure(List<NodeEntry> nodes) {
        Map<String, Set<Rule>> rules = new HashMap<>();
        Stream.concat(pressed.stream(), uplinks.busyNodes().stream()).forEach(node -> rules.put(node, pressure(node)));
        return rules;
    }

    /** Looks which domains of the fabric are busy, not more than once a second. Only the scheduler's thread calls this. */
    public void updateUplinks(Collection<NodeEntry> nodes) {
        uplinks.check(nodes, monotonicNanos.getAsLong(), node -> of(node).getNetworkMilli());
    }

    /** A node's telemetry with the last minute's aggregates; empty if none was received. */
    public Optional<NodeTelemetry> reported(String node) {
        return Optional.ofNullable(byNode.get(node))
                .map(observed -> observed.reported(node, monotonicNanos.getAsLong()));
    }

    /** Returns what schedulers see of a node, if it has a reading that has arrived at this moment or later. */
    public Optional<NodeReading> readingSince(NodeEntry node, OptionalLong nanos) {
        return Optional.ofNullable(byNode.get(node.node().getName()))
                .flatMap(observed -> observed.readingSince(node, nanos, monotonicNanos.getAsLong()));
    }

    /** The next nodes by name. */
    public List<NodeTelemetry> after(String node, int most) {
        List<NodeTelemetry> reported = new ArrayList<>();
        for (Map.Entry<String, ObservedNode> entry :
                inOrder.tailMap(node, false).entrySet()) {
            if (reported.size() == most) {
                break;
            }
            reported.add(entry.getValue().reported(entry.getKey(), monotonicNanos.getAsLong()));
        }
        return reported;
    }

    /** Gauges of each node in the Prometheus text format; empty on a server that does not lead. Devices without a reading give no series. */
    public String gauges(Predicate<String> hasDevices) {
        Map<NodeGauge, StringBuilder> texts = new EnumMap<>(NodeGauge.class);
        inOrder.forEach((node, observed) -> {
            Telemetry last = observed.last();
            boolean unread = last.getDevicesCount() == 0 && hasDevices.test(node);
            for (NodeGauge gauge : NodeGauge.values()) {
                StringBuilder text = texts.computeIfAbsent(gauge, first -> new StringBuilder());
                if (text.isEmpty()) {
                    gauge.describe(text);
                }
                if (!(unread && gauge.needsDeviceReadings())) {
                    gauge.write(text, node, last, observed.strain());
                }
            }
        });
        return String.join("", texts.values());
    }
}
