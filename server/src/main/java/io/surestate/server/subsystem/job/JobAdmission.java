package io.surestate.server.subsystem.job;

import io.surestate.api.EnvironmentSize;
import io.surestate.api.GroupSize;
import io.surestate.api.InitContainers;
import io.surestate.api.JobClasses;
import io.surestate.api.Names;
import io.surestate.api.StallPolicies;
import io.surestate.api.TaskSizes;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.StallLimits;
import io.surestate.api.node.AttachConditions;
import io.surestate.api.v1.CheckpointPolicy;
import io.surestate.api.v1.CheckpointSignal;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.ExitCodes;
import io.surestate.api.v1.InitContainer;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.RetryPolicy;
import io.surestate.api.v1.StallPolicy;
import io.surestate.api.v1.TaskGroup;
import io.surestate.daemon.LinearPattern;
import io.surestate.server.api.Problems;
import io.surestate.server.subsystem.secret.JobSeals;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks a submitted job and fills in its defaults, before anything is proposed. Pure: may change freely between releases, because the
 * log holds what came out of it. Refuses with a message that names the field, the value and what is expected.
 */
public final class JobAdmission {
    private static final long BACKOFF_MILLIS_DEFAULT = 1_000;
    private static final int EXIT_CODE_MAX = 255;
    private static final String RESERVED_ENV = "SURESTATE_";

    private JobAdmission() {}

    /** A job with only name, tenant, principal and a whole, checked spec. */
    public static Job admit(Job request, String tenant, String principal) {
        Problems.require(Names.subdomainProblem("name", request.getName()));
        Job job = Job.newBuilder()
                .setName(request.getName())
                .setTenant(tenant)
                .setPrincipal(principal)
                .setSpec(spec(request.getSpec()))
                .build();
        BatchAdmission.check(job);
        RestartAdmission.check(job.getSpec());
        if (job.getSpec().getIgnoreCordons()) {
            checkIgnoredCordons(job.getSpec());
        }
        return job;
    }

    private static JobSpec spec(JobSpec request) {
        known("type", request.getType(), JobType.UNRECOGNIZED);
        known("onLeaseEnd", request.getOnLeaseEnd(), LeaseEnd.UNRECOGNIZED);
        Problems.range(
                "priority", request.getPriority(), -JobLimits.PRIORITY_ABSOLUTE_MAX, JobLimits.PRIORITY_ABSOLUTE_MAX);
        TopologyAdmission.checkOfJob("topology", request.getTopology());
        ports(request.getPortsList());
        Problems.range("maxChildren", request.getMaxChildren(), 0, JobLimits.CHILDREN_MAX);
        Problems.length("class", request.getJobClass(), ApiLimits.REASON_CHARS_MAX);
        Problems.length("qos", request.getQos(), ApiLimits.NAME_CHARS_MAX);
        String scheduler = request.getScheduler().isEmpty() ? Names.SCHEDULER_DEFAULT : request.getScheduler();
        Problems.require(Names.subdomainProblem("scheduler", scheduler));
        JobSpec.Builder spec = request.toBuilder()
                .setType(request.getType() == JobType.JOB_TYPE_UNSPECIFIED ? JobType.JOB_TYPE_BATCH : request.getType())
                .setScheduler(scheduler)
                .setRetry(retry(request.getRetry()))
                .clearClassChoices()
                .clearLabels()
                .addAllLabels(LabelAdmission.labels(request.getLabelsList()))
                .clearAnnotations()
                .addAllAnnotations(LabelAdmission.annotations(request.getAnnotationsList()))
                .clearGroups()
                .addAllGroups(groups(request.getGroupsList()));
        spec.getGroupsList().forEach(group -> TopologyAdmission.checkWithinJob(group, request.getTopology()));
        if (request.hasSavesState()) {
            checkSavedState(request);
        }
        if (request.hasStall()) {
            spec.setStall(stall(request.getStall()));
        }
        SharedVolumeAdmission.admit(spec);
        if (spec.getGroupsList().stream().anyMatch(group -> AttachConditions.concern(group.getResources()))) {
            if (request.getOnLeaseEnd() == LeaseEnd.LEASE_END_STOP) {
                throw Problems.invalid(
                        "onLeaseEnd: STOP (expected: KEEP, because only the node can detach pooled amounts)");
            }
            spec.setOnLeaseEnd(LeaseEnd.LEASE_END_KEEP);
        }
        PoolNames.admit(spec);
        ChannelAdmission.admit(spec);
        spec.getGroupsBuilderList().forEach(StagingAdmission::admit);
        spec.getGroupsBuilderList().forEach(DataSetAdmission::admit);
        spec.getGroupsBuilderList().forEach(SetupAdmission::check);
        if (request.hasTimeLimitSignal()) {
            spec.setTimeLimitSignal(RuntimeEnvironmentAdmission.timeLimitSignal(request.getTimeLimitSignal()));
        }
        if (request.hasCheckpoint()) {
            spec.setCheckpoint(checkpoint(request.getCheckpoint()));
        }
        if (request.getTrusted() || request.getGroupsList().stream().anyMatch(TaskGroup::getTrusted)) {
            spec.setTrusted(true).getGroupsBuilderList().forEach(group -> group.setTrusted(true));
        }
        return spec.build();
    }

    /** No drain ends such a job, so it must end by itself. Nothing that restarts or moves a gang uses cordoned nodes. */
    private static void checkIgnoredCordons(JobSpec spec) {
        if (spec.getTimeLimitMillis() == 0
                || !spec.getNoRequeue()
                || !spec.getScheduler().equals(Names.SCHEDULER_DEFAULT)
                || spec.getRegionsCount() > 0) {
            throw Problems.invalid(
                    "ignoreCordons: true (expected: with timeLimit, noRequeue and the built-in scheduler, and without regions)");
        }
    }

    private static StallPolicy stall(StallPolicy request) {
        long timeout = request.getTimeoutMillis();
        if (timeout == 0) {
            throw Problems.invalid("stall.timeout: absent (expected: how long the job may be silent, such as 10m)");
        }
        Problems.duration("stall.timeout", timeout, StallLimits.TIMEOUT_MILLIS_MIN, StallLimits.TIMEOUT_MILLIS_MAX);
        StallPolicy policy = StallPolicies.withDefaults(request);
        Problems.duration(
                "stall.startupTimeout",
                policy.getStartupTimeoutMillis(),
                timeout,
                StallLimits.STARTUP_FACTOR * StallLimits.TIMEOUT_MILLIS_MAX);
        if (!policy.getPattern().isEmpty()) {
            try {
                var _ = LinearPattern.compile(policy.getPattern());
            } catch (IllegalArgumentException invalid) {
                throw Problems.invalid(
                        Names.message("stall.pattern", policy.getPattern(), String.valueOf(invalid.getMessage())));
            }
        }
        return policy;
    }

    private static void checkSavedState(JobSpec request) {
        if (request.hasCheckpoint()) {
            throw Problems.invalid("savesState: given with checkpoint (expected: only one of them)");
        }
        long interval = request.getSavesState().getIntervalMillis();
        if (interval != 0) {
            Problems.duration(
                    "savesState.interval",
                    interval,
                    JobLimits.SAVE_INTERVAL_MILLIS_MIN,
                    JobLimits.SAVE_INTERVAL_MILLIS_MAX);
        }
    }

    private static void ports(List<String> request) {
        Problems.range("ports entries", request.size(), 0, JobLimits.PORTS_MAX);
        Set<String> names = new HashSet<>();
        for (String name : request) {
            Problems.require(Names.labelProblem("ports", name));
            if (name.matches("[0-9]+") || !names.add(name)) {
                throw Problems.invalid(Names.message(
                        "ports", name, "a name such as http, given once; the cluster chooses the number"));
            }
        }
    }

    private static RetryPolicy retry(RetryPolicy request) {
        Problems.range("retry.maxAttempts", request.getMaxAttempts(), 0, JobLimits.ATTEMPTS_MAX);
        Problems.duration("retry.backoff", request.getBackoffMillis(), 0, JobLimits.BACKOFF_MILLIS_MAX);
        Problems.duration("retry.backoffMax", request.getBackoffMaxMillis(), 0, JobLimits.BACKOFF_MILLIS_MAX);
        long first = request.getBackoffMillis() == 0 ? BACKOFF_MILLIS_DEFAULT : request.getBackoffMillis();
        long longest =
                request.getBackoffMaxMillis() == 0 ? JobLimits.BACKOFF_MILLIS_MAX : request.getBackoffMaxMillis();
        if (request.getBackoffMillis() > longest) {
            throw Problems.invalid("retry.backoffMax: " + longest + " ms (expected: at least the backoff, "
                    + request.getBackoffMillis() + " ms)");
        }
        RetryPolicy.Builder retry = RetryPolicy.newBuilder()
                .setMaxAttempts(Math.max(1, request.getMaxAttempts()))
                .setBackoffMillis(Math.min(first, longest))
                .setBackoffMaxMillis(longest);
        return request.hasExitCodes()
                ? retry.setExitCodes(exitCodes(request.getExitCodes())).build()
                : retry.build();
    }

    private static ExitCodes exitCodes(ExitCodes request) {
        Set<Integer> failJob = codes("retry.exitCodes.failJob", request.getFailJobList());
        Set<Integer> ignore = codes("retry.exitCodes.ignore", request.getIgnoreList());
        ignore.stream().filter(failJob::contains).findFirst().ifPresent(both -> {
            throw Problems.invalid(Names.message(
                    "retry.exitCodes.ignore", Integer.toString(both), "a code that is not in failJob too"));
        });
        return ExitCodes.newBuilder()
                .addAllFailJob(failJob)
                .addAllIgnore(ignore)
                .build();
    }

    /** Ascending. */
    private static Set<Integer> codes(String field, List<Integer> request) {
        Problems.range(field + " entries", request.size(), 0, EXIT_CODE_MAX);
        request.forEach(code -> Problems.range(field, code, 1, EXIT_CODE_MAX));
        return new TreeSet<>(request);
    }

    private static CheckpointPolicy checkpoint(CheckpointPolicy request) {
        Problems.duration(
                "checkpoint.interval",
                request.getIntervalMillis(),
                JobLimits.CHECKPOINT_INTERVAL_MILLIS_MIN,
                JobLimits.CHECKPOINT_INTERVAL_MILLIS_MAX);
        absolutePath("checkpoint.where", request.getWhere());
        known("checkpoint.signal", request.getSignal(), CheckpointSignal.UNRECOGNIZED);
        if (request.getSignal() == CheckpointSignal.CHECKPOINT_SIGNAL_UNSPECIFIED) {
            if (request.getGraceMillis() != 0) {
                throw Problems.invalid("checkpoint.grace: set (expected: with a checkpoint.signal alone)");
            }
            return request;
        }
        if (request.getGraceMillis() == 0) {
            return request.toBuilder()
                    .setGraceMillis(JobLimits.CHECKPOINT_GRACE_MILLIS_DEFAULT)
                    .build();
        }
        Problems.duration(
                "checkpoint.grace",
                request.getGraceMillis(),
                JobLimits.CHECKPOINT_GRACE_MILLIS_MIN,
                JobLimits.CHECKPOINT_GRACE_MILLIS_MAX);
        return request;
    }

    private static List<TaskGroup> groups(List<TaskGroup> request) {
        if (request.isEmpty()) {
            throw Problems.invalid("groups: empty (expected: 1-" + JobLimits.GROUPS_PER_JOB_MAX + " groups)");
        }
        if (request.size() > JobLimits.GROUPS_PER_JOB_MAX) {
            throw Problems.invalid("groups: " + request.size() + " (expected: 1-" + JobLimits.GROUPS_PER_JOB_MAX + ")");
        }
        Set<String> names = new HashSet<>();
        long tasks = 0;
        for (TaskGroup group : request) {
            Problems.require(Names.labelProblem("groups.name", group.getName()));
            if (!names.add(group.getName())) {
                throw Problems.invalid(Names.message("groups.name", group.getName(), "unique in the job"));
            }
            Problems.range("groups." + group.getName() + ".count", group.getCount(), 1, JobLimits.TASKS_PER_GROUP_MAX);
            tasks += group.getCount();
        }
        Problems.range("tasks of all groups", tasks, 1, JobLimits.TASKS_PER_JOB_MAX);
        return request.stream()
                .map(TaskSizes::asRequested)
                .map(group -> JobClasses.asStated(group.toBuilder()).build())
                .map(group -> VendorAdmission.admit(group, JobAdmission::alone))
                .map(JobAdmission::group)
                .toList();
    }

    private static TaskGroup group(TaskGroup request) {
        String at = "groups." + request.getName();
        JobSeals.requireWhole(at, request);
        process(at, request);
        TopologyAdmission.check(at + ".topology", request.getTopology(), request.getCount());
        size(at, request);
        initContainers(at + ".initContainers", request);
        return request.toBuilder()
                .clearJobClass()
                .setResources(ResourceAdmission.admit(at + ".resources", request.getResources()))
                .clearEnv()
                .addAllEnv(env(at + ".env", request.getEnvList()))
                .build();
    }

    /** Each obeys the rules of a group. */
    private static void initContainers(String field, TaskGroup request) {
        Problems.range(field, request.getInitContainersCount(), 0, JobLimits.INIT_CONTAINERS_MAX);
        Set<String> names = new HashSet<>();
        for (InitContainer init : request.getInitContainersList()) {
            Problems.require(Names.labelProblem(field + ".name", init.getName()));
            if (!names.add(init.getName())) {
                throw Problems.invalid(Names.message(field + ".name", init.getName(), "unique in the group"));
            }
            TaskGroup alone = InitContainers.asGroup(request, init);
            alone(field + "." + init.getName(), alone);
        }
    }

    /** Checks a container or a variant of a group as if it were a group. */
    private static void alone(String at, TaskGroup group) {
        process(at, group);
        var _ = env(at + ".env", group.getEnvList());
    }

    private static void process(String at, TaskGroup request) {
        if (request.getCommandCount() > 0 || !request.getImageEntrypoint()) {
            command(at + ".command", request.getCommandList());
        }
        absolutePath(at + ".workingDir", request.getWorkingDir());
        RuntimeEnvironmentAdmission.check(at, request);
        SecretAdmission.check(at + ".secrets", request);
    }

    private static void size(String at, TaskGroup request) {
        Problems.range(at + ".minCount", request.getMinCount(), 0, request.getCount());
        Problems.range(at + ".spares", request.getSpares(), 0, JobLimits.SPARES_PER_GROUP_MAX);
        if (request.getTargetCount() != 0) {
            Problems.range(at + ".targetCount", request.getTargetCount(), GroupSize.min(request), request.getCount());
        }
        int slice = request.getTopology().getSliceTasks();
        if (slice > 0
                && !request.getTopology().getSpread().isEmpty()
                && (GroupSize.elastic(request) || request.getSpares() > 0)) {
            throw Problems.invalid(at
                    + ".topology.spread: \"node\" (expected: none beside slices in a group with minCount or spares)");
        }
        if (slice > 0 && (request.getMinCount() % slice != 0 || request.getTargetCount() % slice != 0)) {
            throw Problems.invalid(at + ".minCount: " + request.getMinCount() + ", targetCount: "
                    + request.getTargetCount() + " (expected: whole slices of " + slice + ")");
        }
        Problems.range(
                at + " spares", GroupSize.spares(request), 0, JobLimits.TASKS_PER_JOB_MAX - (long) request.getCount());
    }

    private static void command(String field, List<String> command) {
        if (command.isEmpty() || command.get(0).isBlank()) {
            throw Problems.invalid(field + ": empty (expected: a program and its arguments)");
        }
        Problems.range(field + " arguments", command.size(), 1, JobLimits.COMMAND_ARGUMENTS_MAX);
        long chars = 0;
        for (String argument : command) {
            Problems.noNul(field, argument);
            chars += argument.length();
        }
        Problems.range(field + " characters", chars, 1, JobLimits.COMMAND_CHARS_MAX);
    }

    private static List<EnvVar> env(String field, List<EnvVar> env) {
        Problems.require(EnvironmentSize.problem(field, env));
        Set<String> names = new HashSet<>();
        for (EnvVar variable : env) {
            Problems.require(Names.envNameProblem(field, variable.getName()));
            Problems.noNul(field + "." + variable.getName(), variable.getValue());
            if (variable.getName().startsWith(RESERVED_ENV)) {
                throw Problems.invalid(
                        Names.message(field, variable.getName(), "a name that does not begin with " + RESERVED_ENV));
            }
            if (!names.add(variable.getName())) {
                throw Problems.invalid(Names.message(field, variable.getName(), "given once"));
            }
        }
        return env.stream().sorted(Comparator.comparing(EnvVar::getName)).toList();
    }

    static void absolutePath(String field, String path) {
        Problems.noNul(field, path);
        Problems.length(field, path, ApiLimits.REASON_CHARS_MAX);
        boolean climbs = List.of(path.split("/")).contains("..");
        if (!path.isEmpty() && (!path.startsWith("/") || climbs)) {
            throw Problems.invalid(Names.message(field, path, "an absolute path without .."));
        }
    }

    static <E extends Enum<E>> void known(String field, E value, E unrecognized) {
        if (value == unrecognized) {
            throw Problems.invalid(field + ": a value that this server does not know (expected: one it knows)");
        }
    }
}
