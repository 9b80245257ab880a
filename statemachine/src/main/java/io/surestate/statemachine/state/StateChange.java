package io.surestate.statemachine.state;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.statemachine.state.value.AllocationStates;

/** Applies each kind of change to a state. */
record StateChange(ClusterState state) implements Change.Visitor<ClusterState> {
    @Override
    public ClusterState meta(Change.MetaPut change) {
        return state.with(change.meta());
    }

    @Override
    public ClusterState job(Change.JobPut change) {
        JobTable jobs = state.jobTable().with(change.job());
        boolean isNew = jobs.byUid().size() > state.jobTable().byUid().size();
        return isNew
                ? state.with(
                        jobs,
                        state.footprints().with(jobs.job(change.job().getUid()).orElseThrow()))
                : state.with(jobs);
    }

    @Override
    public ClusterState jobFinished(Change.JobFinished change) {
        JobEntry entry = state.job(change.job().getUid()).orElseThrow();
        return state.with(state.jobTable().without(entry), state.footprints().without(entry));
    }

    @Override
    public ClusterState jobEvent(Change.JobEventAppended change) {
        return state;
    }

    @Override
    public ClusterState task(Change.TaskPut change) {
        return state.with(state.jobTable().with(change.task()));
    }

    @Override
    public ClusterState taskArchived(Change.TaskArchived change) {
        return state;
    }

    @Override
    public ClusterState node(Change.NodePut change) {
        return state.with(state.nodeTable().with(change.node()));
    }

    @Override
    public ClusterState nodeRemoved(Change.NodeRemoved change) {
        return state.with(state.nodeTable().without(change.name()));
    }

    @Override
    public ClusterState allocation(Change.AllocationPut change) {
        Allocation now = change.allocation();
        if (ConsumableTable.in(now)) {
            AllocationState before = state.allocation(now.getNode(), now.getId())
                    .map(Allocation::getState)
                    .orElse(AllocationState.ALLOCATION_STATE_UNSPECIFIED);
            state.consumables().check(now, before);
        }
        if (!state.domains().isEmpty()) {
            state.domains().check(state, now);
        }
        return counting(now).with(state.nodeTable().with(now));
    }

    /** Updates the numbers of spares and nominations of the job that owns a changed allocation. */
    private ClusterState counting(Allocation now) {
        if (!now.hasTask()) {
            return state;
        }
        Allocation before = state.allocation(now.getNode(), now.getId()).orElse(Allocation.getDefaultInstance());
        String uid = now.getTask().getJobUid();
        int spares = Boolean.compare(AllocationStates.isSpare(now), AllocationStates.isSpare(before));
        int nominations = Boolean.compare(AllocationStates.isNomination(now), AllocationStates.isNomination(before));
        JobTable jobs = spares == 0 ? state.jobTable() : state.jobTable().withSpares(uid, Integer.signum(spares));
        if (nominations != 0) {
            return state.with(jobs.withNominations(uid, Integer.signum(nominations)));
        }
        return spares == 0 ? state : state.with(jobs);
    }

    @Override
    public ClusterState allocationRemoved(Change.AllocationRemoved change) {
        Allocation gone = change.allocation();
        Allocation released = gone.getState() == AllocationState.ALLOCATION_STATE_RELEASED
                ? gone
                : gone.toBuilder()
                        .setState(AllocationState.ALLOCATION_STATE_RELEASED)
                        .build();
        return counting(released).with(state.nodeTable().without(gone));
    }

    @Override
    public ClusterState hold(Change.HoldPut change) {
        return state.with(state.holdTable().with(change.hold()));
    }

    @Override
    public ClusterState holdRemoved(Change.HoldRemoved change) {
        return state.with(state.holdTable().without(change.id()));
    }

    @Override
    public ClusterState resource(Change.ResourcePut change) {
        return state.with(state.resources().with(change.kind(), change.name(), change.object()));
    }

    @Override
    public ClusterState resourceDeleted(Change.ResourceDeleted change) {
        return state.with(state.resources().without(change.kind(), change.name()));
    }

    @Override
    public ClusterState outcome(Change.OutcomePut change) {
        return state.with(state.requests().with(change.outcome()));
    }

    @Override
    public ClusterState outcomeRemoved(Change.OutcomeRemoved change) {
        return state.with(state.requests().without(change.key()));
    }

    @Override
    public ClusterState jobTrimmed(Change.JobTrimmed change) {
        return state;
    }

    @Override
    public ClusterState lossesSummed(Change.LossesSummed change) {
        return state;
    }

    @Override
    public ClusterState usageSummed(Change.UsageSummed change) {
        return state;
    }

    @Override
    public ClusterState capacity(Change.CapacityChanged change) {
        return state;
    }

    @Override
    public ClusterState historyDeleted(Change.HistoryDeleted change) {
        return state;
    }
}
