package io.surestate.scheduler.power;

import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.scheduler.gang.Bisection;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.DomainAmount;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** What a budget would be charged at each level of caps, once what is being released has ended. Immutable. */
final class BudgetLoad {
    private final DomainAmount budget;
    private final List<CappedTask> tasks;
    private final long fixedWatts;

    /** Grants the stops of jobs, and counts each against the {@code minReady} of its service. */
    interface StopPermits {
        boolean tryTake(Job job);
    }

    BudgetLoad(DomainAmount budget, List<CappedTask> tasks) {
        this.budget = budget;
        this.tasks = tasks;
        this.fixedWatts = budget.load().active()
                - tasks.stream().mapToLong(CappedTask::wattsNow).sum();
    }

    DomainAmount budget() {
        return budget;
    }

    long wattsAt(int level) {
        return fixedWatts
                + tasks.stream().mapToLong(task -> task.wattsAt(level)).sum();
    }

    /** Returns the highest level that leaves these watts free, or else the lowest. */
    int level(long freeWatts) {
        return Bisection.last(
                0,
                CappedTask.LEVELS + 1,
                level -> wattsAt(level) + budget.load().nominated() + freeWatts <= budget.allocatable());
    }

    /** Returns the movable jobs that have to leave although all caps are at their floors, the youngest first. */
    List<String> jobsToMove(ClusterState state, StopPermits permits) {
        long excess = wattsAt(0) - budget.allocatable();
        if (excess <= 0) {
            return List.of();
        }
        NavigableMap<String, Long> byJob = new TreeMap<>();
        for (NodeEntry node : state.nodes()) {
            node.allocations().stream()
                    .filter(allocation -> allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND)
                    .forEach(allocation -> byJob.merge(
                            allocation.getTask().getJobUid(), budget.charge(node.node(), allocation), Long::sum));
        }
        tasks.forEach(task ->
                byJob.merge(task.allocation().getTask().getJobUid(), task.wattsAt(0) - task.wattsNow(), Long::sum));
        List<String> moving = new ArrayList<>();
        for (Map.Entry<String, Long> job : byJob.descendingMap().entrySet()) {
            boolean movable = state.job(job.getKey())
                    .map(JobEntry::job)
                    .filter(live ->
                            live.getSpec().getMovable() && live.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING)
                    .isPresent();
            if (!movable || excess <= 0 || job.getValue() <= 0) {
                continue;
            }
            if (permits.tryTake(state.job(job.getKey()).orElseThrow().job())) {
                moving.add(job.getKey());
                excess -= job.getValue();
            }
        }
        return Collections.unmodifiableList(moving);
    }
}
