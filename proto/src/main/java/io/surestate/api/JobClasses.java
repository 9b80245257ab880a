package io.surestate.api;

import io.surestate.api.v1.ClassLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.StatedExtent;
import io.surestate.api.v1.TaskGroup;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What servers, the scheduler and clients all need to know of job classes. Apply calls this. Pure. */
public final class JobClasses {
    /** The class with which an admin exempts a job from the default partition. */
    public static final String NONE = "none";

    /** Ends the name of a QOS whose Slurm name is that of a partition too. */
    public static final String QOS_SUFFIX = "-qos";

    /** The annotation in which sbatch names the account that called it. */
    public static final String USER_ANNOTATION = "slurm/user";

    private static final String PARTITION_VARIABLE = "SLURM_JOB_PARTITION";

    /** Whose jobs a limit of a class counts together. */
    public enum Scope {
        USER("perUser"),
        TENANT("perTenant"),
        TOTAL("total");

        private final String key;

        Scope(String key) {
            this.key = key;
        }

        /** As in a file. */
        public String key() {
            return key;
        }

        public ClassLimits limits(JobClass of) {
            return switch (this) {
                case USER -> of.getPerUser();
                case TENANT -> of.getPerTenant();
                case TOTAL -> of.getTotal();
            };
        }

        /** Names those jobs, such as {@code user alice in class debug}. It is also the key under which they are counted. */
        public String holder(String className, Job job) {
            return switch (this) {
                case USER -> "user " + user(job) + " in class " + className;
                case TENANT -> "tenant " + job.getTenant() + " in class " + className;
                case TOTAL -> "class " + className;
            };
        }
    }

    private JobClasses() {}

    /** Whether it takes no job at all. */
    public static boolean isClosed(JobClass one) {
        return one.getTotal().hasSubmittedJobs() && one.getTotal().getSubmittedJobs() == 0;
    }

    public static boolean isValidName(String name) {
        return name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}") && !name.equals(NONE);
    }

    /** The partition, then the QOS, of those that the job has. */
    public static List<String> of(JobSpec spec) {
        if (spec.getJobClass().isEmpty()) {
            return spec.getQos().isEmpty() ? List.of() : List.of(spec.getQos());
        }
        return spec.getQos().isEmpty() ? List.of(spec.getJobClass()) : List.of(spec.getJobClass(), spec.getQos());
    }

    /** The job's principal or, without authentication, the account that called sbatch. */
    public static String user(Job job) {
        return !job.getPrincipal().equals(Roles.ANONYMOUS)
                ? job.getPrincipal()
                : job.getSpec().getAnnotationsList().stream()
                        .filter(note -> note.getKey().equals(USER_ANNOTATION))
                        .map(Label::getValue)
                        .findFirst()
                        .orElse(Roles.ANONYMOUS);
    }

    /** The name of a QOS in Slurm's commands. */
    public static String slurmName(String qos) {
        return qos.endsWith(QOS_SUFFIX) ? qos.substring(0, qos.length() - QOS_SUFFIX.length()) : qos;
    }

    public static boolean hasNode(JobClass partition, String name, NodeSpec node) {
        return !partition.getQos()
                && (partition.getPoolsCount() == 0 || partition.getPoolsList().contains(node.getPool()))
                && (partition.getNodesCount() == 0
                        || partition.getNodesList().stream().anyMatch(pattern -> HostPattern.matches(pattern, name)))
                && LabelSelector.of(partition.getNodeSelectorList()).matches(name, node);
    }

    /** Whether the node is in the partition of the group's job. */
    public static boolean admits(TaskGroup group, NodeSpec node) {
        return group.getJobClass().isEmpty() || node.getJobClassesList().contains(group.getJobClass());
    }

    /** Returns the job with this partition and QOS, each of which may be empty, and with whole nodes if one of them is exclusive. */
    public static Job assign(Job job, String partition, String qos, Map<String, JobClass> classes) {
        boolean exclusive =
                Stream.of(partition, qos).map(classes::get).anyMatch(one -> one != null && one.getExclusive());
        Job.Builder classed = job.toBuilder();
        for (TaskGroup.Builder group :
                classed.getSpecBuilder().setJobClass(partition).setQos(qos).getGroupsBuilderList()) {
            setVariables(group.setJobClass(partition), qos);
            setExtent(group, exclusive);
        }
        return classed.build();
    }

    /** Returns the job in each further partition that it names, and that still exists and allows its time limit. */
    public static List<Job> alternatives(Job job, Map<String, JobClass> classes) {
        JobSpec spec = job.getSpec();
        long millis = spec.getTimeLimitMillis() == 0 ? Long.MAX_VALUE : spec.getTimeLimitMillis();
        return spec.getClassChoicesList().stream()
                .filter(name -> !name.equals(spec.getJobClass()))
                .flatMap(name -> Stream.ofNullable(classes.get(name)))
                .filter(one -> !one.getQos()
                        && !isClosed(one)
                        && (one.getMaxTimeLimitMillis() == 0 || millis <= one.getMaxTimeLimitMillis()))
                .map(one -> assign(job, one.getName(), spec.getQos(), classes))
                .toList();
    }

    /** Returns the partitions that a job names, as it would state them. */
    public static String named(JobSpec spec) {
        return spec.getClassChoicesCount() == 0 ? spec.getJobClass() : String.join(",", spec.getClassChoicesList());
    }

    /** Gives the group back what it stated before an exclusive class replaced that. */
    public static TaskGroup.Builder asStated(TaskGroup.Builder group) {
        if (group.hasStatedExtent()) {
            StatedExtent stated = group.getStatedExtent();
            group.clearStatedExtent().setExclusive(stated.getExclusive()).setAllDevices(stated.getAllDevices());
            group.getResourcesBuilder().setNumaAligned(stated.getNumaAligned());
        }
        return group;
    }

    /** A group that needs linked devices gets only those that it requests. */
    private static void setExtent(TaskGroup.Builder group, boolean exclusive) {
        asStated(group);
        if (exclusive) {
            group.getStatedExtentBuilder()
                    .setExclusive(group.getExclusive())
                    .setAllDevices(group.getAllDevices())
                    .setNumaAligned(group.getResources().getNumaAligned());
            group.setExclusive(true).setAllDevices(group.getResources().getDeviceLinkBitsPerSecond() == 0);
            group.getResourcesBuilder().clearNumaAligned();
        }
    }

    /** Slurm's commands set the variable of the partition, but cannot know which classes their job gets. */
    private static void setVariables(TaskGroup.Builder group, String qos) {
        Map<String, String> env = new TreeMap<>();
        group.getEnvList().forEach(variable -> env.put(variable.getName(), variable.getValue()));
        if (!env.containsKey(PARTITION_VARIABLE)) {
            return;
        }
        if (!group.getJobClass().isEmpty()) {
            env.put(PARTITION_VARIABLE, group.getJobClass());
        }
        if (!qos.isEmpty()) {
            env.put("SLURM_JOB_QOS", slurmName(qos));
        }
        group.clearEnv();
        env.forEach((name, value) -> group.addEnvBuilder().setName(name).setValue(value));
    }
}
