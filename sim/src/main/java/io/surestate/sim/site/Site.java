package io.surestate.sim.site;

import com.google.protobuf.Message;
import io.surestate.api.ConfigResources;
import io.surestate.api.HostRanges;
import io.surestate.api.Names;
import io.surestate.api.v1.AttestationState;
import io.surestate.api.v1.ClusterSettings;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NumaNode;
import io.surestate.api.v1.ResourceDiff;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.DeleteReservation;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.UncordonNode;
import io.surestate.scheduler.virtual.ClusterRefusal;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.resource.InvalidResourceException;
import io.surestate.statemachine.resource.ResourceKind;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Describes the cluster of a replay.
 *
 * @param rules may have objects of any kind, of which those that decide admission and placement count
 * @param changes are in the order of time
 * @param countsMemory is false if memory was not allocated, so that the recorded amounts mean nothing
 */
public record Site(List<Node> nodes, List<ConfigResource> rules, List<SiteChange> changes, boolean countsMemory) {

    /** A replay has no verdicts, so this label marks the nodes that are attested today. */
    static final String ATTESTED_LABEL = "replay/attested";

    private static final Set<ConfigResource.KindCase> REPLAYED = EnumSet.of(
            ConfigResource.KindCase.TENANT,
            ConfigResource.KindCase.JOBCLASS,
            ConfigResource.KindCase.QUEUESETTINGS,
            ConfigResource.KindCase.SETTINGS,
            ConfigResource.KindCase.RESERVATION,
            ConfigResource.KindCase.UNITS,
            ConfigResource.KindCase.CONSUMABLE,
            ConfigResource.KindCase.RULES);

    /** Returns the names of the kinds of objects that a replay follows. */
    public static List<String> kinds() {
        return REPLAYED.stream()
                .map(kind -> kind.name().toLowerCase(Locale.ROOT))
                .toList();
    }

    /** Names the part of a change that no replay follows, if it has one. */
    public static Optional<String> notReplayed(ResourceDiff diff) {
        ConfigResource after = diff.getAfter();
        if (!REPLAYED.contains(after.getKindCase())) {
            return Optional.of(ConfigResources.path(after));
        }
        return diff.getBefore()
                        .getTenant()
                        .getAutoSizeList()
                        .equals(after.getTenant().getAutoSizeList())
                ? Optional.empty()
                : Optional.of("the autoSize of " + ConfigResources.path(after));
    }

    /** Returns whether the amounts of memory decide anything. */
    public boolean hasMemory() {
        return countsMemory && nodes.stream().allMatch(node -> node.getSpec().getMemoryBytes() > 0);
    }

    /** Returns this site with these objects, each in place of the one with its name for the whole time. */
    public Site with(List<ConfigResource> objects) {
        Map<String, ConfigResource> byPath = new LinkedHashMap<>();
        Stream.concat(rules.stream(), objects.stream()).forEach(one -> byPath.put(ConfigResources.path(one), one));
        Set<String> replaced =
                objects.stream().map(one -> one.getReservation().getName()).collect(Collectors.toSet());
        List<SiteChange> kept = changes.stream()
                .filter(change -> !(change instanceof SiteChange.Reservation past && replaced.contains(past.name())))
                .toList();
        return new Site(nodes, List.copyOf(byPath.values()), kept, countsMemory);
    }

    /**
     * Returns this site with more or fewer nodes that have the hardware and the classes of that one.
     *
     * @throws ClusterRefusal if there is no such node, or too few
     */
    public Site withNodesLike(String name, int more) {
        Node model = nodes.stream()
                .filter(node -> node.getName().equals(name))
                .findFirst()
                .orElseThrow(() -> refusal(Names.message("node", name, "one that the cluster has")));
        if (more < 0) {
            List<Node> alike = nodes.stream()
                    .filter(node -> kind(node).equals(kind(model)))
                    .sorted(Comparator.comparing(model::equals))
                    .toList();
            if (alike.size() < -more) {
                throw refusal(Names.message("nodes like " + name, Integer.toString(more), "at least -" + alike.size()));
            }
            Set<Node> gone = new HashSet<>(alike.subList(alike.size() + more, alike.size()));
            return new Site(nodes.stream().filter(node -> !gone.contains(node)).toList(), rules, changes, countsMemory);
        }
        List<Node> added = IntStream.range(nodes.size(), nodes.size() + more)
                .mapToObj(number -> copy(model, "added-" + number))
                .toList();
        String names = HostRanges.of(added.stream().map(Node::getName).toList());
        List<ConfigResource> widened = rules.stream()
                .map(rule -> added.isEmpty() ? rule : withNodes(rule, model, names))
                .toList();
        return new Site(Stream.concat(nodes.stream(), added.stream()).toList(), widened, changes, countsMemory);
    }

    private static List<Object> kind(Node node) {
        NodeSpec spec = node.getSpec();
        return List.of(
                spec.getNumaList().stream().mapToInt(NumaNode::getCoreIdsCount).sum(),
                spec.getDevicesList().stream().map(Device::getModel).toList(),
                spec.getJobClassesList());
    }

    private static Node copy(Node model, String name) {
        NodeSpec.Builder spec = model.getSpec().toBuilder().setHostname(name).setAddress(name);
        spec.getDevicesBuilderList().forEach(device -> device.setHardwareId(name + "-" + device.getOrdinal()));
        return Node.newBuilder()
                .setName(name)
                .setSpec(spec)
                .setStatus(model.getStatus())
                .build();
    }

    /** A partition that has the model by its name would not get the copies by itself. */
    private static ConfigResource withNodes(ConfigResource rule, Node model, String names) {
        if (rule.getJobclass().getNodesCount() == 0
                || !model.getSpec()
                        .getJobClassesList()
                        .contains(rule.getJobclass().getName())) {
            return rule;
        }
        ConfigResource.Builder widened = rule.toBuilder();
        widened.getJobclassBuilder().addNodes(names);
        return widened.build();
    }

    /** Returns a cluster with these nodes and rules, and without jobs. */
    public VirtualCluster build() {
        VirtualCluster cluster = VirtualCluster.empty();
        for (Node node : nodes) {
            NodeSpec.Builder spec = node.getSpec().toBuilder()
                    .clearJobClasses()
                    .setMemoryBytes(Math.max(1 << 20, node.getSpec().getMemoryBytes()));
            if (node.getStatus().getAttestation().getState() == AttestationState.ATTESTATION_STATE_ATTESTED) {
                spec.addLabelsBuilder().setKey(ATTESTED_LABEL).setValue("true");
            }
            cluster.register(node.getName(), spec.build());
        }
        putPools(cluster);
        put(cluster, rules.stream());
        return cluster;
    }

    /**
     * Jobs and classes name pools. These have no provider, since the recorded outages say when their nodes were off.
     * They skip admission, because added nodes may take one beyond its limit.
     */
    private void putPools(VirtualCluster cluster) {
        Map<String, NodePool.Builder> pools = new TreeMap<>();
        nodes.forEach(node -> pools.computeIfAbsent(
                        node.getSpec().getPool(), name -> NodePool.newBuilder().setName(name))
                .addNodes(node.getName()));
        pools.remove("");
        pools.values()
                .forEach(pool -> cluster.apply(Envelope.newBuilder()
                        .setPutResources(
                                PutResources.newBuilder().addResources(ResourceKinds.POOL.wrap(pool.build())))));
    }

    /** Runs the action while no quota or limit of a class holds a job back. */
    void withoutLimits(VirtualCluster cluster, Runnable action) {
        List<ConfigResource> limiting = rules.stream()
                .filter(rule -> rule.hasTenant() || rule.hasJobclass())
                .toList();
        put(cluster, limiting.stream().map(Site::unlimited));
        action.run();
        put(cluster, limiting.stream());
    }

    private static ConfigResource unlimited(ConfigResource rule) {
        ConfigResource.Builder open = rule.toBuilder();
        if (rule.hasTenant()) {
            open.getTenantBuilder().clearMax();
        } else {
            open.getJobclassBuilder().clearPerUser().clearPerTenant().clearTotal();
        }
        return open.build();
    }

    void apply(SiteChange change, VirtualCluster cluster) {
        if (change instanceof SiteChange.Reservation reserved) {
            if (ResourceKinds.RESERVATION.in(cluster.state()).containsKey(reserved.name())) {
                cluster.apply(Envelope.newBuilder()
                        .setDeleteReservation(DeleteReservation.newBuilder().setName(reserved.name())));
            }
            put(
                    cluster,
                    reserved.after().stream()
                            .map(one -> ConfigResource.newBuilder()
                                    .setReservation(one)
                                    .build()));
        } else if (change instanceof SiteChange.Outage outage
                && cluster.state()
                        .node(outage.node())
                        .filter(entry -> entry.node().getStatus().hasCordon() != outage.begins())
                        .isPresent()) {
            cluster.apply(
                    outage.begins()
                            ? Envelope.newBuilder()
                                    .setCordonNode(CordonNode.newBuilder()
                                            .setNode(outage.node())
                                            .setReason("recorded outage"))
                            : Envelope.newBuilder()
                                    .setUncordonNode(UncordonNode.newBuilder().setNode(outage.node())));
        }
    }

    private void put(VirtualCluster cluster, Stream<ConfigResource> objects) {
        List<ConfigResource> admitted = objects.filter(rule -> REPLAYED.contains(rule.getKindCase()))
                .map(this::replayed)
                .filter(rule -> !rule.hasReservation() || rule.getReservation().getNodesCount() > 0)
                .map(rule -> admit(ResourceKinds.of(rule).orElseThrow(), rule))
                .toList();
        if (!admitted.isEmpty()) {
            cluster.apply(Envelope.newBuilder()
                    .setPutResources(PutResources.newBuilder().addAllResources(admitted)));
        }
    }

    /** Past usage was measured after the recorded jobs, and of the settings only the limits of tenants decide anything. */
    private ConfigResource replayed(ConfigResource rule) {
        ConfigResource.Builder kept = rule.toBuilder().clearExpectedRevision();
        if (rule.hasTenant()) {
            kept.getTenantBuilder().clearPastUsage();
        } else if (rule.hasSettings()) {
            kept.setSettings(ClusterSettings.newBuilder()
                    .setName(rule.getSettings().getName())
                    .setTenantLimits(rule.getSettings().getTenantLimits()));
        } else if (rule.hasReservation()) {
            Set<String> reserved = new HashSet<>(rule.getReservation().getNodesList());
            kept.getReservationBuilder()
                    .clearNodes()
                    .addAllNodes(nodes.stream()
                            .map(Node::getName)
                            .filter(reserved::contains)
                            .toList());
        }
        return kept.build();
    }

    private static <T extends Message> ConfigResource admit(ResourceKind<T> kind, ConfigResource rule) {
        try {
            return kind.wrap(kind.admit(kind.cast(ConfigResources.object(rule))))
                    .build();
        } catch (InvalidResourceException invalid) {
            throw refusal(ConfigResources.path(rule) + ": " + invalid.getMessage());
        }
    }

    private static ClusterRefusal refusal(String message) {
        return new ClusterRefusal(ErrorCode.ERROR_CODE_INVALID_ARGUMENT, message);
    }
}
