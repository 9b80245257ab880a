package io.surestate.scheduler.jobclass;

import io.surestate.api.JobClasses;
import io.surestate.api.Names;
import io.surestate.api.Quotas;
import io.surestate.api.Ranges;
import io.surestate.api.quota.ClassLimit;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.query.JobClassLookup;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks one job against the rules of a class that do not depend on other jobs. Immutable. */
final class ClassCheck {
    private final Job job;
    private final JobGrant grant;

    /** Takes a job that has the classes against which it is checked. */
    ClassCheck(ClusterState state, Job job) {
        this.job = job;
        this.grant = JobGrant.of(state, job);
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
        Quantities least = grant.least();
        return ClassLimit.max(one.getMinJob().getAmounts(), one.getMinJob().getNodes()).entrySet().stream()
                .filter(bound -> least.clamped(bound.getKey()) < bound.getValue())
                .map(bound -> message(bound, least, "at least ", "minJob", one))
                .findFirst()
                .or(() -> excess(one));
    }

    /** Returns the job as it would be in each of its partitions. */
    static Stream<Job> inEachPartition(ClusterState state, Job job) {
        return Stream.concat(Stream.of(job), JobClasses.alternatives(job, JobClassLookup.all(state)).stream());
    }

    /** Returns the first maximum of any of its classes that the job alone exceeds. */
    static Optional<String> firstExcess(ClusterState state, Job job) {
        return JobClassLookup.of(state, job.getSpec()).stream()
                .flatMap(rules -> new ClassCheck(state, job).excess(rules).stream())
                .findFirst();
    }

    private Optional<String> excess(JobClass one) {
        Stream<String> tooLarge = excess(
                ClassLimit.max(one.getMaxJob().getAmounts(), one.getMaxJob().getNodes()), grant.most(), "maxJob", one);
        // Such a job would wait for ever.
        Stream<String> beyondLimits = Stream.of(JobClasses.Scope.values())
                .flatMap(scope -> excess(ClassLimit.max(scope.limits(one)), grant.least(), scope.key(), one));
        return Stream.concat(tooLarge, beyondLimits)
                .findFirst()
                .map(problem -> grant.takesWholeNodes()
                        ? problem + "; the job gets whole nodes, as with --exclusive or --mem=0"
                        : problem);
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
