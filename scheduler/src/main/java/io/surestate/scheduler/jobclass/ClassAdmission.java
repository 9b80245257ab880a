package io.surestate.scheduler.jobclass;

import io.surestate.api.ClassAccess;
import io.surestate.api.JobClasses;
import io.surestate.api.NameLists;
import io.surestate.api.Names;
import io.surestate.api.limits.JobClassLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.TenantLimits;
import io.surestate.statemachine.job.limits.SubmissionLimits;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Gives a submitted job its partition, its QOS and its default time limit, or refuses it. Pure. */
public final class ClassAdmission {
    private final ClusterState state;
    private final Map<String, JobClass> classes;
    private final Job job;
    private final ClassAccess access;

    private ClassAdmission(ClusterState state, Job job) {
        this.state = state;
        this.classes = ResourceKinds.JOB_CLASS.in(state);
        this.job = job;
        this.access = new ClassAccess(JobClasses.user(job), lineage(state, job.getTenant()));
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

    /** Returns whether an admitted job is still within the maxima of all its classes, after its amounts have grown. */
    public static boolean allowsSize(ClusterState state, Job job) {
        return ClassCheck.inEachPartition(state, job)
                .allMatch(one -> ClassCheck.firstExcess(state, one).isEmpty());
    }

    /**
     * Returns the job with its classes. The caller has decided whether it may name {@link JobClasses#NONE}.
     *
     * @throws ClassRefusal with the rule that the job breaks
     */
    public static Job admit(ClusterState state, Job job) {
        JobSpec spec = job.getSpec();
        if (spec.getJobClass().equals(JobClasses.NONE)) {
            return JobClasses.assign(job, "", "", Collections.emptySortedMap());
        }
        if (ResourceKinds.JOB_CLASS.in(state).isEmpty() && JobClasses.of(spec).isEmpty()) {
            return job;
        }
        return new ClassAdmission(state, job).admitted();
    }

    private Job admitted() {
        Optional<JobClass> qos = qos();
        qos.flatMap(one -> closed("qos", one)).ifPresent(refused -> {
            throw refused;
        });
        List<JobClass> partitions = partitions(qos);
        Optional<JobClass> first = partitions.stream().findFirst();
        Job.Builder classed = assigned(first, qos).toBuilder();
        JobSpec.Builder spec = classed.getSpecBuilder().clearClassChoices();
        if (spec.getTimeLimitMillis() == 0) {
            spec.setTimeLimitMillis(
                    defaultTimeLimit(Stream.concat(first.stream(), qos.stream()).toList()));
        }
        if (partitions.size() > 1) {
            partitions.forEach(one -> spec.addClassChoices(one.getName()));
        }
        if (new LateSizeCheck(state).awaitsHardware(classed.build())) {
            classed.getStatusBuilder().setSizeUnchecked(true);
        }
        return classed.build();
    }

    private Job assigned(Optional<JobClass> partition, Optional<JobClass> qos) {
        return JobClasses.assign(
                job,
                partition.map(JobClass::getName).orElse(""),
                qos.map(JobClass::getName).orElse(""),
                classes);
    }

    private Stream<JobClass> all(boolean qos) {
        return classes.values().stream().filter(one -> one.getQos() == qos);
    }

    private Optional<JobClass> qos() {
        String named = job.getSpec().getQos();
        if (named.isEmpty()) {
            return access.defaultQos(classes.values());
        }
        return Optional.of(Stream.of(named, named + JobClasses.QOS_SUFFIX)
                .map(classes::get)
                .filter(one -> one != null && one.getQos())
                .findFirst()
                .orElseThrow(() -> unknown("qos", named, true)));
    }

    /** Returns those of the job's partitions that admit it. There are none only in a cluster without any. */
    private List<JobClass> partitions(Optional<JobClass> qos) {
        if (job.getSpec().getJobClass().isEmpty() && all(false).findAny().isEmpty()) {
            broken(Optional.empty(), qos).ifPresent(refused -> {
                throw refused;
            });
            return List.of();
        }
        List<JobClass> candidates = candidates();
        List<JobClass> admitting = candidates.stream()
                .distinct()
                .filter(one -> refusal(one, qos).isEmpty())
                .toList();
        if (admitting.isEmpty()) {
            throw withWayOut(refusal(candidates.get(0), qos).orElseThrow(), qos);
        }
        // The job waits in the first that has room for it. The ledger refuses it if none has.
        return admitting.size() == 1 || !job.getUid().isEmpty()
                ? admitting
                : admitting.stream()
                        .sorted(Comparator.comparing(
                                one -> !SubmissionLimits.hasRoom(state, assigned(Optional.of(one), Optional.empty()))))
                        .toList();
    }

    private List<JobClass> candidates() {
        String named = job.getSpec().getJobClass();
        if (named.isEmpty()) {
            return List.of(all(false)
                    .filter(JobClass::getIsDefault)
                    .findFirst()
                    .orElseThrow(() -> new ClassRefusal(
                            ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                            "class: absent, and no partition is the default (expected: " + choices(false) + ")")));
        }
        return Stream.of(named.split(",", JobClassLimits.ALTERNATIVES_MAX))
                .map(name -> Optional.ofNullable(classes.get(name))
                        .filter(one -> !one.getQos())
                        .orElseThrow(() -> unknown("class", name, false)))
                .toList();
    }

    private Optional<ClassRefusal> refusal(JobClass partition, Optional<JobClass> qos) {
        return closed("class", partition).or(() -> broken(Optional.of(partition), qos));
    }

    private Optional<ClassRefusal> closed(String field, JobClass one) {
        return access.isOpen(one)
                ? Optional.empty()
                : Optional.of(new ClassRefusal(
                        ErrorCode.ERROR_CODE_PERMISSION_DENIED,
                        field + ": " + one.getName() + " is not open to " + JobClasses.user(job) + " in tenant "
                                + job.getTenant() + " (expected: " + choices(one.getQos()) + ")"));
    }

    /** Returns the first rule that the job breaks with these classes. What it gets depends on both. */
    private Optional<ClassRefusal> broken(Optional<JobClass> partition, Optional<JobClass> qos) {
        ClassCheck check = new ClassCheck(state, assigned(partition, qos));
        String qosName = qos.map(JobClass::getName).orElse("");
        return qos.flatMap(check::problem)
                .or(() -> partition
                        .filter(one -> one.getAllowQosCount() > 0
                                && !one.getAllowQosList().contains(qosName))
                        .map(one -> Names.message(
                                "qos",
                                qosName,
                                NameLists.of(one.getAllowQosList()) + ", the allowQos of class " + one.getName())))
                .or(() -> partition.flatMap(check::problem))
                .map(text -> new ClassRefusal(ErrorCode.ERROR_CODE_INVALID_ARGUMENT, text));
    }

    private ClassRefusal withWayOut(ClassRefusal refused, Optional<JobClass> qos) {
        List<String> others = all(false)
                .filter(one -> refusal(one, qos).isEmpty())
                .map(JobClass::getName)
                .toList();
        return others.isEmpty() || refused.code() != ErrorCode.ERROR_CODE_INVALID_ARGUMENT
                ? refused
                : new ClassRefusal(
                        refused.code(), refused.getMessage() + "; partitions that allow it: " + NameLists.of(others));
    }

    private ClassRefusal unknown(String field, String name, boolean qos) {
        return new ClassRefusal(ErrorCode.ERROR_CODE_INVALID_ARGUMENT, Names.message(field, name, choices(qos)));
    }

    private String choices(boolean qos) {
        List<String> open = all(qos).filter(one -> access.isOpen(one) && !JobClasses.isClosed(one))
                .map(JobClass::getName)
                .toList();
        String sort = qos ? "QOS" : "partition";
        return open.isEmpty()
                ? "none, since there is no " + sort + " that you may use"
                : "a " + sort + " that you may use: " + NameLists.of(open);
    }

    /** Returns the default of the partition, the QOS or the tenant, in that order, but no more than any of them allows. */
    private long defaultTimeLimit(List<JobClass> own) {
        TenantLimits tenant = state.policy().limits(job.getTenant());
        LongStream preferred = LongStream.concat(
                        own.stream().mapToLong(JobClass::getDefaultTimeLimitMillis),
                        LongStream.of(tenant.getDefaultTimeLimitMillis()))
                .filter(millis -> millis > 0)
                .limit(1);
        LongStream longest = LongStream.concat(
                own.stream().mapToLong(JobClass::getMaxTimeLimitMillis), LongStream.of(tenant.getMaxTimeLimitMillis()));
        return LongStream.concat(preferred, longest)
                .filter(millis -> millis > 0)
                .min()
                .orElse(0);
    }
}
