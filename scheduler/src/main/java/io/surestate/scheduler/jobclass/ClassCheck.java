package io.surestate.scheduler.jobclass;

import io.surestate.api.ClassAccess;
import io.surestate.api.GroupSize;
import io.surestate.api.JobClasses;
import io.surestate.api.Names;
import io.surestate.api.Quotas;
import io.surestate.api.Ranges;
import io.surestate.api.quota.ClassLimit;
import io.surestate.api.quota.Quantities;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.Tenant;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** Checks one job against the rules of a class that do not depend on other jobs. Immutable. */
final class ClassCheck {
    private final Job job;
    private final ClassAccess access;
    private final Quantities least;
    private final Quantities most;

    ClassCheck(ClusterState state, Job job) {
        this.job = job;
        this.access = new ClassAccess(JobClasses.user(job), lineage(state, job.getTenant()));
        QuotaMeter meter = new QuotaMeter(state.meta().getAcceleratorsList());
        List<TaskGroup> groups = state.accelerators().alternatives(job.getSpec()).stream()
                .findFirst()
                .orElse(job.getSpec())
                .getGroupsList();
        this.least = size(meter, groups, GroupSize::min);
        this.most = size(meter, groups, group -> group.getCount() + group.getSpares());
    }

    /** Returns the tenant, then its ancestors. */
    private static List<String> lineage(ClusterState state, String tenant) {
        List<String> names = new ArrayList<>();
        for (String name = tenant;
                !name.isEmpty();
                name = state.policy().tenant(name).map(Tenant::getParent).orElse("")) {
            names.add(name);
        }
        return names;
    }

    private static Quantities size(QuotaMeter meter, List<TaskGroup> groups, ToIntFunction<TaskGroup> tasks) {
        return groups.stream()
                .map(group -> ClassLimit.counted(meter.perTask(group.getResources()), 1, 0)
                        .times(tasks.applyAsInt(group)))
                .reduce(ClassLimit.counted(Quantities.ZERO, 0, 1), Quantities::plus);
    }

    ClassAccess access() {
        return access;
    }

    /** Returns the first rule on time and size that the job breaks. One without a time limit gets an allowed one later. */
    Optional<String> problem(JobClass one) {
        if (JobClasses.isClosed(one)) {
            return Optional.of(
                    Names.message("class", one.getName(), "one that is not closed by total.submittedJobs: 0"));
        }
        long asked = job.getSpec().getTimeLimitMillis();
        if (one.getMaxTimeLimitMillis() != 0 && asked > one.getMaxTimeLimitMillis()) {
            return Optional.of(message(
                    "timeLimit",
                    Ranges.describe(asked),
                    "at most " + Ranges.describe(one.getMaxTimeLimitMillis()),
                    "maxTimeLimit",
                    one));
        }
        Stream<String> tooSmall =
                ClassLimit.max(one.getMinJob().getAmounts(), one.getMinJob().getNodes()).entrySet().stream()
                        .filter(bound -> least.clamped(bound.getKey()) < bound.getValue())
                        .map(bound -> message(bound, least, "at least ", "minJob", one));
        Stream<String> tooLarge = excess(
                ClassLimit.max(one.getMaxJob().getAmounts(), one.getMaxJob().getNodes()), most, "maxJob", one);
        // Such a job would wait for ever.
        Stream<String> beyondLimits = Stream.of(JobClasses.Scope.values())
                .flatMap(scope -> excess(ClassLimit.max(scope.limits(one)), least, scope.key(), one));
        return Stream.of(tooSmall, tooLarge, beyondLimits)
                .flatMap(problems -> problems)
                .findFirst();
    }

    private static Stream<String> excess(Map<String, Long> max, Quantities request, String rule, JobClass one) {
        return max.entrySet().stream()
                .filter(bound -> request.clamped(bound.getKey()) > bound.getValue())
                .map(bound -> message(bound, request, "at most ", rule, one));
    }

    private static String message(
            Map.Entry<String, Long> bound, Quantities request, String side, String rule, JobClass one) {
        String resource = bound.getKey();
        return message(
                ClassLimit.shown(resource),
                Quotas.format(resource, request.clamped(resource)),
                side + Quotas.format(resource, bound.getValue()),
                rule,
                one);
    }

    private static String message(String field, String value, String expected, String rule, JobClass one) {
        return field + ": " + value + " (expected: " + expected + ", the " + rule + " of class " + one.getName() + ")";
    }
}
