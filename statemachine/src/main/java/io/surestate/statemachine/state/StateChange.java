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
        boolean newSpare = AllocationStates.isSpare(now)
                && state.allocation(now.getNode(), now.getId())
                        .filter(AllocationStates::isSpare)
                        .isEmpty();
        return spares(now, newSpare ? 1 : 0).with(state.nodeTable().with(now));
    }

    private ClusterState spares(Allocation allocation, int more) {
        return more == 0
                ? state
                : state.with(state.jobTable().withSpares(allocation.getTask().getJobUid(), more));
    }

    @Override
    public ClusterState allocationRemoved(Change.AllocationRemoved change) {
        Allocation gone = change.allocation();
        boolean spare = gone.hasTask()
                && state.allocation(gone.getNode(), gone.getId())
                        .filter(AllocationStates::isSpare)
                        .isPresent();
        return spares(gone, spare ? -1 : 0).with(state.nodeTable().without(gone));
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
