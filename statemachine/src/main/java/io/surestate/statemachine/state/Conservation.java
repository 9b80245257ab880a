package io.surestate.statemachine.state;

import io.surestate.api.GroupSize;
import io.surestate.api.JobGates;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.HoldState;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskRef;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.state.value.AllocationStates;
import io.surestate.statemachine.state.value.Counts;
import io.surestate.statemachine.state.value.Invariants;
import io.surestate.statemachine.state.value.JobState;
import io.surestate.statemachine.state.value.PendingJob;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that no resource is double-allocated or leaked: per node, as sets, what is free, held, bound, releasing,
 * nominated and quarantined adds up to capacity; each placed task has its allocation and each allocation its owner; and
 * every index matches the entities.
 */
public final class Conservation {
    /** Tasks whose allocation is BOUND. */
    private static final Set<TaskState> PLACED =
            EnumSet.of(TaskState.TASK_STATE_ALLOCATED, TaskState.TASK_STATE_STARTING, TaskState.TASK_STATE_RUNNING);

    /** Above this many users of cluster-wide resources, only {@link #problems} recounts them. */
    private static final int TAKERS_COUNTED_MAX = 1_000;

    private Conservation() {}

    /** Describes all invariant violations. Walks the whole state. */
    public static List<String> problems(ClusterState state) {
        List<String> found = new ArrayList<>();
        state.nodes().forEach(node -> nodeProblems(state, node, found));
        state.jobs().forEach(job -> jobProblems(state, job, found));
        state.holds().forEach(hold -> holdProblems(state, hold, found));
        countProblems(state, found);
        found.addAll(ImexChannels.problems(state));
        expect(
                found,
                state.domains().equals(DomainTable.of(state.resources(), state.nodes(), state.jobs())),
                "use of budgets and fabric pools");
        expect(found, state.quotas().countsSameAs(QuotaTable.of(state)), "usage of quotas and class limits");
        found.addAll(new ConsumableAudit(state.nodes().stream()
                        .flatMap(node -> node.allocations().stream())
                        .toList())
                .problems(state));
        return found;
    }

    /** Recounts the nodes touched by one entry; the cost is independent of the state's size. */
    public static void checkTouched(ClusterState state, List<Change> changes) {
        Set<String> nodes = new LinkedHashSet<>();
        for (Change change : changes) {
            if (change instanceof Change.AllocationPut put) {
                nodes.add(put.allocation().getNode());
            } else if (change instanceof Change.AllocationRemoved removed) {
                nodes.add(removed.allocation().getNode());
            } else if (change instanceof Change.NodePut put) {
                nodes.add(put.node().getName());
            }
        }
        for (String name : nodes) {
            List<String> problems = new NodeAudit(state.node(name).orElseThrow()).problems();
            Invariants.check(problems.isEmpty(), "conservation on node %s: %s", name, problems);
        }
        if (changes.stream().anyMatch(Conservation::ofCluster)
                && state.consumables().takers() <= TAKERS_COUNTED_MAX) {
            List<String> problems = new ConsumableAudit(state.takersOfCluster()).problems(state);
            Invariants.check(problems.isEmpty(), "conservation of countables: %s", problems);
        }
    }

    private static boolean ofCluster(Change change) {
        return change instanceof Change.AllocationPut put
                ? ConsumableTable.in(put.allocation())
                : change instanceof Change.AllocationRemoved removed && ConsumableTable.in(removed.allocation());
    }

    private static void nodeProblems(ClusterState state, NodeEntry node, List<String> found) {
        String name = node.node().getName();
        found.addAll(new NodeAudit(node).problems());
        expect(found, node.cordoned() == state.cordonedNodes().contains(node), "index of cordoned nodes, " + name);
        boolean probation = node.probationEndsMillis() != Long.MAX_VALUE;
        expect(found, probation == state.nodesOnProbation().contains(node), "index of probations, " + name);
        boolean quarantines = node.node().getStatus().getQuarantinedCount() > 0;
        expect(found, quarantines == state.nodesWithQuarantines().contains(name), "index of quarantines, " + name);
        for (Allocation allocation : node.allocations()) {
            expect(found, allocation.getNode().equals(name), "allocation " + allocation.getId() + " on " + name);
            expect(
                    found,
                    hasOwner(state, allocation),
                    "owner of " + allocation.getState() + " allocation " + allocation.getId());
        }
    }

    private static boolean hasOwner(ClusterState state, Allocation allocation) {
        boolean named = allocation.getOwnerCase() == Allocation.OwnerCase.NAME;
        boolean indexed = !named
                || state.named(allocation.getTenant(), allocation.getName()).contains(allocation);
        return indexed
                && switch (allocation.getState()) {
                    case ALLOCATION_STATE_HELD ->
                        AllocationStates.isSpare(allocation)
                                ? isOwnedSpare(state, allocation)
                                : state.heldBy(allocation.getHold()).contains(allocation)
                                        && state.hold(allocation.getHold())
                                                .filter(hold -> hold.getState() == HoldState.HOLD_STATE_STANDING)
                                                .isPresent();
                    case ALLOCATION_STATE_NOMINATED -> named || nominee(state, allocation);
                    case ALLOCATION_STATE_BOUND -> named || owningTask(state, allocation, PLACED);
                    // The allocations of a force-cancelled job outlive it.
                    case ALLOCATION_STATE_RELEASING ->
                        named
                                || !owningTask(
                                        state,
                                        allocation,
                                        EnumSet.complementOf(EnumSet.of(TaskState.TASK_STATE_STOPPING)));
                    default -> false;
                };
    }

    private static boolean nominee(ClusterState state, Allocation allocation) {
        String uid = allocation.getTask().getJobUid();
        return state.nominatedFor(uid).contains(allocation)
                && state.job(uid)
                        .filter(job -> switch (job.state()) {
                            case NOMINATED, NOMINATED_IN_PLACE, RESTARTING, RESTARTING_IN_PLACE -> true;
                            case RUNNING -> mayJoin(job, allocation.getTask());
                            default -> false;
                        })
                        .isPresent();
    }

    /** Whether a running gang can take a spare, or this task in this attempt. */
    private static boolean mayJoin(JobEntry job, TaskRef ref) {
        return job.finalTasks() == 0
                && job.task(ref.getGroup(), ref.getIndex())
                        .map(task -> task.getState() == TaskState.TASK_STATE_PENDING
                                && task.getAttempt() == ref.getAttempt())
                        .orElse(true);
    }

    /** Whether a spare belongs to a job that has allocations. */
    private static boolean isOwnedSpare(ClusterState state, Allocation spare) {
        TaskRef ref = spare.getTask();
        return state.sparesOf(ref.getJobUid()).contains(spare)
                && state.job(ref.getJobUid())
                        .filter(job -> job.job().getStatus().getPhase() != JobPhase.JOB_PHASE_PENDING)
                        .flatMap(job -> job.group(ref.getGroup()))
                        .filter(group -> GroupSize.isSpare(group, ref.getIndex()))
                        .isPresent();
    }

    private static boolean owningTask(ClusterState state, Allocation allocation, Set<TaskState> states) {
        TaskRef ref = allocation.getTask();
        return state.job(ref.getJobUid())
                .flatMap(job -> job.task(ref.getGroup(), ref.getIndex()))
                .filter(task -> task.getAttempt() == ref.getAttempt())
                .filter(task -> task.getAllocationId().equals(allocation.getId()))
                .filter(task -> states.contains(task.getState()))
                .isPresent();
    }

    private static void holdProblems(ClusterState state, Hold hold, List<String> found) {
        boolean isActive = hold.getState() == HoldState.HOLD_STATE_STANDING;
        int kept = state.heldBy(hold.getId()).size();
        expect(found, isActive || kept == 0, "hold " + hold.getId() + " is over and keeps " + kept);
        expect(found, kept <= hold.getAllocations(), "hold " + hold.getId() + " keeps " + kept);
    }

    private static void jobProblems(ClusterState state, JobEntry entry, List<String> found) {
        Job job = entry.job();
        JobPhase phase = job.getStatus().getPhase();
        String uid = job.getUid();
        expect(found, !JobTable.isFinished(phase), "live job " + uid + " is " + phase);
        expect(found, !entry.allFinal(), "live job " + uid + " has only tasks that are over");
        expect(
                found,
                state.liveJob(job.getTenant(), job.getName())
                        .filter(named -> named == entry)
                        .isPresent(),
                "name of job " + uid);
        expect(
                found,
                JobGates.isSchedulable(job) == state.pending().contains(PendingJob.of(job)),
                "line of pending jobs, job " + uid);
        for (Task task : entry.tasks()) {
            taskProblems(state, entry, task, found);
        }
        expect(
                found,
                entry.wantsMore() == state.growing().contains(PendingJob.of(job)),
                "line of growing jobs, job " + uid);
        expect(found, entry.spares() == state.sparesOf(uid).size(), "spares of job " + uid);
        expect(found, entry.nominations() == state.nominatedFor(uid).size(), "nominations of job " + uid);
        expect(
                found,
                job.getStatus().getArray().getActive() == state.elements(job).size(),
                "elements of job " + uid);
        expect(
                found,
                job.getStatus().getArray().getThrottled()
                        == state.elements(job).stream()
                                .filter(element -> element.job().getStatus().getThrottled())
                                .count(),
                "throttled elements of job " + uid);
    }

    private static void taskProblems(ClusterState state, JobEntry entry, Task task, List<String> found) {
        Job job = entry.job();
        JobPhase phase = job.getStatus().getPhase();
        String label = "task " + task.getGroup() + "/" + task.getIndex() + " of " + job.getUid() + " is "
                + task.getState() + " in phase " + phase;
        Optional<AllocationState> alloc =
                state.allocation(task.getNode(), task.getAllocationId()).map(Allocation::getState);
        boolean waits = phase == JobPhase.JOB_PHASE_PENDING || phase == JobPhase.JOB_PHASE_NOMINATED;
        expect(
                found,
                alloc.filter(AllocationState.ALLOCATION_STATE_BOUND::equals).isPresent()
                        == PLACED.contains(task.getState()),
                label + ", allocation " + alloc);
        expect(
                found,
                alloc.filter(AllocationState.ALLOCATION_STATE_RELEASING::equals).isPresent()
                        == (task.getState() == TaskState.TASK_STATE_STOPPING),
                label + ", allocation " + alloc);
        boolean open = task.getState() == TaskState.TASK_STATE_PENDING;
        boolean alone = entry.group(task.getGroup())
                .filter(GroupSize::changesWhileRunning)
                .isPresent();
        boolean independent = entry.isIndependent(task.getGroup());
        // The gang's next attempt stays open while the independent tasks of a restart in place that was given up are
        // stopping.
        boolean givenUp = entry.state() == JobState.RESTARTING && entry.runsIndependent();
        boolean mustBeOpen = (waits && !(independent && entry.state().restartsInPlace())) || JobGates.isRemote(job);
        expect(found, mustBeOpen ? open : (!open || alone || givenUp), label);
        boolean stopsAll = entry.state() != JobState.RUNNING && !entry.state().restartsInPlace();
        expect(found, !(independent && stopsAll && PLACED.contains(task.getState())), label + ", and runs on");
        expect(
                found,
                alone || task.getAttempt() == job.getStatus().getAttempt(),
                label + ", attempt " + task.getAttempt());
    }

    private static void countProblems(ClusterState state, List<String> found) {
        Counts counts = state.counts();
        expect(found, counts.liveJobs() == state.jobs().size(), "live jobs " + counts);
        expect(
                found,
                counts.pendingJobs()
                        == state.jobs().stream()
                                .filter(entry -> entry.job().getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING)
                                .count(),
                "pending jobs " + counts);
        expect(
                found,
                counts.liveTasks()
                        == state.jobs().stream()
                                .mapToInt(job -> job.tasks().size())
                                .sum(),
                "live tasks " + counts);
        expect(
                found,
                state.jobTable().bytes()
                        == state.jobs().stream().mapToLong(JobEntry::heapBytes).sum(),
                "bytes of live jobs " + counts);
        expect(
                found,
                counts.allocations()
                        == state.nodes().stream()
                                .mapToInt(node -> node.allocations().size())
                                .sum(),
                "allocations " + counts);
    }

    private static void expect(List<String> found, boolean holds, String what) {
        if (!holds) {
            found.add(what);
        }
    }
}
