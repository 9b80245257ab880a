package io.surestate.api;

import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.TaskGroup;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Defines what the fields of a {@link JobFilter} mean, for servers and for the clients of servers that ignore some. */
public final class JobFilters {
    /** This is the partition of a job that names none. */
    public static final String ANY_PARTITION = "all";

    public static final String PARTITION_VARIABLE = "SLURM_JOB_PARTITION";

    /** Lists of jobs show these variables, so a job's record keeps them. */
    public static final List<String> LISTED_VARIABLES =
            List.of(PARTITION_VARIABLE, SubmitterIds.VARIABLE, "SLURM_HET_SIZE", "SLURM_JOB_NAME");

    /** These variables only repeat what a job of sbatch requests. They are not sealed, since apply and other people's lists read them. */
    public static final Set<String> PUBLIC_VARIABLES = Set.of(
            PARTITION_VARIABLE,
            SubmitterIds.VARIABLE,
            StepProtocol.SRUN_JOB_VARIABLE,
            "SLURM_CPUS_PER_GPU",
            "SLURM_CPUS_PER_TASK",
            "SLURM_GPU_BIND",
            "SLURM_GPUS",
            "SLURM_GPUS_PER_TASK",
            "SLURM_HET_SIZE",
            "SLURM_JOB_NAME",
            "SLURM_JOB_QOS",
            "SLURM_MEM_PER_CPU",
            "SLURM_MEM_PER_GPU",
            "SLURM_MEM_PER_NODE",
            "SLURM_NTASKS_PER_NODE",
            "SLURM_SUBMIT_HOST");

    private JobFilters() {}

    /** Returns the test for all fields but {@code nodes} and {@code interrupted}, which need the job's tasks. The label selector must be valid. */
    public static Predicate<Job> of(JobFilter filter) {
        LabelSelector labels = LabelSelector.of(filter.getLabelSelectorList());
        Predicate<Job> single =
                job -> (filter.getTenant().isEmpty() || filter.getTenant().equals(job.getTenant()))
                        && job.getName().startsWith(filter.getNamePrefix())
                        && labels.matches(job)
                        && livedInWindow(filter, job)
                        && (!filter.getWaiting() || waits(job));
        Set<String> partitions = Set.copyOf(filter.getPartitionsList());
        return single.and(oneOf(filter.getPhasesList(), job -> job.getStatus().getPhase()))
                .and(oneOf(filter.getOwnersList(), JobFilters::owner))
                .and(oneOf(filter.getTenantsList(), Job::getTenant))
                .and(oneOf(filter.getQosList(), job -> job.getSpec().getQos()))
                .and(oneOf(filter.getSlurmNamesList(), JobFilters::slurmName))
                .and(oneOf(filter.getUidsList(), Job::getUid))
                .and(oneOf(filter.getArrayUidsList(), job -> job.getElement().getArrayUid()))
                .and(job -> partitions.isEmpty() || partitions(job).stream().anyMatch(partitions::contains));
    }

    private static <T> Predicate<Job> oneOf(List<T> values, Function<Job, T> field) {
        Set<T> wanted = Set.copyOf(values);
        return job -> wanted.isEmpty() || wanted.contains(field.apply(job));
    }

    private static boolean waits(Job job) {
        return switch (job.getStatus().getPhase()) {
            case JOB_PHASE_PENDING, JOB_PHASE_NOMINATED -> true;
            case JOB_PHASE_RUNNING -> !job.getStatus().getArray().getQueued().isEmpty();
            default -> false;
        };
    }

    private static boolean livedInWindow(JobFilter filter, Job job) {
        long finished = job.getStatus().getFinishedMillis();
        return (finished == 0 || finished >= filter.getStartMillis())
                && (filter.getEndMillis() == 0 || job.getCreatedMillis() <= filter.getEndMillis());
    }

    /** Returns whether the job was submitted without authentication. */
    public static boolean isAnonymous(Job job) {
        return job.getPrincipal().isEmpty() || job.getPrincipal().equals(Roles.ANONYMOUS);
    }

    /** Returns the principal or, without authentication, the account that called sbatch. */
    public static String owner(Job job) {
        return isAnonymous(job)
                ? annotation(job, JobClasses.USER_ANNOTATION).orElse(Roles.ANONYMOUS)
                : job.getPrincipal();
    }

    /** Returns the name that Slurm's commands show. */
    public static String slurmName(Job job) {
        return annotation(job, SlurmAnnotations.JOB_NAME)
                .orElse(job.hasElement() ? job.getElement().getArrayName() : job.getName());
    }

    /** Returns the job's class, or its pools, or else the partition that its script named, which has no effect on placement. */
    public static List<String> partitions(Job job) {
        if (!job.getSpec().getJobClass().isEmpty()) {
            return List.of(job.getSpec().getJobClass());
        }
        TaskGroup group = job.getSpec().getGroupsCount() == 0
                ? TaskGroup.getDefaultInstance()
                : job.getSpec().getGroups(0);
        if (group.getPoolsCount() > 0) {
            return group.getPoolsList();
        }
        for (EnvVar variable : group.getEnvList()) {
            if (variable.getName().equals(PARTITION_VARIABLE)) {
                return List.of(variable.getValue().split(",", -1));
            }
        }
        return List.of(ANY_PARTITION);
    }

    /** Returns the value of one of the job's annotations. */
    public static Optional<String> annotation(Job job, String key) {
        for (Label note : job.getSpec().getAnnotationsList()) {
            if (note.getKey().equals(key)) {
                return Optional.of(note.getValue());
            }
        }
        return Optional.empty();
    }
}
