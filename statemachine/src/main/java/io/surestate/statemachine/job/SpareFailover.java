package io.surestate.statemachine.job;

import io.surestate.api.GroupSize;
import io.surestate.api.task.CheckpointLocations;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskRef;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.decision.StoredText;
import io.surestate.statemachine.state.ConsumableTable;
import io.surestate.statemachine.state.DomainAmount;
import io.surestate.statemachine.state.ImexChannels;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.Verdicts;
import io.surestate.statemachine.state.value.Amounts;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Fails tasks over to spares, atomically with the command that reports their loss. In a gang that keeps running, the
 * task rejoins on a spare at once. A gang that restarts is nominated for its surviving allocations, plus a nearby spare
 * for each lost or evacuated task.
 */
final class SpareFailover {
    private SpareFailover() {}

    /**
     * Nominates all allocations for the next attempt of a stopping job, if there are enough spares.
     *
     * @param goes running tasks that must give up their allocations
     * @return whether it nominated them
     */
    static boolean nominate(StateTransaction txn, String uid, Predicate<Task> goes) {
        StateTransaction branch = txn.branch();
        JobEntry entry = branch.state().job(uid).orElseThrow();
        boolean whole = !HeldJobs.blocksRestart(txn, entry.job())
                && entry.tasks().stream()
                        .filter(task -> task.getState() != TaskState.TASK_STATE_PENDING && !task.getLeaving())
                        .allMatch(task -> stays(task, goes) ? keep(branch, entry, task) : swap(branch, entry, task));
        if (whole) {
            txn.take(branch);
        }
        return whole;
    }

    /** The task joins the gang that lost it, if there is a spare for it. It prefers one near this node. */
    static void rejoin(StateTransaction txn, Task open, String near) {
        JobEntry entry = txn.state().job(open.getJobUid()).orElseThrow();
        StateTransaction branch = txn.branch();
        Optional<Allocation> spare = spare(branch, entry, open, near);
        spare.ifPresent(allocation -> {
            JobEdit.withdrawGrowth(branch, open.getJobUid(), "a spare has joined the gang");
            take(branch, open, allocation);
            if (bindCopy(branch, open, allocation)) {
                updateMasterPort(branch, open.getJobUid());
                txn.take(branch);
            }
        });
    }

    /** Gives a pending task a copy of an allocation that was just released, and returns whether its resources were still free. */
    static boolean bindCopy(StateTransaction txn, Task open, Allocation released) {
        NodeEntry node = txn.state().node(released.getNode()).orElseThrow();
        boolean free = txn.state().consumables().free().covers(ConsumableTable.of(released.getClaim()))
                && fitsDomains(txn, released, DomainAmount::free)
                && node.free().covers(Amounts.of(released.getClaim()));
        if (free) {
            Allocation bound = txn.put(
                    like(txn, released, open, open.getAttempt()).setState(AllocationState.ALLOCATION_STATE_BOUND));
            Tasks.allocate(txn, open, bound);
            NamedPorts.atJoin(txn, txn.state().job(open.getJobUid()).orElseThrow(), List.of(bound));
        }
        return free;
    }

    private static void updateMasterPort(StateTransaction txn, String uid) {
        JobEdit edit = new JobEdit(txn, txn.state().job(uid).orElseThrow().job());
        int port = MasterPorts.atJoin(txn, uid);
        if (port != edit.status().getMasterPort()) {
            edit.status().setMasterPort(port);
            edit.commit();
        }
    }

    /** Handles a further loss after the nomination: uses another spare, or withdraws the whole nomination. */
    static void alsoLost(StateTransaction txn, Task task) {
        JobEntry entry = txn.state().job(task.getJobUid()).orElseThrow();
        Optional<Allocation> nominatedSlots = txn.state().nominatedFor(task.getJobUid()).stream()
                .filter(allocation -> allocation.getTask().getGroup().equals(task.getGroup())
                        && allocation.getTask().getIndex() == task.getIndex())
                // A nomination on another node is unaffected.
                .filter(allocation -> allocation.getNode().equals(task.getNode()))
                .findFirst();
        if (nominatedSlots.isEmpty()) {
            return;
        }
        StateTransaction branch = txn.branch();
        branch.release(nominatedSlots.get(), "task " + Tasks.label(task) + " lost");
        if (swap(branch, entry, task)) {
            txn.take(branch);
        } else {
            JobAllocations.withdraw(txn, task.getJobUid(), StoredText.NO_SPARE_FOR_TASK.in(txn) + Tasks.label(task));
        }
    }

    private static boolean stays(Task task, Predicate<Task> goes) {
        return isStopping(task) && !goes.test(task);
    }

    /** Stopping; its allocation counts until the agent confirms the release. */
    private static boolean isStopping(Task task) {
        return task.getState() == TaskState.TASK_STATE_STOPPING;
    }

    private static boolean keep(StateTransaction txn, JobEntry entry, Task task) {
        return txn.state()
                .allocation(task.getNode(), task.getAllocationId())
                .filter(allocation -> nominate(txn, entry, task, allocation))
                .isPresent();
    }

    private static boolean swap(StateTransaction txn, JobEntry entry, Task task) {
        if (task.getState() != TaskState.TASK_STATE_LOST && !isStopping(task)) {
            return false;
        }
        Optional<Allocation> spare = spare(txn, entry, task, task.getNode());
        spare.ifPresent(allocation -> take(txn, task, allocation));
        return spare.filter(allocation -> nominate(txn, entry, task, allocation))
                .isPresent();
    }

    /** A spare of the task's slice on a healthy node. */
    private static Optional<Allocation> spare(StateTransaction txn, JobEntry entry, Task task, String near) {
        return sparesNear(txn, entry, task, near)
                .filter(allocation -> usable(txn, entry, allocation))
                // Never pick a spare on the node being evacuated.
                .filter(allocation -> !isStopping(task) || !allocation.getNode().equals(task.getNode()))
                .findFirst();
    }

    /** Returns the spares of the task's slice, beginning with those that share the most domains with a node, if that is known. */
    static Stream<Allocation> sparesNear(StateTransaction txn, JobEntry entry, Task task, String node) {
        List<Domain> own = txn.hasLevel(FeatureLevels.SHRINK_BY_DOMAIN) ? domains(txn, node) : List.of();
        return spares(txn, entry, task)
                .sorted(Comparator.comparingInt(spare -> -sharedLevels(own, domains(txn, spare.getNode()))));
    }

    private static List<Domain> domains(StateTransaction txn, String node) {
        return txn.state()
                .node(node)
                .map(entry -> entry.node().getSpec().getDomainsList())
                .orElse(List.of());
    }

    private static int sharedLevels(List<Domain> one, List<Domain> other) {
        int levels = 0;
        while (levels < Math.min(one.size(), other.size()) && one.get(levels).equals(other.get(levels))) {
            levels++;
        }
        return levels;
    }

    /** Releases the spares of a slice that leaves with this task, since it may return in another domain. */
    static void releaseOfSlice(StateTransaction txn, JobEntry entry, Task task) {
        spares(txn, entry, task).toList().forEach(spare -> txn.release(spare, "its slice has left"));
    }

    /** The spares of the task's slice. */
    private static Stream<Allocation> spares(StateTransaction txn, JobEntry entry, Task task) {
        TaskGroup group = entry.group(task.getGroup()).orElseThrow();
        return txn.state().sparesOf(task.getJobUid()).stream()
                .filter(allocation -> allocation.getTask().getGroup().equals(task.getGroup()))
                .filter(allocation ->
                        GroupSize.slice(group, allocation.getTask().getIndex())
                                == GroupSize.slice(group, task.getIndex()));
    }

    static void take(StateTransaction txn, Task task, Allocation spare) {
        txn.release(spare, "taken for task " + Tasks.label(task));
        JobEdit edit =
                new JobEdit(txn, txn.state().job(task.getJobUid()).orElseThrow().job());
        edit.event(JobEventKind.JOB_EVENT_KIND_SWAPPED, task, "moves to " + spare.getNode());
        edit.commit();
    }

    static boolean usable(StateTransaction txn, JobEntry entry, Allocation allocation) {
        NodeEntry node = txn.state().node(allocation.getNode()).orElseThrow();
        return node.schedulableAt(txn.state().meta().getFeatureLevel())
                && (entry.isIndependent(allocation.getTask().getGroup())
                        || !CheckpointLocations.areOnOtherDisk(
                                entry.job(), allocation.getNode(), node.node().getSpec()))
                && ImexChannels.isStillRight(txn.state(), allocation)
                && JobAllocations.hasReadyDevices(txn, node, allocation)
                && (!txn.hasLevel(FeatureLevels.ATTESTATION)
                        || Verdicts.permits(node, entry.job().getSpec(), txn.timeMillis()))
                && allocation.getClaim().getDevicesList().stream()
                        .map(DeviceShare::getOrdinal)
                        .noneMatch(node::quarantined);
    }

    /** May fail if the node lost hardware or is cordoned. */
    static boolean nominate(StateTransaction txn, JobEntry entry, Task task, Allocation like) {
        NodeEntry node = txn.state().node(like.getNode()).orElseThrow();
        boolean ofCluster = txn.state().consumables().nominable().covers(ConsumableTable.of(like.getClaim()));
        if (node.cordoned()
                || !ofCluster
                || !ImexChannels.isStillRight(txn.state(), like)
                || !fitsDomains(txn, like, DomainAmount::nominable)
                || !node.nominable().covers(Amounts.of(like.getClaim()))) {
            return false;
        }
        JobStatus status = entry.job().getStatus();
        int next = status.getAttempt() + (status.getPhase() == JobPhase.JOB_PHASE_NOMINATED ? 0 : 1);
        txn.put(like(txn, like, task, Tasks.nextAttempt(entry, task, next))
                .setState(AllocationState.ALLOCATION_STATE_NOMINATED));
        return true;
    }

    private static boolean fitsDomains(StateTransaction txn, Allocation like, ToLongFunction<DomainAmount> there) {
        return txn.state().domains().lacking(txn.state(), List.of(like), there).isEmpty();
    }

    /** A new allocation for the task with the same node and claim. */
    private static Allocation.Builder like(StateTransaction txn, Allocation allocation, Task task, int attempt) {
        return allocation.toBuilder()
                .setId(txn.nextId())
                .setTask(TaskRef.newBuilder()
                        .setJobUid(task.getJobUid())
                        .setGroup(task.getGroup())
                        .setIndex(task.getIndex())
                        .setAttempt(attempt))
                .setEpoch(txn.index())
                .setSeniority(Seniorities.ofCopy(txn, allocation, task))
                .setCreatedMillis(txn.timestampMillis())
                .setChangedMillis(txn.wallMillis())
                .clearFirstPort()
                .clearPortCount()
                .clearAttachedBy()
                .clearHold()
                .clearReason();
    }
}
