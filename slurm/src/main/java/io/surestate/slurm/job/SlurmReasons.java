package io.surestate.slurm.job;

import io.surestate.api.Quotas;
import io.surestate.api.Terminations;
import io.surestate.api.v1.Termination;
import io.surestate.api.v1.WaitReason;
import java.util.List;

/** Translates the codes of waits and ends into Slurm's reasons. */
final class SlurmReasons {
    static final String NONE = "None";
    private static final String NODES = "ReqNodeNotAvail, ";

    private SlurmReasons() {}

    static String of(WaitReason wait) {
        return switch (wait.getCode()) {
            case WAIT_CODE_HELD -> "JobHeldUser";
            case WAIT_CODE_HELD_BY_OPERATOR -> "JobHeldAdmin";
            case WAIT_CODE_HELD_AFTER_PROLOG -> "launch failed requeued held";
            case WAIT_CODE_DEPENDENCY -> "Dependency";
            case WAIT_CODE_DEPENDENCY_NEVER_SATISFIED -> "DependencyNeverSatisfied";
            case WAIT_CODE_START_TIME, WAIT_CODE_RETRY_BACKOFF -> "BeginTime";
            case WAIT_CODE_ARRAY_LIMIT -> "JobArrayTaskLimit";
            case WAIT_CODE_REGION -> "WaitingForRegion";
            case WAIT_CODE_SCHEDULER -> "WaitingForScheduling";
            case WAIT_CODE_RESOURCES,
                    WAIT_CODE_DOMAIN_WAIT,
                    WAIT_CODE_FRAGMENTATION,
                    WAIT_CODE_NOMINATED,
                    WAIT_CODE_REPLACEMENT -> "Resources";
            case WAIT_CODE_PRIORITY -> "Priority";
            case WAIT_CODE_QUOTA -> quota(wait.getSubject());
            case WAIT_CODE_CLASS_USER_LIMIT ->
                classLimit(
                        wait.getSubject(),
                        "QOSMaxCpuPerUserLimit QOSMaxMemoryPerUser QOSMaxNodePerUserLimit QOSMaxJobsPerUserLimit QOSMaxGRESPerUser");
            case WAIT_CODE_CLASS_TENANT_LIMIT ->
                classLimit(
                        wait.getSubject(),
                        "MaxCpuPerAccount MaxMemoryPerAccount MaxNodePerAccount MaxJobsPerAccount MaxGRESPerAccount");
            case WAIT_CODE_CLASS_LIMIT ->
                classLimit(
                        wait.getSubject(), "QOSGrpCpuLimit QOSGrpMemLimit QOSGrpNodeLimit QOSGrpJobsLimit QOSGrpGRES");
            case WAIT_CODE_RESERVATION -> NODES + "Reserved for " + wait.getSubject();
            case WAIT_CODE_PREALLOCATION -> NODES + "May be reserved for other job";
            case WAIT_CODE_FAILED_NODES -> NODES + "Avoiding failed nodes";
            case WAIT_CODE_NODES_UNAVAILABLE -> NODES + "Nodes down or drained";
            case WAIT_CODE_DEVICES_UNAVAILABLE -> NODES + "Devices not ready";
            case WAIT_CODE_NODES_STARTING -> NODES + "Nodes powering up";
            case WAIT_CODE_POWER_BUDGET -> "PowerNotAvail";
            case WAIT_CODE_FABRIC_POOL -> "BurstBufferResources";
            case WAIT_CODE_MIN_READY -> "Resources";
            case WAIT_CODE_FILE_SYSTEM -> NODES + "File system not responding";
            case WAIT_CODE_CHECKPOINT_LOCATION -> NODES + "Checkpoints not visible";
            case WAIT_CODE_DATA_SET_ROOM -> NODES + "No room for data sets";
            case WAIT_CODE_NAMED_CHANNEL -> NODES + "Kept to its IMEX channel";
            case WAIT_CODE_IMEX_CHANNEL -> NODES + "No free IMEX channel";
            case WAIT_CODE_NODE_POOL -> NODES + "Pool " + wait.getSubject() + " cannot grow";
            case WAIT_CODE_INFEASIBLE -> "BadConstraints";
            case WAIT_CODE_SCHEDULER_ERROR, WAIT_CODE_KEY_MISSING -> "SystemFailure";
            case WAIT_CODE_QUEUED,
                    WAIT_CODE_TASKS_STARTING,
                    WAIT_CODE_GROWTH,
                    WAIT_CODE_NODE_UNRESPONSIVE,
                    WAIT_CODE_TASKS_STOPPING,
                    WAIT_CODE_UNSPECIFIED,
                    UNRECOGNIZED -> NONE;
        };
    }

    static String of(Termination end) {
        return switch (end.getCode()) {
            case END_CODE_NONZERO_EXIT,
                    END_CODE_EXIT_UNKNOWN,
                    END_CODE_INIT_CONTAINER_FAILED,
                    END_CODE_COMMAND_NOT_RUNNABLE,
                    END_CODE_ELEMENTS_FAILED -> "NonZeroExitCode";
            case END_CODE_SIGNALLED, END_CODE_STORAGE_EXCEEDED -> "RaisedSignal";
            case END_CODE_OUT_OF_MEMORY -> "OutOfMemory";
            case END_CODE_NODE_FAILED -> "NodeDown";
            case END_CODE_TIME_LIMIT -> "TimeLimit";
            case END_CODE_STALLED -> "InactiveLimit";
            case END_CODE_DEADLINE -> "DeadLine";
            case END_CODE_DEPENDENCY -> "DependencyNeverSatisfied";
            default -> Terminations.isStartFailure(end) ? "JobLaunchFailure" : NONE;
        };
    }

    /**
     * Returns the reason for a class limit on this resource.
     *
     * @param reasons has those for CPUs, memory, nodes, jobs and devices, separated by spaces
     */
    private static String classLimit(String resource, String reasons) {
        List<String> resources = List.of(Quotas.CPU, Quotas.MEMORY, "nodes", "jobs");
        return reasons.split(" ", -1)[resources.contains(resource) ? resources.indexOf(resource) : resources.size()];
    }

    private static String quota(String resource) {
        return switch (resource) {
            case Quotas.CPU -> "AssocGrpCpuLimit";
            case Quotas.MEMORY -> "AssocGrpMemLimit";
            default -> "AssocGrpGRES";
        };
    }
}
