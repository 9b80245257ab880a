package io.surestate.statemachine.ledger;

import io.surestate.api.Supernodes;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.ImexChannel;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.Placement;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.ImexChannels;
import io.surestate.statemachine.state.JobChannels;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NamedChannels;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.value.JobState;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/** Chooses the IMEX channel of one gang in each NVLink domain of its placements. Single use. */
final class ImexChoice {
    private static final BinaryOperator<Node> NARROWER =
            BinaryOperator.minBy(Comparator.comparingInt(node -> node.getSpec().getImexChannels()));

    private final Map<String, Integer> byDomain = new TreeMap<>();

    private final String name;

    private ImexChoice(String name) {
        this.name = name;
    }

    /** Adds a conflict for each domain that has no channel for the gang. */
    static ImexChoice of(StateTransaction txn, GangPlacement gang, JobEntry entry, Conflicts conflicts) {
        ImexChoice choice = new ImexChoice(
                txn.hasLevel(FeatureLevels.NAMED_CHANNELS)
                        ? entry.job().getSpec().getImexChannel()
                        : "");
        if (!txn.hasLevel(FeatureLevels.IMEX_CHANNELS)
                || !ImexChannels.areNeededBy(txn.state(), entry.job().getSpec())) {
            return choice;
        }
        ClusterState state = txn.state();
        Map<String, Node> narrowest = narrowestNodes(state, gang);
        if (!choice.name.isEmpty()) {
            narrowest.forEach((domain, node) -> choice.addNamed(state, entry.job(), domain, node, conflicts));
            return choice;
        }
        boolean grows = !narrowest.isEmpty() && keepsItsTasks(entry);
        JobChannels used = grows ? JobChannels.of(state, entry) : JobChannels.none(state);
        Map<String, Node> ofScope = new TreeMap<>();
        narrowest.forEach((domain, node) -> ofScope.merge(ImexChannels.scope(state, domain), node, NARROWER));
        String uid = entry.job().getUid();
        narrowest.forEach((domain, node) -> {
            OptionalInt joined = used.in(domain);
            if (joined.isEmpty() && grows && txn.hasLevel(FeatureLevels.CLUSTER_CHANNELS)) {
                // A hold of the job may have a channel there.
                joined = ImexChannels.heldBy(state, uid, domain);
            }
            Optional<Allocation> rival = used.rivalIn(domain);
            if (rival.isPresent()) {
                taken(state, node, rival.get(), conflicts);
            } else if (joined.isPresent()) {
                choice.join(domain, node, joined.getAsInt(), conflicts);
            } else {
                Node limiting = ofScope.getOrDefault(ImexChannels.scope(state, domain), node);
                choice.take(
                        state,
                        domain,
                        limiting,
                        choose(state, uid, domain, limiting.getSpec().getImexChannels()),
                        conflicts);
            }
        });
        return choice;
    }

    /** Returns whether further placements of the job join tasks or nominations that it has. */
    static boolean keepsItsTasks(JobEntry entry) {
        return entry.job().getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                || entry.state() == JobState.NOMINATED_IN_PLACE;
    }

    /** A named channel is never the shared one, which all other tenants could open. */
    private void addNamed(ClusterState state, Job job, String domain, Node node, Conflicts conflicts) {
        OptionalInt joined = NamedChannels.number(state, job, domain);
        if (joined.isPresent() || !ImexChannels.offers(node.getSpec().getImexChannels(), ImexChannels.SHARED + 1)) {
            join(domain, node, joined.orElse(ImexChannels.SHARED + 1), conflicts);
        } else {
            take(state, domain, node, ImexChannels.lowestFree(state, domain), conflicts);
        }
    }

    private void join(String domain, Node node, int number, Conflicts conflicts) {
        int channels = node.getSpec().getImexChannels();
        if (ImexChannels.offers(channels, number)) {
            byDomain.put(domain, number);
        } else {
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_NODE,
                    node.getName(),
                    "IMEX channels",
                    Integer.toString(channels),
                    "more than " + number + ", which is the job's channel");
        }
    }

    private void take(ClusterState state, String domain, Node node, int number, Conflicts conflicts) {
        if (ImexChannels.offers(node.getSpec().getImexChannels(), number)) {
            byDomain.put(domain, number);
        } else {
            taken(state, node, ImexChannels.holders(state, domain).get(0), conflicts);
        }
    }

    private static void taken(ClusterState state, Node node, Allocation holder, Conflicts conflicts) {
        conflicts.taken(node.getName(), "IMEX channels", new Conflicts.Amount(1, 0), holder, state.revision());
    }

    /** All tasks of a scope must use one channel, so a single agent that can assign none leaves them the shared one. */
    private static int choose(ClusterState state, String uid, String domain, int channels) {
        if (!ImexChannels.offers(channels, ImexChannels.SHARED + 1)) {
            return ImexChannels.SHARED;
        }
        return ImexChannels.heldBy(state, uid, domain).stream()
                .filter(own -> ImexChannels.offers(channels, own))
                .findFirst()
                .orElseGet(() -> ImexChannels.lowestFree(state, domain));
    }

    /** By domain, of the nodes on which the gang gets devices, the one with the fewest channels. */
    private static Map<String, Node> narrowestNodes(ClusterState state, GangPlacement gang) {
        Map<String, Node> nodes = new TreeMap<>();
        for (Placement placement : gang.getPlacementsList()) {
            state.node(placement.getNode()).map(NodeEntry::node).ifPresent(node -> {
                String domain = domain(node, placement.getClaim());
                if (!domain.isEmpty()) {
                    nodes.merge(domain, node, NARROWER);
                }
            });
        }
        return nodes;
    }

    private static String domain(Node node, Claim claim) {
        return claim.getDevicesCount() == 0 ? "" : Supernodes.nvlinkDomain(node.getSpec());
    }

    /** Adds the gang's channel to one of its allocations, unless that uses none or the shared one. */
    Allocation.Builder addTo(Allocation.Builder allocation, Node node) {
        String domain = byDomain.isEmpty() ? "" : domain(node, allocation.getClaim());
        int number = byDomain.getOrDefault(domain, ImexChannels.SHARED);
        return number == ImexChannels.SHARED
                ? allocation
                : allocation.setImexChannel(ImexChannel.newBuilder()
                        .setDomain(domain)
                        .setNumber(number)
                        .setName(name));
    }
}
