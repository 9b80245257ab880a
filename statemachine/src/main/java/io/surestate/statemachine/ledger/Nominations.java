package io.surestate.statemachine.ledger;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.DeviceShare;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.decision.StoredText;
import io.surestate.statemachine.job.InPlaceRestart;
import io.surestate.statemachine.job.JobAllocations;
import io.surestate.statemachine.job.RetainedAttachments;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.ConsumableTable;
import io.surestate.statemachine.state.DomainAmount;
import io.surestate.statemachine.state.ImexChannels;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.Verdicts;
import io.surestate.statemachine.state.value.AllocationStates;
import io.surestate.statemachine.state.value.Amounts;
import io.surestate.statemachine.state.value.Ids;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Binds or withdraws nominated gangs, oldest first. A gang is bound in the command that frees its last resource, and
 * withdrawn when one becomes unobtainable.
 */
final class Nominations {
    private Nominations() {}

    /** Re-evaluates the gangs with a nomination on one of these nodes. */
    static void settle(StateTransaction txn, Iterable<String> nodes) {
        nodes.forEach(node -> withdrawWhatCannotFit(txn, node));
        withdrawWhatCannotFit(txn);
        TreeMap<String, Allocation> gangs = new TreeMap<>();
        Set<String> harmed = new TreeSet<>();
        for (String node : nodes) {
            gangs.putAll(gangsOn(txn.state(), node));
            txn.state().node(node).orElseThrow().allocations().stream()
                    .filter(one -> AllocationStates.isNomination(one) && isUseless(txn, one))
                    .forEach(one -> harmed.add(gangKey(one)));
        }
        gangs.forEach((key, member) -> {
            if (harmed.contains(key) || !isStillBlocked(txn, member)) {
                settle(txn, member);
            }
        });
    }

    /** Looks for one node that is still occupied, so that the report of each victim does not cost a walk through the whole gang. */
    private static boolean isStillBlocked(StateTransaction txn, Allocation member) {
        ClusterState state = txn.state();
        String uid = member.getTask().getJobUid();
        return txn.hasLevel(FeatureLevels.LOCAL_NOMINATION_CHECKS)
                && state.job(uid)
                        .filter(entry ->
                                entry.awaitsNominations() && !entry.state().restartsInPlace())
                        .isPresent()
                && state.anyNominatedNode(
                        uid,
                        member.getNode(),
                        name -> state.node(name).orElseThrow().isOccupiedFor(uid));
    }

    /** A node that shrank keeps the nominations that still fit, oldest first. */
    private static void withdrawWhatCannotFit(StateTransaction txn, String node) {
        while (!txn.state().node(node).orElseThrow().nominationsFit()) {
            Allocation youngest = gangsOn(txn.state(), node).lastEntry().getValue();
            withdraw(txn, youngest, "node " + node + StoredText.NODE_SHRANK.in(txn));
        }
    }

    /** The same for a cluster-wide resource whose total was lowered. */
    private static void withdrawWhatCannotFit(StateTransaction txn) {
        while (!txn.state().consumables().nominationsFit()) {
            Allocation youngest =
                    gangs(txn.state().nominatedOfCluster()).lastEntry().getValue();
            withdraw(txn, youngest, StoredText.CLUSTER_SHRANK.in(txn));
        }
        for (Optional<DomainAmount> tight = tight(txn.state()); tight.isPresent(); tight = tight(txn.state())) {
            Allocation youngest =
                    gangs(chargedTo(txn.state(), tight.get())).lastEntry().getValue();
            withdraw(txn, youngest, tight.get().label() + " no longer covers it");
        }
    }

    private static Optional<DomainAmount> tight(ClusterState state) {
        return state.domains().all().stream()
                .filter(amount -> !amount.nominationsFit())
                .findFirst();
    }

    /** The nominations that take some of a budget or fabric pool. */
    static List<Allocation> chargedTo(ClusterState state, DomainAmount amount) {
        return amount.load().nominated() == 0
                ? List.of()
                : state.nodes().stream()
                        .flatMap(node -> node.allocations().stream()
                                .filter(allocation -> AllocationStates.isNomination(allocation)
                                        && amount.charge(node.node(), allocation) > 0))
                        .toList();
    }

    /** One member of each gang with a nomination on a node, the older gang first. */
    private static NavigableMap<String, Allocation> gangsOn(ClusterState state, String node) {
        return gangs(state.node(node).orElseThrow().allocations());
    }

    private static NavigableMap<String, Allocation> gangs(Collection<Allocation> allocations) {
        TreeMap<String, Allocation> gangs = new TreeMap<>();
        for (Allocation allocation : allocations) {
            if (AllocationStates.isNomination(allocation)) {
                gangs.putIfAbsent(gangKey(allocation), allocation);
            }
        }
        return gangs;
    }

    /** Withdraws the whole gang of a nomination. */
    static void withdraw(StateTransaction txn, Allocation member, String reason) {
        if (member.hasTask()) {
            JobAllocations.withdraw(txn, member.getTask().getJobUid(), reason);
        } else {
            gangOf(txn.state(), member).forEach(nomination -> txn.release(nomination, reason));
        }
    }

    private static void settle(StateTransaction txn, Allocation member) {
        if (!waits(txn.state(), member)) {
            return;
        }
        String uid = member.getTask().getJobUid();
        if (txn.state()
                .job(uid)
                .filter(entry -> entry.state().restartsInPlace())
                .isPresent()) {
            InPlaceRestart.review(txn, uid, nomination -> isUseless(txn, nomination));
            if (!waits(txn.state(), member)
                    || !InPlaceRestart.mayStart(
                            txn.state().job(uid).orElseThrow().job())) {
                return;
            }
        }
        List<Allocation> gang = gangOf(txn.state(), member);
        for (Allocation nomination : gang) {
            if (isUseless(txn, nomination)) {
                withdraw(txn, member, "node " + nomination.getNode() + StoredText.NODE_UNUSABLE.in(txn));
                return;
            }
        }
        StateTransaction branch = txn.branch();
        List<Allocation> heirs = RetainedAttachments.handOver(branch, gang);
        if (backed(branch.state(), heirs)) {
            txn.take(branch);
            bind(txn, member, heirs);
        }
    }

    private static boolean isUseless(StateTransaction txn, Allocation nomination) {
        NodeEntry node = txn.state().node(nomination.getNode()).orElseThrow();
        return isUnobtainable(node, nomination, txn.state().meta().getFeatureLevel())
                || isUnrated(txn.state(), node, nomination)
                || !JobAllocations.hasReadyDevices(txn, node, nomination)
                || !ImexChannels.isStillRight(txn.state(), nomination)
                || lacksVerdict(txn, node, nomination);
    }

    /** The nomination of a stopping gang is resolved when its attempt ends. */
    private static boolean waits(ClusterState state, Allocation member) {
        return !member.hasTask()
                || state.job(member.getTask().getJobUid())
                        .filter(JobEntry::awaitsNominations)
                        .isPresent();
    }

    private static void bind(StateTransaction txn, Allocation member, List<Allocation> gang) {
        if (member.hasTask()) {
            JobAllocations.bind(
                    txn, txn.state().job(member.getTask().getJobUid()).orElseThrow(), gang);
        } else {
            gang.forEach(nomination -> txn.move(nomination, AllocationState.ALLOCATION_STATE_BOUND, ""));
        }
    }

    /** Nominations do not wait for an unresponsive node or unhealthy hardware. */
    private static boolean isUnobtainable(NodeEntry node, Allocation nomination, int level) {
        boolean unhealthy = nomination.getClaim().getDevicesList().stream()
                .map(DeviceShare::getOrdinal)
                .anyMatch(node::quarantined);
        return !node.schedulableAt(level) || unhealthy;
    }

    /** A budget was put over a node whose draw is unknown. */
    private static boolean isUnrated(ClusterState state, NodeEntry node, Allocation nomination) {
        return state.domains().all().stream()
                .anyMatch(amount -> amount.isBudget() && amount.need(node.node(), nomination) == DomainAmount.UNKNOWN);
    }

    private static boolean lacksVerdict(StateTransaction txn, NodeEntry node, Allocation nomination) {
        return txn.hasLevel(FeatureLevels.ATTESTATION)
                && txn.state()
                        .job(nomination.getTask().getJobUid())
                        .filter(entry -> !Verdicts.permits(node, entry.job().getSpec(), txn.timeMillis()))
                        .isPresent();
    }

    /** Whether the whole gang can be bound, counting its allocations on the same node together. */
    private static boolean backed(ClusterState state, List<Allocation> gang) {
        TreeMap<String, Amounts> wanted = new TreeMap<>();
        for (Allocation nomination : gang) {
            wanted.merge(nomination.getNode(), Amounts.of(nomination.getClaim()), Amounts::plus);
        }
        Amounts ofCluster = gang.stream()
                .map(nomination -> ConsumableTable.of(nomination.getClaim()))
                .reduce(Amounts.NOTHING, Amounts::plus);
        return state.consumables().unoccupied().covers(ofCluster)
                && state.domains()
                        .lacking(state, gang, DomainAmount::unoccupied)
                        .isEmpty()
                && wanted.entrySet().stream()
                        .allMatch(entry -> state.node(entry.getKey())
                                .orElseThrow()
                                .unoccupied()
                                .covers(entry.getValue()));
    }

    /** All nominations of the gang that one belongs to. */
    static List<Allocation> gangOf(ClusterState state, Allocation member) {
        return (member.hasTask()
                        ? state.nominatedFor(member.getTask().getJobUid())
                        : state.named(member.getTenant(), member.getName()))
                .stream().filter(AllocationStates::isNomination).toList();
    }

    private static String gangKey(Allocation nomination) {
        // One entry creates all allocations of a gang, so the epoch orders gangs by age.
        String owner = nomination.hasTask()
                ? nomination.getTask().getJobUid()
                : nomination.getTenant() + "/" + nomination.getName();
        return Ids.of(nomination.getEpoch(), 0) + owner;
    }
}
