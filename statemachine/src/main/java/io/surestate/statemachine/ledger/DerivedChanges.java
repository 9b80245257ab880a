package io.surestate.statemachine.ledger;

import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.HoldState;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.ChildJobs;
import io.surestate.statemachine.job.JobArrays;
import io.surestate.statemachine.job.SharedVolumes;
import io.surestate.statemachine.job.change.CancelJobHandler;
import io.surestate.statemachine.node.NodeConditions;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ConsumableTable;
import io.surestate.statemachine.state.DomainAmount;
import io.surestate.statemachine.state.ImexChannels;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.value.AllocationStates;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Applies the changes derived from a command, in the same transaction: node conditions, nominations, the end of children and the counts of arrays. */
public final class DerivedChanges {
    private DerivedChanges() {}

    public static void settle(StateTransaction txn) {
        Turns.releaseOfFinished(txn);
        changedNodes(txn).forEach(name -> {
            endHoldsOnFenced(txn, name);
            dropUselessSpares(txn, name);
        });
        Set<String> freed = freedNodes(txn);
        Set<String> changed = changedNodes(txn);
        for (String name : freed) {
            if (NodeConditions.hasAny(entry(txn, name).node())) {
                changed.add(name);
            }
        }
        changed.forEach(name -> NodeConditions.refresh(txn, name));
        freed.addAll(changed);
        freed.addAll(awaitedNodes(txn));
        if (moreOfCluster(txn)) {
            txn.state().nominatedOfCluster().forEach(allocation -> freed.add(allocation.getNode()));
        }
        for (DomainAmount amount : txn.state().domains().all()) {
            Nominations.chargedTo(txn.state(), amount).forEach(allocation -> freed.add(allocation.getNode()));
        }
        if (txn.hasLevel(FeatureLevels.REDEFINED_DOMAINS) && changedLimitOfNominations(txn)) {
            txn.state().nodes().stream()
                    .filter(node -> node.allocations().stream().anyMatch(AllocationStates::isNomination))
                    .forEach(node -> freed.add(node.node().getName()));
        }
        int before = txn.changes().size();
        Nominations.settle(txn, freed);
        if (cancelOrphans(txn) || (txn.hasLevel(FeatureLevels.RESTART_IN_PLACE) && releasedSpare(txn, before))) {
            // Another gang may be waiting for what the children or the spare occupied.
            settle(txn);
        } else {
            SharedVolumes.settle(txn);
            JobArrays.settle(txn);
        }
    }

    /** Returns whether there were any. */
    private static boolean cancelOrphans(StateTransaction txn) {
        List<Job> orphans = ChildJobs.orphans(txn);
        orphans.forEach(job -> new CancelJobHandler()
                .stopUnlessEnding(
                        txn, job.getUid(), "its parent " + job.getParent().getName() + " has ended"));
        return !orphans.isEmpty();
    }

    /** A nomination may have waited for an object that is gone, or that no longer covers its node. */
    private static boolean changedLimitOfNominations(StateTransaction txn) {
        return txn.changes().stream()
                .anyMatch(change -> (change instanceof Change.ResourcePut put
                                && ResourceKinds.of(put.kind()).limitsNominations())
                        || (change instanceof Change.ResourceDeleted deleted
                                && ResourceKinds.of(deleted.kind()).limitsNominations()));
    }

    private static boolean releasedSpare(StateTransaction txn, int since) {
        return txn.changes().stream()
                .skip(since)
                .anyMatch(change -> change instanceof Change.AllocationRemoved removed
                        && AllocationStates.isSpare(removed.allocation()));
    }

    /** Names of the nodes that were put, in order. */
    private static Set<String> changedNodes(StateTransaction txn) {
        Set<String> names = new TreeSet<>();
        for (Change change : txn.changes()) {
            if (change instanceof Change.NodePut put) {
                names.add(put.node().getName());
            }
        }
        return names;
    }

    /** Names of the nodes on which something was freed, in order. */
    private static Set<String> freedNodes(StateTransaction txn) {
        Set<String> names = new TreeSet<>();
        for (Change change : txn.changes()) {
            if (change instanceof Change.AllocationRemoved removed) {
                names.add(removed.allocation().getNode());
            }
        }
        return names;
    }

    /** Whether cluster-wide resources may have become available. */
    private static boolean moreOfCluster(StateTransaction txn) {
        return txn.changes().stream()
                .anyMatch(change -> change instanceof Change.AllocationRemoved removed
                        ? ConsumableTable.in(removed.allocation())
                        : change instanceof Change.MetaPut);
    }

    /** Names of the nodes with nominations of newly waiting jobs, in order; they may be bindable already. */
    private static Set<String> awaitedNodes(StateTransaction txn) {
        Set<String> names = new TreeSet<>();
        for (Change change : txn.changes()) {
            if (change instanceof Change.JobPut put
                    && txn.state()
                            .job(put.job().getUid())
                            .filter(JobEntry::awaitsNominations)
                            .isPresent()) {
                txn.state().nominatedFor(put.job().getUid()).forEach(allocation -> names.add(allocation.getNode()));
            }
        }
        return names;
    }

    /** Ends holds that have an allocation on a fenced node. */
    private static void endHoldsOnFenced(StateTransaction txn, String name) {
        if (entry(txn, name).node().getStatus().getFencedMillis() == 0) {
            return;
        }
        TreeSet<String> holds = new TreeSet<>();
        entry(txn, name).allocations().stream()
                .filter(allocation -> !allocation.getHold().isEmpty())
                .filter(allocation -> allocation.getState() == AllocationState.ALLOCATION_STATE_HELD)
                .forEach(allocation -> holds.add(allocation.getHold()));
        for (String hold : holds) {
            Holds.free(txn, txn.state().hold(hold).orElseThrow(), HoldState.HOLD_STATE_RELEASED);
        }
    }

    /** Releases spares on lost or draining nodes, and those whose IMEX channel has become wrong. */
    private static void dropUselessSpares(StateTransaction txn, String name) {
        NodeEntry node = entry(txn, name);
        boolean lost = node.node().getStatus().getState() == NodeState.NODE_STATE_LOST;
        if (lost || node.draining()) {
            node.allocations().stream()
                    .filter(AllocationStates::isSpare)
                    .forEach(allocation -> txn.release(allocation, "node " + name + (lost ? " lost" : " is drained")));
        } else {
            node.allocations().stream()
                    .filter(one -> AllocationStates.isSpare(one) && !ImexChannels.isStillRight(txn.state(), one))
                    .forEach(one -> txn.release(one, "node " + name + " has joined another NVLink domain"));
        }
    }

    private static NodeEntry entry(StateTransaction txn, String name) {
        return txn.state().node(name).orElseThrow();
    }
}
