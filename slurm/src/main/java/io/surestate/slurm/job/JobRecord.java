package io.surestate.slurm.job;

import io.surestate.api.ClockSteps;
import io.surestate.api.ElementName;
import io.surestate.api.JobNumbers;
import io.surestate.api.Terminations;
import io.surestate.api.WaitReasons;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskUsage;
import io.surestate.api.v1.Termination;
import io.surestate.command.connect.Session;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.batch.Components;
import io.surestate.slurm.batch.SbatchJob;
import io.surestate.slurm.batch.SlurmPriority;
import io.surestate.slurm.format.Tres;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Describes one line of squeue or sacct: a job, or elements of an array that have no job. It fetches tasks and history only when
 * asked.
 */
public final class JobRecord {
    private final Job job;
    private final String indices;
    private final ClusterQueries cluster;
    private Optional<List<Task>> tasks = Optional.empty();
    private Optional<Integer> component = Optional.empty();
    private Optional<JobRun> run = Optional.empty();
    private Optional<List<Allocation>> allocations = Optional.empty();
    private long eligibleMillis = -1;

    /**
     * Creates the line of a job, or of elements of an array.
     *
     * @param indices are, for an array, the elements that this stands for: {@code 7} or {@code [7-9]}
     */
    public JobRecord(Job job, String indices, ClusterQueries cluster) {
        this.job = job;
        this.indices = indices;
        this.cluster = cluster;
    }

    public Job job() {
        return job;
    }

    public ClusterQueries cluster() {
        return cluster;
    }

    public String user() {
        return cluster.userOf(job);
    }

    public TaskGroup group() {
        return job.getSpec().getGroups(0);
    }

    public String arrayId() {
        return JobNumbers.of(job.hasElement() ? job.getElement().getArrayUid() : job.getUid());
    }

    /** Returns the index or indices in the array, or an empty string outside arrays. */
    public String index() {
        return job.hasElement() ? Integer.toString(job.getElement().getIndex()) : indices;
    }

    public String id() {
        return index().isEmpty()
                ? arrayId() + component.map(offset -> "+" + offset).orElse("")
                : arrayId() + "_" + index();
    }

    /** Returns the component's position, if this line is from {@link #components} of a heterogeneous job. */
    public Optional<Integer> component() {
        return component;
    }

    /** Returns a line for each component of a heterogeneous job, and otherwise this one. */
    public List<JobRecord> components() {
        List<JobSpec> parts = Components.split(job.getSpec());
        if (parts.size() == 1) {
            return List.of(this);
        }
        List<JobRecord> lines = new ArrayList<>();
        for (JobSpec part : parts) {
            JobRecord line = new JobRecord(job.toBuilder().setSpec(part).build(), indices, cluster);
            line.component = Optional.of(lines.size());
            line.run = Optional.of(run());
            line.tasks = Optional.of(tasks().stream()
                    .filter(task -> line.hasGroup(task.getGroup()))
                    .toList());
            lines.add(line);
        }
        return Collections.unmodifiableList(lines);
    }

    /**
     * Returns the {@link #components} if each has a name of its own like {@code worker-0}, as TorchX names replicas, and otherwise
     * this line.
     */
    public List<JobRecord> replicas() {
        List<JobSpec> parts = Components.split(job.getSpec());
        long names = parts.stream()
                .map(part -> ClusterQueries.nameOf(job.toBuilder().setSpec(part).build()))
                .filter(name -> name.matches(".+-[0-9]+"))
                .distinct()
                .count();
        return names == parts.size() ? components() : List.of(this);
    }

    private boolean hasGroup(String name) {
        return component.isEmpty() || group().getName().equals(name);
    }

    public SlurmState state() {
        return run.isPresent() ? run.get().state() : SlurmState.of(job);
    }

    /** Returns the {@link #state}, but with Slurm's flag for a special hold. */
    SlurmState shownState() {
        return state() == SlurmState.PENDING && job.getStatus().getSpecialExit() ? SlurmState.SPECIAL_EXIT : state();
    }

    int priority() {
        return SlurmPriority.shown(job.getSpec());
    }

    /** As in Slurm, an element that has no job yet has the number of its array. */
    String number() {
        return JobNumbers.of(
                ElementName.parse(job.getUid()).map(ElementName::array).orElse(job.getUid()));
    }

    /** Returns a line for each time that the job was queued, oldest first. */
    List<JobRecord> runs() {
        return allRuns().stream()
                .map(each -> {
                    JobRecord line = new JobRecord(job, indices, cluster);
                    line.run = Optional.of(each);
                    return line;
                })
                .toList();
    }

    private List<JobRun> allRuns() {
        return indices.isEmpty()
                ? JobRun.of(
                        job, job.getStatus().getAttempt() > 1 ? cluster.jobs().events(job) : List.of())
                : List.of(JobRun.neverStarted(job));
    }

    /** Returns the job's last run, unless this line is from {@link #runs}. */
    public JobRun run() {
        if (run.isEmpty()) {
            List<JobRun> runs = allRuns();
            run = Optional.of(runs.getLast());
        }
        return run.orElseThrow();
    }

    /** Returns a run with the start and end of {@link #run}. The status tells those of most live jobs, which saves a request for their events. */
    JobRun times() {
        JobStatus status = job.getStatus();
        boolean told = state() == SlurmState.PENDING
                || (!state().isFinal() && status.getRunStartedMillis() >= Math.max(1, status.getStartedMillis()));
        return run.isEmpty() && indices.isEmpty() && told
                ? JobRun.of(job, List.of()).getLast()
                : run();
    }

    private boolean isEarlierRun() {
        return run.filter(known -> !known.isLast()).isPresent();
    }

    /** Returns 0 while the job is held or a dependency is open. */
    long eligibleMillis() {
        if (eligibleMillis < 0) {
            eligibleMillis = new Eligibility(job, run(), cluster).millis();
        }
        return eligibleMillis;
    }

    /** Returns this line with its start and end moved into a window. */
    public JobRecord truncated(TimeWindow window) {
        JobRecord line = new JobRecord(job, indices, cluster);
        line.run = Optional.of(window.truncate(run()));
        return line;
    }

    /** Returns this line with the steps of the wall clock that its run has seen, if that still goes on. */
    public JobRecord withClockStepsSoFar(Session session, long nowMillis) {
        JobStatus status = job.getStatus();
        if (status.getRunStartedClusterMillis() == 0 || !indices.isEmpty() || !run().isLast()) {
            return this;
        }
        long step = ClockSteps.within(
                nowMillis - status.getRunStartedMillis(),
                cluster.clusterMillisAt(nowMillis) - status.getRunStartedClusterMillis(),
                () -> ClockSteps.measuredMillis(MeasuredJob.measuredTasks(
                        session,
                        GetJobResponse.newBuilder()
                                .setJob(job)
                                .addAllTasks(tasks())
                                .build())));
        JobRecord line = new JobRecord(job, indices, cluster);
        line.run = Optional.of(run().withTimes(run().startMillis(), 0, step));
        return line;
    }

    public long elapsedMillis(long nowMillis) {
        return times().elapsedMillis(nowMillis);
    }

    /** Returns the exit code as {@code CODE:SIGNAL}. */
    public String exitCode() {
        Termination exit = exit();
        return exit.getSignal() == 0 ? exit.getExitCode() + ":0" : "0:" + exit.getSignal();
    }

    /**
     * Returns the exit of the task which failed, or code 1 if the task did not start or its exit is unknown. Otherwise, a job that was
     * stopped has the exit of its first task.
     */
    public Termination exit() {
        Termination end = termination();
        if (end.getExitCode() != 0 || end.getSignal() != 0) {
            return end;
        }
        if (Terminations.isStartFailure(end) || end.getCode() == EndCode.END_CODE_EXIT_UNKNOWN) {
            return end.toBuilder().setExitCode(1).build();
        }
        return !isEarlierRun() && state().isFinal() && state() != SlurmState.COMPLETED
                ? tasks().stream().findFirst().map(Terminations::of).orElse(end)
                : end;
    }

    List<Allocation> allocations() {
        if (allocations.isEmpty()) {
            allocations = Optional.of(cluster.jobs().allocations(job).stream()
                    .filter(held -> hasGroup(held.getTask().getGroup()))
                    .filter(held -> held.getTask().getAttempt() >= run().firstAttempt()
                            && held.getTask().getAttempt() <= run().lastAttempt())
                    .toList());
        }
        return allocations.get();
    }

    Tres requested() {
        Map<DeviceKind, Long> devices = new TreeMap<>();
        job.getSpec().getGroupsList().stream()
                .flatMap(group -> group.getResources().getDevicesList().stream())
                .forEach(request -> devices.computeIfAbsent(
                        request.getKind(), kind -> total(task -> Tres.of(task).count(kind))));
        return new Tres(total(Resources::getCpuMillicores), total(Resources::getMemoryBytes), devices);
    }

    /** Returns whether the run has no node, and has had none. Only a run without a length costs a request. */
    boolean isUnplaced() {
        boolean hasRun = run().startMillis() != 0 && run().startMillis() != run().endMillis();
        return !indices.isEmpty() || (!hasRun && nodes().isEmpty());
    }

    /** Only exclusive tasks hold more than they request. */
    public Tres allocated() {
        boolean placed = indices.isEmpty() && state() != SlurmState.PENDING;
        return placed
                        && job.getSpec().getGroupsList().stream().anyMatch(TaskGroup::getExclusive)
                        && !allocations().isEmpty()
                ? Tres.of(allocations(), cluster.hardware())
                : requested();
    }

    /** Returns what its tasks hold on each node. */
    public Map<String, Tres> allocatedByNode() {
        Map<String, TaskGroup> groups =
                job.getSpec().getGroupsList().stream().collect(Collectors.toMap(TaskGroup::getName, group -> group));
        Map<String, Tres> byNode = new LinkedHashMap<>();
        for (Task task : tasks()) {
            TaskGroup group = groups.get(task.getGroup());
            if (group != null && !task.getNode().isEmpty()) {
                byNode.merge(task.getNode(), held(task, group), Tres::plus);
            }
        }
        return byNode;
    }

    private Tres held(Task task, TaskGroup group) {
        Resources request = group.getResources();
        return group.getExclusive()
                ? Tres.of(
                        allocations().stream()
                                .filter(held -> held.getId().equals(task.getAllocationId()))
                                .toList(),
                        cluster.hardware())
                : Tres.of(request);
    }

    private List<Task> tasks() {
        if (tasks.isEmpty()) {
            tasks = Optional.of(cluster.jobs().tasks(job));
        }
        return tasks.get();
    }

    /** Returns the usage of the ended tasks of the job's last run. */
    List<TaskUsage> usage() {
        return isEarlierRun()
                ? List.of()
                : tasks().stream().filter(Task::hasUsage).map(Task::getUsage).toList();
    }

    List<TresUsage.Used> usageByTask() {
        return isEarlierRun() ? List.of() : TresUsage.of(this, tasks());
    }

    Optional<String> nodeOfMemoryPeak() {
        return tasks().stream()
                .filter(task -> !isEarlierRun() && task.getUsage().getMeasuredMillis() > 0)
                .max(Comparator.comparingLong(task -> task.getUsage().getMemoryPeakBytes()))
                .map(Task::getNode);
    }

    public List<String> nodes() {
        if (isEarlierRun()) {
            return allocations().stream().map(Allocation::getNode).distinct().toList();
        }
        return state() == SlurmState.PENDING
                ? List.of()
                : tasks().stream()
                        .map(Task::getNode)
                        .filter(node -> !node.isEmpty())
                        .distinct()
                        .toList();
    }

    public long nodeCount() {
        return SbatchJob.annotation(job, SbatchJob.TASKS).isPresent()
                ? group().getCount()
                : Math.max(1, nodes().size());
    }

    /** Sums an amount over all tasks. */
    public long total(ToLongFunction<Resources> amount) {
        return job.getSpec().getGroupsList().stream()
                .mapToLong(group -> group.getCount() * amount.applyAsLong(group.getResources()))
                .sum();
    }

    String reason() {
        if (state() == SlurmState.PENDING) {
            return SlurmReasons.of(cluster.jobs()
                    .waitReason(job)
                    .or(() -> WaitReasons.ofGate(job))
                    .orElse(WaitReasons.NONE));
        }
        return SlurmReasons.of(termination());
    }

    /** Returns how the run ended. The result has no code while the run is not over. */
    private Termination termination() {
        if (isEarlierRun()) {
            return run().termination();
        }

        return state().isFinal() ? Terminations.of(job.getStatus()) : Termination.getDefaultInstance();
    }
}
