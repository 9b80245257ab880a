package io.surestate.statemachine.decision;

import io.surestate.api.Roles;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.Task;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.value.Ids;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A transaction on the state for one command. Changes are visible within the transaction at once; dropping it rolls
 * them back. Not thread-safe.
 */
public final class StateTransaction {
    private final ApplyContext context;
    private final String principal;
    private final List<Change> changes = new ArrayList<>();
    private ClusterState state;
    private int nextOrdinal;

    public StateTransaction(ClusterState state, ApplyContext context) {
        this(state, context, "");
    }

    /** @param principal of the command */
    public StateTransaction(ClusterState state, ApplyContext context, String principal) {
        this.principal = principal;
        this.state = state;
        this.context = context;
        this.nextOrdinal = context.firstOrdinal();
    }

    /** The state with the changes made so far. */
    public ClusterState state() {
        return state;
    }

    /** Log index of the entry: the revision of everything it writes. */
    public long index() {
        return context.index();
    }

    /** Wall-clock time, for display only. */
    public long wallMillis() {
        return context.wallMillis();
    }

    /** Cluster time of the entry. */
    public long timeMillis() {
        return context.timeMillis();
    }

    /** What is recorded as "created", "finished" and the like. It follows the wall clock: never count a deadline from it. */
    public long timestampMillis() {
        return timeMillis() + wallOffsetMillis();
    }

    /** A timestamp minus cluster time; 0 below {@link FeatureLevels#WALL_CLOCK_TIMESTAMPS}. */
    public long wallOffsetMillis() {
        return state.meta().getWallOffsetMillis();
    }

    /** Whether the cluster's feature level was raised to this one. */
    public boolean hasLevel(int level) {
        return state.meta().getFeatureLevel() >= level;
    }

    /** Who sent the command; empty for the cluster itself, without authentication, and below {@link FeatureLevels#ACTING_PRINCIPALS}. */
    public String actingPrincipal() {
        return hasLevel(FeatureLevels.ACTING_PRINCIPALS)
                        && !principal.equals(Roles.LEADER)
                        && !principal.equals(Roles.ANONYMOUS)
                ? principal
                : "";
    }

    /** Returns the principal that a hold or a named allocation records for a change. */
    public String leaseActor() {
        return hasLevel(FeatureLevels.LEASES) ? actingPrincipal() : "";
    }

    /** A live view of the changes made so far. */
    public List<Change> changes() {
        return Collections.unmodifiableList(changes);
    }

    /** Ordinal of the next id that the entry makes. */
    public int nextOrdinal() {
        return nextOrdinal;
    }

    public String nextId() {
        return Ids.of(index(), nextOrdinal++);
    }

    /** Leaves the next ids unused. */
    public void skipIds(int count) {
        nextOrdinal += count;
    }

    public void add(Change change) {
        state = state.apply(change);
        changes.add(change);
    }

    public Task put(Task.Builder task) {
        Task done = task.setRevision(index()).build();
        add(new Change.TaskPut(done));
        return done;
    }

    public Node put(Node.Builder node) {
        Node done = node.setRevision(index()).build();
        add(new Change.NodePut(done));
        return done;
    }

    public Allocation put(Allocation.Builder allocation) {
        Allocation done = stamped(allocation);
        add(new Change.AllocationPut(done));
        return done;
    }

    public Hold put(Hold.Builder hold) {
        Hold done = hold.setRevision(index()).build();
        add(new Change.HoldPut(done));
        return done;
    }

    /** Moves a live allocation to another state. */
    public Allocation move(Allocation allocation, AllocationState to, String reason) {
        return put(allocation.toBuilder()
                .setState(to)
                .setReason(reason)
                .setChangedBy(allocation.hasTask() ? "" : leaseActor())
                .setChangedMillis(wallMillis()));
    }

    /** Removes an allocation from the ledger and frees its resources. */
    public void release(Allocation allocation, String reason) {
        release(allocation, reason, allocation.hasTask() ? "" : leaseActor());
    }

    /** Releases an allocation, and records who caused that. */
    public void release(Allocation allocation, String reason, String by) {
        add(new Change.AllocationRemoved(stamped(allocation.toBuilder()
                .setState(AllocationState.ALLOCATION_STATE_RELEASED)
                .setReason(reason)
                .setChangedBy(by)
                .setChangedMillis(wallMillis()))));
    }

    private Allocation stamped(Allocation.Builder allocation) {
        if (hasLevel(FeatureLevels.USAGE_SUMS) && allocation.getChangedMillis() == wallMillis()) {
            allocation.setChangedClusterMillis(timeMillis());
        }
        return allocation.setRevision(index()).build();
    }

    /** Starts a nested transaction; {@link #take} commits it. */
    public StateTransaction branch() {
        return new StateTransaction(
                state,
                new ApplyContext(
                        context.index(), context.term(), context.timeMillis(), context.wallMillis(), nextOrdinal),
                principal);
    }

    /** Commits a nested transaction of this one. */
    public void take(StateTransaction branch) {
        state = branch.state;
        nextOrdinal = branch.nextOrdinal;
        changes.addAll(branch.changes);
    }
}
