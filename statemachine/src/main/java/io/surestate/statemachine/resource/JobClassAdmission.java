package io.surestate.statemachine.resource;

import static io.surestate.statemachine.resource.ResourceKind.require;

import com.google.protobuf.UnknownFieldSet;
import io.surestate.api.HostPattern;
import io.surestate.api.JobClasses;
import io.surestate.api.LabelSelector;
import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.field.DomainWaits;
import io.surestate.api.field.MinRunTimes;
import io.surestate.api.limits.JobClassLimits;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.ClassLimits;
import io.surestate.api.v1.ClassUsers;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.JobSize;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/** Validates one job class by itself. Pure. */
final class JobClassAdmission {
    private static final Pattern USER = Pattern.compile("\\P{Cntrl}{1,253}");

    private JobClassAdmission() {}

    static JobClass admit(JobClass given) {
        className("name", given.getName());
        sort(given);
        nodes(given);
        users("defaultFor", given.getDefaultFor());
        users("allow", given.getAllow());
        users("deny", given.getDeny());
        each("allowQos", given.getAllowQosList(), JobClassAdmission::className);
        each("preemptedBy", given.getPreemptedByList(), JobClassAdmission::className);
        timeLimits(given);
        require(DomainWaits.problem(given.getDomainWaitMillis()));
        require(MinRunTimes.problem(given.getMinRunMillis()));
        require(Ranges.problem("defaultMemoryPerCpu", given.getDefaultMemoryPerCpuBytes(), 0, 1L << 50));
        require(Ranges.problem(
                "priority",
                given.getPriority(),
                -JobClassLimits.PRIORITY_ABSOLUTE_MAX,
                JobClassLimits.PRIORITY_ABSOLUTE_MAX));
        JobClass.Builder admitted =
                given.toBuilder().clearRevision().setUnknownFields(UnknownFieldSet.getDefaultInstance());
        if (given.hasMinJob()) {
            admitted.setMinJob(size("minJob", given.getMinJob()));
        }
        if (given.hasMaxJob()) {
            admitted.setMaxJob(size("maxJob", given.getMaxJob()));
        }
        if (given.hasPerUser()) {
            admitted.setPerUser(limits("perUser", given.getPerUser()));
        }
        if (given.hasPerTenant()) {
            admitted.setPerTenant(limits("perTenant", given.getPerTenant()));
        }
        if (given.hasTotal()) {
            admitted.setTotal(limits("total", given.getTotal()));
        }
        return admitted.build();
    }

    private static void className(String field, String name) {
        if (!JobClasses.isValidName(name)) {
            throw new InvalidResourceException(
                    Names.message(field, name, "1-63 letters, digits and ._-, other than " + JobClasses.NONE));
        }
    }

    private static void sort(JobClass given) {
        boolean hasNodes = given.getNodesCount() + given.getNodeSelectorCount() + given.getPoolsCount() > 0;
        if (given.getQos() && (hasNodes || given.getAllowQosCount() > 0 || given.getDefaultMemoryPerCpuBytes() != 0)) {
            throw new InvalidResourceException(
                    "nodes, nodeSelector, pools, allowQos, defaultMemoryPerCpu: set in a QOS (expected: only in a partition)");
        }
        if (!given.getQos() && given.hasDefaultFor()) {
            throw new InvalidResourceException("defaultFor: set in a partition (expected: only with qos: true)");
        }
    }

    private static void nodes(JobClass given) {
        each("nodes", given.getNodesList(), (field, pattern) -> {
            if (!HostPattern.isValid(pattern)) {
                throw new InvalidResourceException(
                        Names.message(
                                field,
                                pattern,
                                "a node's name, of lower-case letters, digits and .- or one such as gpu-[01-08,12], in quotes"));
            }
        });
        require(LabelSelector.problem("nodeSelector", given.getNodeSelectorList()));
        each("pools", given.getPoolsList(), (field, pool) -> require(Names.labelProblem(field, pool)));
    }

    private static void users(String field, ClassUsers users) {
        each(field + ".tenants", users.getTenantsList(), (at, name) -> require(Names.subdomainProblem(at, name)));
        each(field + ".users", users.getUsersList(), (at, name) -> {
            if (!USER.matcher(name).matches()) {
                throw new InvalidResourceException(Names.message(at, name, "the name of a principal"));
            }
        });
    }

    private static void each(String field, List<String> entries, BiConsumer<String, String> check) {
        require(Ranges.problem(field + " entries", entries.size(), 0, JobClassLimits.ENTRIES_MAX));
        entries.forEach(entry -> check.accept(field, entry));
    }

    private static void timeLimits(JobClass given) {
        long longest = given.getMaxTimeLimitMillis();
        if (longest != 0) {
            require(Ranges.durationProblem(
                    "maxTimeLimit", longest, JobLimits.TIME_LIMIT_MILLIS_MIN, JobLimits.TIME_LIMIT_MILLIS_MAX));
        }
        if (given.getDefaultTimeLimitMillis() != 0) {
            require(Ranges.durationProblem(
                    "defaultTimeLimit",
                    given.getDefaultTimeLimitMillis(),
                    JobLimits.TIME_LIMIT_MILLIS_MIN,
                    longest == 0 ? JobLimits.TIME_LIMIT_MILLIS_MAX : longest));
        }
    }

    private static JobSize size(String field, JobSize given) {
        require(Ranges.problem(field + ".nodes", given.getNodes(), 0, Integer.MAX_VALUE));
        return JobSize.newBuilder()
                .setAmounts(TenantKind.quota(field, given.getAmounts()))
                .setNodes(given.getNodes())
                .build();
    }

    private static ClassLimits limits(String field, ClassLimits given) {
        require(Ranges.problem(field + ".nodes", given.getNodes(), 0, Integer.MAX_VALUE));
        require(Ranges.problem(field + ".runningJobs", given.getRunningJobs(), 0, Integer.MAX_VALUE));
        require(Ranges.problem(field + ".submittedJobs", given.getSubmittedJobs(), 0, Integer.MAX_VALUE));
        return given.toBuilder()
                .setAmounts(TenantKind.quota(field, given.getAmounts()))
                .build();
    }
}
