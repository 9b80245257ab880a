package io.surestate.statemachine.job;

import io.surestate.api.JobGates;
import io.surestate.api.node.AttachConditions;
import io.surestate.api.node.VolumeDeletions;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.PooledAmount;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.SharedVolume;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskRef;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.DomainAmount;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Keeps the shared volume of a job charged exactly once, from its first placement until an agent has deleted it. This class runs during
 * apply.
 *
 * <p>The job carries the charge until it ends, also through the queue. An allocation that still uses the volume carries it next, as
 * after a forced cancel. The last carrier is an allocation without a claim, which orders a member of the pool to delete the volume.
 */
public final class SharedVolumes {
    /** An order has the lowest epoch, so that an agent takes no task of the job for outdated by it. */
    private static final long ORDER_EPOCH = 1;

    private SharedVolumes() {}

    /** Returns what a task of the group requests, with the job's volume. */
    public static Resources request(JobSpec spec, TaskGroup group) {
        return spec.hasSharedVolume()
                ? group.getResources().toBuilder()
                        .setSharedVolume(spec.getSharedVolume())
                        .build()
                : group.getResources();
    }

    /** Returns the volume that the job has, or gets if this command places it. No id is used twice. */
    public static Optional<PooledAmount> amount(StateTransaction txn, Job job) {
        if (!txn.hasLevel(FeatureLevels.SHARED_VOLUMES) || !job.getSpec().hasSharedVolume()) {
            return Optional.empty();
        }
        String id = job.getStatus().getSharedVolumeId();
        return Optional.of(PooledAmount.newBuilder()
                .setPool(job.getSpec().getSharedVolume().getPool())
                .setType(FabricPoolType.FABRIC_POOL_TYPE_SHARED)
                .setBytes(job.getSpec().getSharedVolume().getBytes())
                .setVolume(id.isEmpty() ? job.getUid() + "-" + Long.toHexString(txn.index()) : id)
                .build());
    }

    /** Charges the volume to a job that this command has placed, unless it has one. Its further tasks then request no room. */
    public static void open(StateTransaction txn, Job job) {
        amount(txn, job)
                .filter(_ -> job.getStatus().getSharedVolumeId().isEmpty())
                .ifPresent(volume -> {
                    JobEdit edit = new JobEdit(txn, job);
                    edit.status().setSharedVolumeId(volume.getVolume());
                    setRequest(
                            edit,
                            SharedVolume.newBuilder().setPool(volume.getPool()).build());
                    edit.commit();
                });
    }

    /** Takes its volume from a job, if it has one. */
    static void close(StateTransaction txn, JobEdit edit) {
        if (edit.status().getSharedVolumeId().isEmpty()) {
            return;
        }
        Job job = edit.job().build();
        edit.status().clearSharedVolumeId();
        setRequest(edit, job.getSpec().getSharedVolume());
        TaskRef task = TaskRef.newBuilder()
                .setJobUid(job.getUid())
                .setGroup(job.getSpec().getGroups(0).getName())
                .build();
        passOn(
                txn,
                amount(txn, job).orElseThrow(),
                Allocation.newBuilder().setTenant(job.getTenant()).setTask(task).build());
    }

    private static void setRequest(JobEdit edit, SharedVolume volume) {
        edit.job()
                .getSpecBuilder()
                .getGroupsBuilderList()
                .forEach(group -> group.getResourcesBuilder().setSharedVolume(volume));
    }

    /** Follows the changes of a command with what they mean for volumes. */
    public static void settle(StateTransaction txn) {
        List<DomainAmount> pools = txn.state().domains().all().stream()
                .filter(DomainAmount::isShared)
                .toList();
        if (pools.isEmpty()) {
            return;
        }
        Set<String> jobs = new TreeSet<>();
        boolean nodeChanged = false;
        for (Change change : List.copyOf(txn.changes())) {
            if (change instanceof Change.JobPut put && put.job().getSpec().hasSharedVolume()) {
                jobs.add(put.job().getUid());
            } else if (change instanceof Change.AllocationRemoved removed) {
                volumeOf(removed.allocation()).ifPresent(volume -> {
                    jobs.add(removed.allocation().getTask().getJobUid());
                    released(txn, removed.allocation(), volume);
                });
            }
            nodeChanged |= change instanceof Change.NodePut;
        }
        jobs.forEach(uid -> closeIfUnused(txn, uid));
        if (nodeChanged && pools.stream().anyMatch(pool -> pool.load().releasing() > 0)) {
            allocations(txn.state()).filter(VolumeDeletions::isOrder).toList().forEach(order -> reassign(txn, order));
        }
    }

    /** An order ends with its agent's report of the deletion, or without one if its node is fenced. */
    private static void released(StateTransaction txn, Allocation gone, PooledAmount volume) {
        boolean deleted = VolumeDeletions.isOrder(gone)
                && txn.state()
                        .node(gone.getNode())
                        .filter(SharedVolumes::isFenced)
                        .isEmpty();
        if (volume.getCharged() && !deleted) {
            passOn(txn, volume, gone);
        }
    }

    /** A job that loses its nominations or its hold before its first start has no data to keep. */
    private static void closeIfUnused(StateTransaction txn, String uid) {
        txn.state()
                .job(uid)
                .filter(entry -> JobGates.hasNeverStarted(entry.job()))
                .ifPresent(entry -> {
                    String id = entry.job().getStatus().getSharedVolumeId();
                    if (!id.isEmpty() && holder(txn.state(), id).isEmpty()) {
                        JobEdit edit = new JobEdit(txn, entry.job());
                        close(txn, edit);
                        edit.commit();
                    }
                });
    }

    /** Moves an order from a node that cannot carry it out to one that can. A second deletion does no harm. */
    private static void reassign(StateTransaction txn, Allocation order) {
        PooledAmount volume = order.getPooled(0);
        NodeEntry node = txn.state().node(order.getNode()).orElseThrow();
        if (!(node.ready() && isMember(txn.state(), volume, node))
                && deleter(txn.state(), volume).filter(NodeEntry::ready).isPresent()) {
            txn.release(order, "another node deletes the volume");
            passOn(txn, volume, order);
        }
    }

    /** Charges an allocation that still has the volume, or else orders its deletion. */
    private static void passOn(StateTransaction txn, PooledAmount volume, Allocation owner) {
        Optional<Allocation> holder = holder(txn.state(), volume.getVolume());
        if (holder.isPresent()) {
            Allocation.Builder carrier = holder.get().toBuilder();
            carrier.getPooledBuilderList()
                    .forEach(amount -> amount.setCharged(amount.getVolume().equals(volume.getVolume())));
            txn.put(carrier);
            return;
        }
        deleter(txn.state(), volume)
                .or(() -> lastUser(txn, volume))
                .ifPresent(node -> txn.put(Allocation.newBuilder()
                        .setId(txn.nextId())
                        .setTenant(owner.getTenant())
                        .setTask(owner.getTask().toBuilder().clearAttempt())
                        .setNode(node.node().getName())
                        .setState(AllocationState.ALLOCATION_STATE_RELEASING)
                        .setEpoch(ORDER_EPOCH)
                        .setCreatedMillis(txn.timestampMillis())
                        .setChangedMillis(txn.wallMillis())
                        .setOnLeaseEnd(LeaseEnd.LEASE_END_KEEP)
                        .addPooled(volume.toBuilder().setCharged(true))
                        .setAttachedBy(volume.getVolume())
                        .setReason("its job's shared volume is being deleted")));
    }

    /** Prefers a member that is ready, whose hooks work, and that is not about to be switched off. */
    private static Optional<NodeEntry> deleter(ClusterState state, PooledAmount volume) {
        return state.nodes().stream()
                .filter(node -> isMember(state, volume, node) && !isFenced(node))
                .min(Comparator.comparing((NodeEntry node) -> !node.ready())
                        .thenComparing(node ->
                                AttachConditions.of(node.node().getStatus()).isPresent())
                        .thenComparing(NodeEntry::cordoned));
    }

    /** A pool may have lost all its members while the job ran. */
    private static Optional<NodeEntry> lastUser(StateTransaction txn, PooledAmount volume) {
        return txn.changes().stream()
                .flatMap(change -> change instanceof Change.AllocationRemoved removed
                                && has(removed.allocation(), volume.getVolume())
                        ? txn.state().node(removed.allocation().getNode()).stream()
                        : Stream.empty())
                .filter(node -> !isFenced(node))
                .findFirst();
    }

    private static boolean isMember(ClusterState state, PooledAmount volume, NodeEntry node) {
        return state.domains()
                .get(DomainAmount.poolLabel(volume.getPool()))
                .filter(pool -> pool.hasMember(node.node()))
                .isPresent();
    }

    private static boolean isFenced(NodeEntry node) {
        return node.node().getStatus().getFencedMillis() != 0;
    }

    private static Optional<Allocation> holder(ClusterState state, String id) {
        return allocations(state).filter(allocation -> has(allocation, id)).findFirst();
    }

    private static Stream<Allocation> allocations(ClusterState state) {
        return state.nodes().stream().flatMap(node -> node.allocations().stream());
    }

    private static boolean has(Allocation allocation, String id) {
        return volumeOf(allocation)
                .filter(volume -> volume.getVolume().equals(id))
                .isPresent();
    }

    private static Optional<PooledAmount> volumeOf(Allocation allocation) {
        return allocation.getPooledCount() == 0
                ? Optional.empty()
                : allocation.getPooledList().stream()
                        .filter(amount -> !amount.getVolume().isEmpty())
                        .findFirst();
    }
}
