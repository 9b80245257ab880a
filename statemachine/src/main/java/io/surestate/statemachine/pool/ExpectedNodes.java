package io.surestate.statemachine.pool;

import io.surestate.api.NodePools;
import io.surestate.api.v1.AttestationState;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeTemplate;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.DomainAmount;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.PoolMembers;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Describes the members of pools as they are expected to be once they have booted: by their last boot, their pool's template,
 * and the members that have booted. Other nodes stay as they are. Not thread-safe.
 */
public final class ExpectedNodes {
    private final ClusterState state;
    /** Below the level, a node that disappoints could not be avoided, and would be started again and again. */
    private final boolean retries;

    private final Map<String, BootHistory> histories = new LinkedHashMap<>();
    private final Map<String, NodeEntry> next = new LinkedHashMap<>();

    public ExpectedNodes(ClusterState state) {
        this.state = state;
        this.retries = state.meta().getFeatureLevel() >= FeatureLevels.BOOT_FAULTS;
    }

    /** Of a pool that exists. */
    public BootHistory history(String pool) {
        return histories.computeIfAbsent(pool, name -> {
            NodePool known = Objects.requireNonNull(PoolMembers.pools(state).get(name));
            return BootHistory.of(known, PoolMembers.of(state, known));
        });
    }

    /** A node that is on as it is, and one that is not as it is expected after its next start. */
    public NodeEntry next(NodeEntry entry) {
        if (entry.registered() || !isMember(entry)) {
            return entry;
        }
        return next.computeIfAbsent(
                entry.node().getName(),
                name -> PoolMembers.member(entry).hasFault()
                        ? described(
                                entry,
                                entry.node().getSpec(),
                                PoolMembers.member(entry).getAttested(),
                                false)
                        : believed(entry));
    }

    /** As it would be without a fault of its own. */
    public NodeEntry believed(NodeEntry entry) {
        BootHistory history = historyOf(entry);
        return complete(entry, history, history.believed());
    }

    /** As it would be if everything that the operator declared were true. */
    public NodeEntry declared(NodeEntry entry) {
        if (!isMember(entry)) {
            return entry;
        }
        BootHistory history = historyOf(entry);
        return complete(entry, history, history.pool().getTemplate());
    }

    /** A node that is on, once its drivers are ready and its attestation is complete. */
    public NodeEntry settled(NodeEntry entry) {
        return retries && !PoolMembers.member(entry).hasFault()
                ? described(entry, entry.node().getSpec(), historyOf(entry).attested(), false)
                : entry;
    }

    /** How many nodes that are not on will be members of a budget or fabric pool. */
    public int offMembers(DomainAmount amount) {
        return (int) state.nodes().stream()
                .filter(entry -> !entry.registered() && amount.hasMember(asRegistered(next(entry))))
                .count();
    }

    /** Budgets and fabric pools count only nodes with an id, which a member lacks while it is off. */
    public static Node asRegistered(NodeEntry entry) {
        return entry.registered() || !isMember(entry)
                ? entry.node()
                : entry.node().toBuilder().setId(entry.node().getName()).build();
    }

    private static boolean isMember(NodeEntry entry) {
        return entry.node().getStatus().hasPoolMember()
                && !entry.node().getSpec().getPool().isEmpty();
    }

    private BootHistory historyOf(NodeEntry entry) {
        return history(entry.node().getSpec().getPool());
    }

    private NodeEntry complete(NodeEntry entry, BootHistory history, NodeTemplate template) {
        NodeSpec spec = entry.node().getSpec();
        boolean templated = history.pool().hasTemplate();
        if (BootHistory.hasBooted(entry)) {
            if (!retries) {
                return entry;
            }
            if (PoolMembers.member(entry).hasEarlier()) {
                spec = ExpectedSpecs.atLeast(spec, PoolMembers.member(entry).getEarlier());
            }
            spec = templated ? ExpectedSpecs.of(spec, template) : spec;
        } else if (NodePools.hasHardware(spec)) {
            spec = templated ? ExpectedSpecs.of(resized(spec, history, template), template) : spec;
            if (history.largest().isPresent()) {
                NodeSpec largest = history.largest().get();
                spec =
                        ExpectedSpecs.withDetailsOf(templated ? spec : ExpectedSpecs.atLeast(spec, largest), largest)
                                .toBuilder()
                                .setImexChannels(largest.getImexChannels())
                                .build();
            }
        }
        return described(entry, spec, retries && history.attested(), retries);
    }

    /** A member that has never booted is stored with the template's hardware. */
    private static NodeSpec resized(NodeSpec planned, BootHistory history, NodeTemplate template) {
        return template.equals(history.pool().getTemplate())
                ? planned
                : NodeTemplates.spec(template).toBuilder()
                        .setPool(planned.getPool())
                        .addAllJobClasses(planned.getJobClassesList())
                        .clearLabels()
                        .addAllLabels(planned.getLabelsList())
                        .addAllDomains(planned.getDomainsList())
                        .build();
    }

    /** Returns the same entry if nothing differs, since caches compare entries by identity. */
    private static NodeEntry described(NodeEntry entry, NodeSpec spec, boolean attested, boolean repaired) {
        Node node = entry.node();
        boolean attests = attested && !entry.attested();
        boolean repairs = repaired && node.getStatus().getQuarantinedCount() > 0;
        if (!attests && !repairs && entry.deviceConditions().isEmpty() && spec.equals(node.getSpec())) {
            return entry;
        }
        Node.Builder expected = node.toBuilder().setSpec(spec);
        expected.getStatusBuilder().clearConditions();
        if (attests) {
            expected.getStatusBuilder().getAttestationBuilder().setState(AttestationState.ATTESTATION_STATE_ATTESTED);
        }
        if (repairs) {
            expected.getStatusBuilder().clearQuarantined();
        }
        return entry.with(expected.build());
    }
}
