package io.surestate.server.subsystem.job;

import com.google.common.math.LongMath;
import io.surestate.api.BatchSupervisor;
import io.surestate.api.JobClasses;
import io.surestate.api.Quotas;
import io.surestate.api.TaskSizes;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.AutoSize;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.gang.Bisection;
import io.surestate.scheduler.jobclass.ClassAdmission;
import io.surestate.scheduler.jobclass.JobGrant;
import io.surestate.scheduler.sizing.AutoSizer;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.job.NodeShares.Share;
import io.surestate.server.subsystem.scheduling.Feasibility;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Gives each task the cores and memory that its job leaves out, however the job was submitted. A task with accelerators gets their share
 * of a node, and any other a tenth of a core and up to 1Gi for each core. A default is halved for as long as the job could never start
 * with it. Single use.
 */
final class DefaultResources {
    private static final long CORE_MILLI = 1_000;
    private static final long MILLICORES = 100;
    private static final long MILLICORES_MIN = 10;
    private static final long MEMORY_PER_CORE = 1L << 30;
    private static final long MEMORY_MIN = 16L << 20;

    /** This leaves room for srun, which is a Java process. */
    private static final long SCRIPT_MEMORY_MIN = 256L << 20;

    private static final int HALVINGS_MAX = 16;

    private final ClusterState state;
    private final Feasibility feasibility;
    private final NodeShareCache shares;
    private final Job job;
    private final UnaryOperator<Job> withClasses;
    private final List<Defaults> groups;

    /**
     * Holds what the tasks of one group get if nothing is in the way. An amount is 0 if it is stated or will be learned.
     *
     * @param memoryBytes is for the task if {@code perCore} is false
     * @param fixedMemory says that the operator has chosen the memory, so that it is not halved
     */
    private record Defaults(long millicores, long memoryBytes, boolean perCore, boolean fixedMemory) {}

    private DefaultResources(
            ClusterState state,
            Feasibility feasibility,
            NodeShareCache shares,
            Job job,
            UnaryOperator<Job> withClasses,
            boolean learns) {
        this.state = state;
        this.feasibility = feasibility;
        this.shares = shares;
        this.job = job;
        this.withClasses = withClasses;
        List<JobClass> partitions = partitions();
        this.groups = job.getSpec().getGroupsList().stream()
                .map(group -> defaults(group, partitions, learns))
                .toList();
    }

    /**
     * Returns the job with its classes and with all amounts but those that it wants learned.
     *
     * @param withClasses gives a job its classes, or throws {@link Refused}
     */
    static Job beforeLearning(
            ClusterState state,
            Feasibility feasibility,
            NodeShareCache shares,
            Job job,
            UnaryOperator<Job> withClasses) {
        return leavesOutAny(job)
                ? new DefaultResources(state, feasibility, shares, job, withClasses, true).largest()
                : withClasses.apply(job);
    }

    /** Fills in the amounts of which nothing has been learned yet. */
    static Job afterLearning(ClusterState state, Feasibility feasibility, NodeShareCache shares, Job job) {
        if (!leavesOutAny(job)) {
            return job;
        }
        Job.Builder filled =
                new DefaultResources(state, feasibility, shares, job, same -> same, false).largest().toBuilder();
        filled.getSpecBuilder().getGroupsBuilderList().stream()
                .filter(TaskGroup.Builder::hasSizing)
                .forEach(group -> group.getSizingBuilder().setGranted(TaskSizes.of(group.getResources())));
        return filled.build();
    }

    /** Returns whether the group's tasks could use any core or all memory of a node that they share, as those of earlier releases could. */
    static boolean isUnbounded(TaskGroup group) {
        return !group.getExclusive() && leavesOutAny(group);
    }

    private static boolean leavesOutAny(Job job) {
        return job.getSpec().getGroupsList().stream().anyMatch(DefaultResources::leavesOutAny);
    }

    private static boolean leavesOutAny(TaskGroup group) {
        return group.getResources().getCpuMillicores() == 0
                || group.getResources().getMemoryBytes() == 0;
    }

    /** Returns those that the job names, or else the default one. */
    private List<JobClass> partitions() {
        Map<String, JobClass> classes = ResourceKinds.JOB_CLASS.in(state);
        String named = JobClasses.named(job.getSpec());
        return (named.isEmpty()
                        ? classes.values().stream().filter(JobClass::getIsDefault)
                        : Stream.of(named.split(",", -1)).flatMap(name -> Stream.ofNullable(classes.get(name))))
                .filter(one -> !one.getQos())
                .toList();
    }

    private Defaults defaults(TaskGroup group, List<JobClass> partitions, boolean learns) {
        if (!leavesOutAny(group)) {
            return new Defaults(0, 0, false, false);
        }
        Resources request = group.getResources();
        List<AutoSize> learned =
                learns && AutoSizer.obstacle(job.getSpec(), group).isEmpty() ? request.getAutoList() : List.of();
        List<DeviceRequest> accelerators = request.getDevicesList().stream()
                .filter(NodeShares::isAccelerator)
                .toList();
        Optional<Share> share = accelerators.isEmpty()
                ? Optional.empty()
                : shares.smallest(state, NodeShares.Request.ofAccelerators(state, group, partitions));

        long millicores = 0;
        if (request.getCpuMillicores() == 0 && (share.isPresent() || !learned.contains(AutoSize.AUTO_SIZE_CPU))) {
            // While no node is known to have the accelerators, each gets one core.
            long guess = CORE_MILLI
                    * accelerators.stream().mapToLong(DeviceRequest::getCount).sum();
            millicores = Math.clamp(
                    share.map(Share::millicores).orElse(Math.max(guess, MILLICORES)), 1, JobLimits.CPU_MILLICORES_MAX);
        }
        if (request.getMemoryBytes() != 0 || learned.contains(AutoSize.AUTO_SIZE_MEMORY)) {
            return new Defaults(millicores, 0, false, false);
        }
        long ofPartition = partitions.isEmpty() ? 0 : partitions.getFirst().getDefaultMemoryPerCpuBytes();
        if (ofPartition > 0) {
            return new Defaults(millicores, ofPartition, true, true);
        }
        long bytes = share.map(Share::memoryBytes)
                .orElseGet(() -> Math.min(
                        MEMORY_PER_CORE,
                        shares.smallest(state, NodeShares.Request.ofCore(group, partitions))
                                .map(Share::memoryBytes)
                                .orElse(MEMORY_PER_CORE)));
        return new Defaults(millicores, Math.max(1, bytes), share.isEmpty(), false);
    }

    /** A job that does not fit with any defaults keeps the whole ones, and is refused or waits for another reason. */
    private Job largest() {
        return fitting(0, 0)
                .or(() -> fitting(HALVINGS_MAX, HALVINGS_MAX).flatMap(least -> {
                    int cores = Bisection.first(
                                    0,
                                    HALVINGS_MAX,
                                    at -> fitting(at, HALVINGS_MAX).isPresent())
                            .orElse(HALVINGS_MAX);
                    int memory = Bisection.first(
                                    0, HALVINGS_MAX, at -> fitting(cores, at).isPresent())
                            .orElse(HALVINGS_MAX);
                    return fitting(cores, memory);
                }))
                .orElseGet(() -> withClasses.apply(sized(0, 0)));
    }

    private Optional<Job> fitting(int coreHalvings, int memoryHalvings) {
        try {
            return Optional.of(withClasses.apply(sized(coreHalvings, memoryHalvings)))
                    .filter(one -> ClassAdmission.allowsSize(state, one)
                            && isWithinQuota(one)
                            && feasibility.refusal(state, one).isEmpty());
        } catch (Refused byItsClasses) {
            return Optional.empty();
        }
    }

    private boolean isWithinQuota(Job sized) {
        Quantities least = JobGrant.of(state, sized).least();
        return state.policy().ancestry(sized.getTenant()).stream()
                .allMatch(tenant -> Quantities.ZERO
                        .exceededBy(least, Quotas.amounts(tenant.getMax()))
                        .isEmpty());
    }

    private Job sized(int coreHalvings, int memoryHalvings) {
        Job.Builder sized = job.toBuilder();
        for (int i = 0; i < groups.size(); i++) {
            Defaults defaults = groups.get(i);
            TaskGroup group = job.getSpec().getGroups(i);
            Resources.Builder resources =
                    sized.getSpecBuilder().getGroupsBuilder(i).getResourcesBuilder();
            if (defaults.millicores() > 0) {
                long millicores = millicores(group, defaults.millicores() >> coreHalvings);
                resources.setCpuMillicores(millicores).setCpuBurst(millicores < CORE_MILLI);
            }
            if (defaults.memoryBytes() > 0) {
                long cores =
                        defaults.perCore() ? Math.max(1, Math.ceilDiv(resources.getCpuMillicores(), CORE_MILLI)) : 1;
                long bytes = LongMath.saturatedMultiply(cores, defaults.memoryBytes());
                resources.setMemoryBytes(memoryBytes(group, defaults.fixedMemory() ? bytes : bytes >> memoryHalvings));
            }
        }
        return sized.build();
    }

    /** More than one core is rounded down to whole ones, and each task of a batch script needs one. */
    private static long millicores(TaskGroup group, long wanted) {
        long least = BatchSupervisor.runs(group)
                ? CORE_MILLI * Math.ceilDiv(BatchSupervisor.tasks(group), group.getCount())
                : 0;
        return Math.clamp(
                Math.max(least, wanted < CORE_MILLI ? wanted : wanted - wanted % CORE_MILLI),
                MILLICORES_MIN,
                JobLimits.CPU_MILLICORES_MAX);
    }

    private static long memoryBytes(TaskGroup group, long wanted) {
        return Math.clamp(
                wanted >> 20 << 20,
                BatchSupervisor.runs(group) ? SCRIPT_MEMORY_MIN : MEMORY_MIN,
                JobLimits.MEMORY_BYTES_MAX);
    }
}
