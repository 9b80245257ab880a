package io.surestate.statemachine.state;

import io.surestate.api.GroupSize;
import io.surestate.api.JobGates;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.state.value.HeapSize;
import io.surestate.statemachine.state.value.Invariants;
import io.surestate.statemachine.state.value.JobState;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/** A live job with the tasks of its current attempt. Immutable. */
public final class JobEntry {
    private final Job job;
    private final TaskLayout layout;
    private final PVector<Task> tasks;
    private final Tallies tally;
    private final int wanted;
    private final int wantedSpares;
    private final int wantedIndependent;

    /** Estimated once: commands never change, and an update changes little else. */
    private final long heapBytes;
    /** The number of spares. */
    private final int spares;

    /** The number of nominations. */
    private final int nominations;

    /** The counts of the gang's tasks and of the independent ones. */
    private record Tallies(TaskTally gang, TaskTally independent) {}

    private JobEntry(
            Job job,
            TaskLayout layout,
            PVector<Task> tasks,
            Tallies tally,
            int spares,
            int nominations,
            long heapBytes) {
        this.job = job;
        this.heapBytes = heapBytes;
        this.layout = layout;
        this.tasks = tasks;
        this.tally = tally;
        this.wanted = job.getSpec().getGroupsList().stream()
                .mapToInt(GroupSize::target)
                .sum();
        this.wantedIndependent = job.getSpec().getGroupsList().stream()
                .filter(GroupSize::independent)
                .mapToInt(GroupSize::target)
                .sum();
        this.wantedSpares = job.getSpec().getGroupsList().stream()
                .mapToInt(GroupSize::wantedSpares)
                .sum();
        this.spares = spares;
        this.nominations = nominations;
    }

    private JobEntry(JobEntry before, PVector<Task> tasks, Tallies tally, int spares, int nominations) {
        this.job = before.job;
        this.heapBytes = before.heapBytes;
        this.layout = before.layout;
        this.tasks = tasks;
        this.tally = tally;
        this.wanted = before.wanted;
        this.wantedSpares = before.wantedSpares;
        this.wantedIndependent = before.wantedIndependent;
        this.spares = spares;
        this.nominations = nominations;
    }

    /** A job whose tasks are still to be put, each one. */
    static JobEntry of(Job job) {
        TaskLayout layout = new TaskLayout(job);
        return of(job, layout, Collections.nCopies(layout.size(), Task.getDefaultInstance()));
    }

    /** A job with tasks in any order; gaps are filled with an empty task. */
    static JobEntry loaded(Job job, List<Task> tasks) {
        TaskLayout layout = new TaskLayout(job);
        Task[] placed = new Task[layout.size()];
        Arrays.fill(placed, Task.getDefaultInstance());
        for (Task task : tasks) {
            placed[positionOf(layout, task)] = task;
        }
        return of(job, layout, List.of(placed));
    }

    private static JobEntry of(Job job, TaskLayout layout, List<Task> tasks) {
        // An array is charged for one element in advance, so that it always makes progress.
        long bytes = job.getStatus().hasArray() ? HeapSize.ofSubmitted(job) : HeapSize.of(job.getSpec());
        Tallies tally =
                new Tallies(TaskTally.of(layout.select(tasks, false)), TaskTally.of(layout.select(tasks, true)));
        return new JobEntry(job, layout, TreePVector.from(tasks), tally, 0, 0, bytes);
    }

    public Job job() {
        return job;
    }

    /** Groups in the order of the spec, then by index. */
    public List<Task> tasks() {
        return tasks;
    }

    /** Returns the tasks that are not independent, in the same order. */
    public List<Task> gangTasks() {
        return layout.select(tasks, false);
    }

    public List<Task> independentTasks() {
        return layout.select(tasks, true);
    }

    /** Returns whether the tasks of this group restart alone. */
    public boolean isIndependent(String group) {
        return layout.hasIndependent() && layout.position(group, 0).stream().anyMatch(layout::isIndependent);
    }

    public boolean hasIndependent() {
        return layout.hasIndependent();
    }

    /** Returns whether some tasks are not independent. */
    public boolean hasGang() {
        return !hasIndependent() || tally.gang().size() > 0;
    }

    /** Returns whether an independent task has an allocation. */
    public boolean runsIndependent() {
        return tally.independent().live() > 0;
    }

    public Optional<Task> task(String group, int index) {
        OptionalInt at = layout.position(group, index);
        return at.isPresent() ? Optional.of(tasks.get(at.getAsInt())) : Optional.empty();
    }

    /** A task's position in {@link #tasks()}. */
    public OptionalInt position(String group, int index) {
        return layout.position(group, index);
    }

    public int count(TaskState state) {
        return tally.gang().count(state) + tally.independent().count(state);
    }

    /** The number of the gang's tasks in a terminal state. */
    public int finalTasks() {
        return tally.gang().ended();
    }

    /** Unallocated tasks: all while the job is pending, those that have not joined while it runs. */
    public int openTasks() {
        return count(TaskState.TASK_STATE_PENDING);
    }

    /** Whether the attempt has begun and no task of it is allocated any more. A restart in place does not wait for independent tasks. */
    public boolean allFinal() {
        if (!hasIndependent()) {
            return finalTasks() > 0 && tally.gang().live() == 0;
        }
        return switch (state()) {
            case PENDING, NOMINATED, NOMINATED_IN_PLACE -> false;
            case RESTARTING_IN_PLACE -> tally.gang().live() == 0;
            default -> tally.gang().live() == 0 && !runsIndependent();
        };
    }

    /** Whether every allocated task of the gang has started. A job without a gang starts with its first task. */
    public boolean allStarted() {
        TaskTally gang = tally.gang();
        return hasGang()
                ? gang.started() > 0 && gang.started() + gang.open() == gang.size()
                : job.getStatus().getRunStartedMillis() != 0
                        || tally.independent().started() > 0;
    }

    public JobState state() {
        return JobState.of(job);
    }

    /** Whether the gang restarts in place, and waits for the scheduler to place its missing tasks. */
    public boolean wantsReplacements() {
        return state() == JobState.NOMINATED_IN_PLACE
                && job.getStatus().getRestart().getMissingTasks() > 0;
    }

    /** Whether the gang restarts in place, and would rather leave the nodes of a coming reservation. */
    public boolean wantsToMove() {
        return state() == JobState.NOMINATED_IN_PLACE
                && job.getStatus().getRestart().getMoveUntilMillis() != 0;
    }

    /** Whether the gang wants replacements or a move, or runs below its desired tasks or spares while no growth is nominated.
     * Once a task of the gang has ended, only independent tasks join. */
    public boolean wantsMore() {
        return wantsReplacements() || wantsToMove() || wantsToGrow();
    }

    private boolean wantsToGrow() {
        return job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                && nominations == 0
                && !job.getStatus().getCompleting()
                && !job.getStatus().hasArray()
                && !JobGates.isRemote(job)
                && (lacksIndependent() || (finalTasks() == 0 && (wantsTasks() || spares < wantedSpares)));
    }

    private boolean lacksIndependent() {
        return tally.independent().size() - tally.independent().open() < wantedIndependent;
    }

    /** Whether the gang runs, and has nominations for further tasks or spares. */
    public boolean awaitsGrowth() {
        return nominations > 0 && job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING;
    }

    /** Whether the job's nominations are bound once their resources are free. Those of a gang that still stops are not. */
    public boolean awaitsNominations() {
        return job.getStatus().getPhase() == JobPhase.JOB_PHASE_NOMINATED || awaitsGrowth();
    }

    /** Whether fewer tasks are allocated than desired. */
    public boolean wantsTasks() {
        return tasks.size() - openTasks() < wanted;
    }

    /** Without its tasks. */
    long heapBytes() {
        return heapBytes;
    }

    int spares() {
        return spares;
    }

    JobEntry withSpares(int kept) {
        return new JobEntry(this, tasks, tally, kept, nominations);
    }

    int nominations() {
        return nominations;
    }

    JobEntry withNominations(int count) {
        return new JobEntry(this, tasks, tally, spares, count);
    }

    public Optional<TaskGroup> group(String name) {
        return job.getSpec().getGroupsList().stream()
                .filter(group -> group.getName().equals(name))
                .findFirst();
    }

    /** The highest checkpoint step reported by all allocated tasks, except those leaving; 0 = none. */
    public long commonStep() {
        return tally.gang().lowestStep();
    }

    JobEntry with(Job changed) {
        return new JobEntry(changed, layout, tasks, tally, spares, nominations, heapBytes);
    }

    JobEntry with(Task task) {
        int at = positionOf(layout, task);
        Task before = tasks.get(at);
        Tallies changed = layout.isIndependent(at)
                ? new Tallies(tally.gang(), tally.independent().replacing(before, task))
                : new Tallies(tally.gang().replacing(before, task), tally.independent());
        return new JobEntry(this, tasks.with(at, task), changed, spares, nominations);
    }

    private static int positionOf(TaskLayout layout, Task task) {
        OptionalInt at = layout.position(task.getGroup(), task.getIndex());
        Invariants.check(
                at.isPresent(), "job %s has no task %s/%d", task.getJobUid(), task.getGroup(), task.getIndex());
        return at.getAsInt();
    }
}
