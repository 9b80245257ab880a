package io.surestate.statemachine.resource;

import io.surestate.api.JobClasses;
import io.surestate.api.Names;
import io.surestate.api.limits.JobClassLimits;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.JobClass;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/** Stores partitions and QOS. The classes must agree with each other after every command. */
public final class JobClassKind extends ResourceKind<JobClass> {
    JobClassKind() {
        super(KindCase.JOBCLASS, JobClass.class, JobClass.parser(), JobClass::getName, JobClassLimits.CLASSES_MAX);
    }

    @Override
    public JobClass admit(JobClass jobClass) {
        return JobClassAdmission.admit(jobClass);
    }

    @Override
    public int level() {
        return FeatureLevels.JOB_CLASSES;
    }

    @Override
    public int levelOf(JobClass jobClass) {
        return SettingLevel.highestIn(jobClass)
                .map(SettingLevel::level)
                .orElseGet(() -> jobClass.getExclusive() ? FeatureLevels.CLASS_CHOICES : level());
    }

    @Override
    protected Optional<Outcome> checkPut(ClusterState before, StateTransaction txn, List<JobClass> changed) {
        SortedMap<String, JobClass> all = in(txn.state());
        return changed.stream()
                .filter(now -> in(before).getOrDefault(now.getName(), now).getQos() != now.getQos())
                .findFirst()
                .map(now -> rejected(
                        ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                        now.getName(),
                        "qos: changed (expected: a new class, under another name)"))
                .or(() -> all.values().stream()
                        .flatMap(one -> conflict(all, one)
                                .map(problem -> rejected(ErrorCode.ERROR_CODE_INVALID_ARGUMENT, one.getName(), problem))
                                .stream())
                        .findFirst());
    }

    private static Optional<String> conflict(SortedMap<String, JobClass> all, JobClass one) {
        Stream<String> defaults = all.headMap(one.getName()).values().stream()
                .filter(other -> one.getIsDefault() && other.getIsDefault() && other.getQos() == one.getQos())
                .map(other -> "default: also set in " + other.getName() + " (expected: one default "
                        + (one.getQos() ? "QOS" : "partition") + ")");
        Stream<String> qos = one.getAllowQosList().stream()
                .filter(name ->
                        !all.getOrDefault(name, JobClass.getDefaultInstance()).getQos())
                .map(name -> Names.message("allowQos", name, "a class with qos: true"));
        Stream<String> preemptors = one.getPreemptedByList().stream()
                .filter(name -> all.getOrDefault(name, one).getPriority() <= one.getPriority())
                .map(name -> Names.message("preemptedBy", name, "a class with a priority above " + one.getPriority()));
        return Stream.of(defaults, qos, preemptors)
                .flatMap(problems -> problems)
                .findFirst();
    }

    @Override
    protected Optional<Outcome> checkDelete(ClusterState after, JobClass deleted) {
        String name = deleted.getName();
        return in(after).values().stream()
                .filter(other -> other.getAllowQosList().contains(name)
                        || other.getPreemptedByList().contains(name))
                .findFirst()
                .map(other -> "is named by class " + other.getName() + " (expected: remove it there first)")
                .or(() -> DependentJobs.deletionProblem(
                        after, job -> JobClasses.of(job.getSpec()).contains(name)))
                .map(problem -> rejected(ErrorCode.ERROR_CODE_ILLEGAL_STATE, name, problem));
    }

    @Override
    public Optional<String> deletionWarning(ClusterState after, String name) {
        return DependentJobs.warning(
                after,
                "class " + name,
                job -> JobClasses.of(job.getSpec()).contains(name),
                "they go on without its limits, but a job of a deleted partition cannot start again until that is created again");
    }
}
