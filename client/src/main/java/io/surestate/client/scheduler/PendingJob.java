package io.surestate.client.scheduler;

import io.surestate.api.GroupSize;
import io.surestate.api.JobGates;
import io.surestate.api.JobTypes;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskGroup;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A job that waits for a placement. Belongs to the scheduler's thread. */
public final class PendingJob {
    // What the library remembers, until the job has another version. Times are in the milliseconds of the scheduler's
    // loop.
    String reason;
    volatile long reportAt;
    long backoffMillis;
    long retryAt;
    long retryRevision;

    /** Says whether the function has claimed its turn, once a round has had the job. */
    Optional<Boolean> claims = Optional.empty();

    /** Names the hold of the last turn for which it has had a round. */
    String offeredHold = "";

    final Set<String> excluded = new HashSet<>();

    /** Each round sets the nodes that the job's {@code imexChannel} allows. */
    Predicate<NodeSpec> channelAllows = any -> true;

    private final Clock clock;
    private Job message;
    private List<Task> tasks = List.of();
    private List<Object> requirements = List.of();

    PendingJob(Job message, Clock clock) {
        this.clock = clock;
        this.message = message;
        this.reason = message.getStatus().getSchedulerReason();
    }

    /** Takes a newer message, unless a plan for this one would no longer suit it. */
    boolean update(Job newer) {
        boolean same = newer.getGeneration() == message.getGeneration()
                && newer.getStatus().getAttempt() == message.getStatus().getAttempt()
                && newer.getStatus().getPhase() == message.getStatus().getPhase()
                && (moving() || JobGates.isSchedulable(newer));
        if (same) {
            requirements = List.of();
            message = newer;
        }
        return same;
    }

    /** Returns the id of the hold that keeps resources for it while it has its turn, and else an empty one. */
    String heldBy() {
        return message.getStatus().getTurn().getHold();
    }

    public Job message() {
        return message;
    }

    public String uid() {
        return message.getUid();
    }

    public String name() {
        return message.getName();
    }

    public String tenant() {
        return message.getTenant();
    }

    public int priority() {
        return message.getSpec().getPriority();
    }

    /** Returns the type that it states, or else the one that the cluster has detected. */
    public JobType type() {
        return JobTypes.effective(message.getSpec());
    }

    /** Whether it runs, and must leave a draining node. */
    public boolean moving() {
        return message.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING;
    }

    /** Returns for how long it has had resources, in all its attempts. */
    public long runMillis() {
        return clock.runMillis(message);
    }

    /** Returns the rest of the time since it was submitted. */
    public long waitedMillis() {
        return clock.waitedMillis(message);
    }

    /** Returns what its tasks request of all cores, in thousandths. */
    public long cpuMilli() {
        return tasks().stream().mapToLong(Task::cpuMilli).sum();
    }

    public long memoryBytes() {
        return tasks().stream().mapToLong(Task::memoryBytes).sum();
    }

    /** Returns what its tasks request of all devices, in thousandths. */
    public long deviceMilli() {
        return tasks().stream().mapToLong(Task::deviceMilli).sum();
    }

    /** Drops the optional tasks for which its turn has nothing, since they could exceed a quota or take the next job's resources. */
    void narrowTo(Collection<Allocation> held) {
        Set<List<Object>> slots = held.stream()
                .map(one ->
                        List.<Object>of(one.getTask().getGroup(), one.getTask().getIndex()))
                .collect(Collectors.toSet());
        tasks = tasks().stream()
                .filter(task -> !task.optional()
                        || slots.contains(List.<Object>of(task.group().getName(), task.index())))
                .toList();
    }

    void widen() {
        tasks = List.of();
    }

    /** The tasks that it wants, group after group. In its turn, an elastic group has only as many as the queue allows. */
    public List<Task> tasks() {
        if (tasks.isEmpty()) {
            tasks = message.getSpec().getGroupsList().stream()
                    .flatMap(group -> {
                        TaskGroup shape = shape(group);
                        return IntStream.range(0, GroupSize.target(group))
                                .mapToObj(index -> new Task(this, group, shape, index));
                    })
                    .toList();
        }
        return tasks;
    }

    /** Returns the topology levels of which one domain must hold all its groups together. */
    public Set<String> requiredLevels() {
        return Task.levelsRequiredBy(message.getSpec().getTopology());
    }

    /** Whether it has topology rules, spares, or requests beyond cores, memory and devices. */
    public boolean needsBuiltin() {
        return message.getSpec().getTopology().getSerializedSize() > 0
                || message.getSpec().getGroupsList().stream()
                        .anyMatch(group -> group.getTopology().getSerializedSize() > 0
                                || group.getSpares() > 0
                                || Task.isBuiltinOnly(group));
    }

    /** Equal for jobs that the built-in placer treats alike. */
    List<Object> requirements() {
        if (requirements.isEmpty()) {
            JobSpec spec = message.getSpec();
            requirements = List.of(
                    tenant(),
                    spec.getTimeLimitMillis(),
                    spec.getTypeValue(),
                    spec.getClassification().getTypeValue(),
                    spec.getTopology(),
                    spec.getImexChannel(),
                    spec.getGroupsList().stream().map(PendingJob::shape).toList());
        }
        return requirements;
    }

    private static TaskGroup shape(TaskGroup group) {
        return group.toBuilder().clearName().clearCommand().clearEnv().build();
    }
}
