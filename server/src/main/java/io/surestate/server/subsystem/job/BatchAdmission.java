package io.surestate.server.subsystem.job;

import io.surestate.api.Dependency;
import io.surestate.api.ElementName;
import io.surestate.api.IndexSet;
import io.surestate.api.LabelSelector;
import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.TaskSizes;
import io.surestate.api.TimeLimits;
import io.surestate.api.field.DomainWaits;
import io.surestate.api.field.NeededLevel;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobArray;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.sizing.AutoSizer;
import io.surestate.server.api.Problems;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.StateView;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Validates the fields that say when and on which nodes a job runs: times, dependencies, arrays and node selectors. */
final class BatchAdmission {
    private static final Instant LATEST = Instant.parse("9999-12-31T23:59:59Z");

    private BatchAdmission() {}

    static void check(Job job) {
        JobSpec spec = job.getSpec();
        if (spec.getTimeLimitMillis() != 0) {
            Problems.duration(
                    "timeLimit",
                    spec.getTimeLimitMillis(),
                    JobLimits.TIME_LIMIT_MILLIS_MIN,
                    JobLimits.TIME_LIMIT_MILLIS_MAX);
        }
        if (spec.getMinTimeLimitMillis() != 0) {
            Problems.duration(
                    "minTimeLimit",
                    spec.getMinTimeLimitMillis(),
                    JobLimits.TIME_LIMIT_MILLIS_MIN,
                    JobLimits.TIME_LIMIT_MILLIS_MAX);
        }
        if (spec.getStopGraceMillis() != 0) {
            Problems.duration(
                    "stopGrace",
                    spec.getStopGraceMillis(),
                    JobLimits.STOP_GRACE_MILLIS_MIN,
                    JobLimits.STOP_GRACE_MILLIS_MAX);
        }
        Problems.require(DomainWaits.problem(spec.getDomainWaitMillis()));
        Problems.require(Ranges.durationProblem(
                "resizeTime", spec.getResizeTimeMillis(), 0, SchedulingLimits.RESIZE_TIME_MILLIS_MAX));
        if (spec.getMaxDomains() != 0) {
            Problems.range("maxDomains", spec.getMaxDomains(), 1, SchedulingLimits.DOMAINS_PER_JOB_MAX);
        }
        instant("notBefore", spec.getNotBeforeMillis());
        instant("deadline", spec.getDeadlineMillis());
        if (spec.hasDependencies()) {
            dependencies(spec);
        }
        if (spec.hasArray()) {
            array(job);
        }
        spec.getGroupsList().forEach(BatchAdmission::group);
        spec.getGroupsList().stream()
                .filter(TaskSizes::wantsAuto)
                .forEach(group -> AutoSizer.obstacle(spec, group).ifPresent(other -> {
                    throw Problems.invalid("groups." + group.getName() + ".resources: auto beside " + other
                            + " (expected: stated amounts, because such a job cannot be retried larger)");
                }));
    }

    private static void instant(String field, long millis) {
        if (millis < 0 || millis > LATEST.toEpochMilli()) {
            throw Problems.invalid(
                    field + ": " + Instant.ofEpochMilli(millis) + " (expected: a time in the years 1970 to 9999)");
        }
    }

    private static void dependencies(JobSpec spec) {
        List<Dependency> all = Dependency.listOf(spec.getDependencies());
        Problems.range("dependencies entries", all.size(), 0, JobLimits.DEPENDENCIES_MAX);
        all.forEach(one -> Problems.require(Names.subdomainProblem(
                field(one), ElementName.parse(one.job()).map(ElementName::array).orElse(one.job()))));
        if (spec.getDependencies().getAfterCorrespondingCount() > 0 && !spec.hasArray()) {
            throw Problems.invalid("dependencies.afterCorresponding: set (expected: only in an array)");
        }
        if (spec.getDependencies().getAny()
                && (spec.getDependencies().getSingleton()
                        || spec.getDependencies().getAfterCorrespondingCount() > 0
                        || spec.getGroupsList().stream().anyMatch(group -> group.getInputsCount() > 0))) {
            throw Problems.invalid(
                    "dependencies.any: true (expected: not with singleton, afterCorresponding or inputs)");
        }
    }

    static String field(Dependency one) {
        return "dependencies." + one.kind().key();
    }

    private static void array(Job job) {
        JobArray array = job.getSpec().getArray();
        Problems.length(
                "name of an array",
                job.getName(),
                ApiLimits.NAME_CHARS_MAX - ("_" + JobLimits.ARRAY_INDEX_MAX).length());
        Problems.length("array.indices", array.getIndices(), JobLimits.ARRAY_INDICES_CHARS_MAX);
        Problems.range("array.maxRunning", array.getMaxRunning(), 0, JobLimits.ARRAY_ELEMENTS_MAX);
        try {
            Problems.range(
                    "array.indices elements",
                    IndexSet.parse(array.getIndices()).size(),
                    1,
                    JobLimits.ARRAY_ELEMENTS_MAX);
        } catch (IllegalArgumentException malformed) {
            throw Problems.invalid(String.valueOf(malformed.getMessage()));
        }
    }

    private static void group(TaskGroup group) {
        Problems.require(
                LabelSelector.problem("groups." + group.getName() + ".nodeSelector", group.getNodeSelectorList()));
        if (group.getExclusive() && group.getResources().getNumaAligned()) {
            throw Problems.invalid("groups." + group.getName() + ".exclusive: true (expected: not with numaAligned)");
        }
        if (group.getAllDevices()
                && (!group.getExclusive() || group.getResources().getDeviceLinkBitsPerSecond() > 0)) {
            throw Problems.invalid("groups." + group.getName()
                    + ".allDevices: true (expected: with exclusive, and not with deviceLink)");
        }
    }

    /** The checks that depend on the cluster's state. May read the store. */
    static Optional<Refused> refusal(StateView view, Job job) {
        JobSpec spec = job.getSpec();
        ClusterMeta meta = view.state().meta();
        int level = NeededLevel.of(spec).level();
        if (level > meta.getFeatureLevel()) {
            return Problems.belowLevel(view, level);
        }
        if (spec.getTimeLimitMillis() != 0 && spec.getMinTimeLimitMillis() > spec.getTimeLimitMillis()) {
            return Optional.of(Problems.invalid("minTimeLimit: " + Ranges.describe(spec.getMinTimeLimitMillis())
                    + " (expected: at most the timeLimit, " + Ranges.describe(spec.getTimeLimitMillis()) + ")"));
        }
        return deadlineRefusal(meta, spec).or(() -> dependencyRefusal(view, job));
    }

    static Optional<Refused> deadlineRefusal(ClusterMeta meta, JobSpec spec) {
        long earliestEnd = Math.max(spec.getNotBeforeMillis(), meta.getTimeMillis() + meta.getWallOffsetMillis())
                + TimeLimits.shortest(spec);
        return spec.getDeadlineMillis() != 0 && spec.getDeadlineMillis() <= earliestEnd
                ? Optional.of(Problems.invalid("deadline: " + Instant.ofEpochMilli(spec.getDeadlineMillis())
                        + " (expected: later than the earliest start plus "
                        + (TimeLimits.canBeLowered(spec) ? "minTimeLimit)" : "timeLimit)")))
                : Optional.empty();
    }

    static Optional<Refused> dependencyRefusal(StateView view, Job job) {
        return job.getSpec().hasDependencies()
                ? new DependencyTargets(view, job.getTenant()).refusal(job.getSpec())
                : Optional.empty();
    }
}
