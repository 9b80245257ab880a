package io.surestate.scheduler.cluster.memory;

import io.surestate.api.node.AttachConditions;
import io.surestate.api.task.TaskPaths;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.DataSetRoom;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeStatus;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.DataSetRooms;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.PoolMembers;
import io.surestate.statemachine.state.query.ReadyReplicas;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Finds the {@link Change}s between two states, and between two versions of a running job. Pure. */
public final class ChangeDetector {
    /** A node that is not the same in both states. Either side is missing if it was added or removed. */
    public record NodeChange(Optional<NodeEntry> before, Optional<NodeEntry> after) {}

    /** A value that results depend on, and the change that it is if that differs. */
    private record Input<T>(Change change, Function<T, Object> value) {}

    private static final List<Input<ClusterState>> OF_CLUSTER = List.of(
            new Input<>(Change.COUNTABLES, state -> state.meta().getCountablesList()),
            new Input<>(Change.POOLS, PoolMembers::pools),
            new Input<>(Change.ACCELERATORS, state -> state.meta().getAcceleratorsList()),
            new Input<>(Change.JOB_CLASSES, ResourceKinds.JOB_CLASS::in),
            new Input<>(Change.RULES, state -> state.meta().getRulesList()),
            new Input<>(Change.SETTINGS, state -> state.meta().getSettings()),
            new Input<>(Change.QUEUE_SETTINGS, state -> state.meta().getQueueSettings()),
            new Input<>(Change.WALL_CLOCK, ClusterTime.ZERO::timestamp),
            new Input<>(Change.REPLICAS, ReadyReplicas::services));

    private static final List<Input<NodeEntry>> OF_NODE = List.of(
            new Input<>(Change.NODE_SPEC, entry -> entry.node().getSpec()),
            new Input<>(Change.REGISTRATION, NodeEntry::registered),
            new Input<>(Change.ATTESTATION, NodeEntry::attested),
            new Input<>(Change.CORDON, NodeEntry::cordoned),
            new Input<>(Change.AVAILABILITY, NodeEntry::schedulableIgnoringCordon),
            new Input<>(Change.DEVICE_CONDITIONS, NodeEntry::deviceConditions),
            new Input<>(Change.QUARANTINE, entry -> entry.node().getStatus().getQuarantinedList()),
            new Input<>(Change.HUNG_PATHS, entry -> TaskPaths.hung(entry.node().getStatus())),
            new Input<>(
                    Change.ATTACH_CONDITIONS,
                    entry -> AttachConditions.of(entry.node().getStatus())),
            new Input<>(Change.POOL_MEMBER, PoolMembers::member));

    private ChangeDetector() {}

    public static Set<Change> between(ClusterState before, ClusterState after, List<NodeChange> nodes) {
        Set<Change> found = EnumSet.noneOf(Change.class);
        compare(OF_CLUSTER, before, after, found);
        addIf(!after.policy().isSameAs(before.policy()), Change.POLICY, found);
        addIf(!after.domains().definesSameAs(before.domains()), Change.DOMAINS, found);
        addIf(!after.growing().isEmpty(), Change.INCOMPLETE_GANG, found);
        for (NodeChange node : nodes) {
            if (node.before().isEmpty() || node.after().isEmpty()) {
                found.add(Change.NODE);
            } else {
                compare(OF_NODE, node.before().get(), node.after().get(), found);
                addIf(
                        !found.contains(Change.DATA_SET_ROOM)
                                && differInRoom(
                                        node.before().get(), node.after().get(), after),
                        Change.DATA_SET_ROOM,
                        found);
                compareAllocations(
                        before, node.before().get(), after, node.after().get(), found);
            }
        }
        if (found.contains(Change.POOL_MEMBER)) {
            addIf(!PoolMembers.startable(before).equals(PoolMembers.startable(after)), Change.POOLS, found);
        }
        return found;
    }

    /** A new copy that every node could hold changes nothing. */
    private static boolean differInRoom(NodeEntry was, NodeEntry is, ClusterState state) {
        NodeStatus before = was.node().getStatus();
        NodeStatus after = is.node().getStatus();
        if (before.getDataSetRoom().equals(after.getDataSetRoom())) {
            return before.hasDataSetRoom() != after.hasDataSetRoom();
        }
        DataSetRoom smallest = DataSetRooms.smallest(state);
        return !DataSetRooms.decisive(before.getDataSetRoom(), smallest)
                .equals(DataSetRooms.decisive(after.getDataSetRoom(), smallest));
    }

    private static void compareAllocations(
            ClusterState before, NodeEntry was, ClusterState after, NodeEntry is, Set<Change> found) {
        for (Allocation old : was.allocations()) {
            Optional<Allocation> current = is.allocation(old.getId());
            if (current.isEmpty() || current.get().getState() != old.getState()) {
                found.add(PlacementViews.ends(before, old) ? Change.RELEASE : Change.LASTING_ALLOCATION);
            } else {
                addIf(!current.get().getPowerCap().equals(old.getPowerCap()), Change.POWER_CAP, found);
            }
        }
        for (Allocation current : is.allocations()) {
            if (was.allocation(current.getId()).isEmpty()) {
                found.add(PlacementViews.ends(after, current) ? Change.START : Change.LASTING_ALLOCATION);
            }
        }
    }

    /** The queue learns of a job a moment after the state has it, so one that it did not know to run counts as a further start. */
    public static Set<Change> ofRunningJob(Optional<Job> before, Job after) {
        Set<Change> found = EnumSet.noneOf(Change.class);
        addIf(before.isEmpty(), Change.START, found);
        before.ifPresent(old -> {
            addIf(old.getStatus().getExpiresMillis() != after.getStatus().getExpiresMillis(), Change.TIME_LIMIT, found);
            addIf(old.getSpec().getPriority() != after.getSpec().getPriority(), Change.PRIORITY, found);
        });
        return found;
    }

    private static <T> void compare(List<Input<T>> inputs, T before, T after, Set<Change> found) {
        for (Input<T> input : inputs) {
            addIf(!Objects.equals(input.value().apply(before), input.value().apply(after)), input.change(), found);
        }
    }

    private static void addIf(boolean changed, Change change, Set<Change> found) {
        if (changed) {
            found.add(change);
        }
    }
}
