package io.surestate.scheduler.jobclass;

import io.surestate.api.JobClasses;
import io.surestate.api.quota.ClassLimit;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** What the job classes of one state, and its settings for fair share and run time, say about jobs. Immutable. */
public final class ClassRules {
    private final Map<String, JobClass> classes;
    private final boolean userFairShare;
    private final long clusterMinRunMillis;
    private final Set<String> preemptors = new TreeSet<>();
    /** By class, then by scope; only those that bound anything. */
    private final Map<String, Map<JobClasses.Scope, Map<String, Long>>> maxima = new TreeMap<>();

    public ClassRules(ClusterState state) {
        classes = ResourceKinds.JOB_CLASS.in(state);
        userFairShare = state.meta().getQueueSettings().getUserFairShare();
        clusterMinRunMillis = state.meta().getQueueSettings().getMinRunMillis();
        for (JobClass one : classes.values()) {
            preemptors.addAll(one.getPreemptedByList());
            Map<JobClasses.Scope, Map<String, Long>> byScope = new EnumMap<>(JobClasses.Scope.class);
            Stream.of(JobClasses.Scope.values())
                    .forEach(scope -> byScope.put(scope, ClassLimit.max(scope.limits(one))));
            byScope.values().removeIf(Map::isEmpty);
            maxima.put(one.getName(), byScope);
        }
    }

    /** Returns whether this state has the same rules. */
    @SuppressWarnings("ReferenceEquality") // States share what has not changed.
    public boolean holdIn(ClusterState state) {
        SortedMap<String, JobClass> others = ResourceKinds.JOB_CLASS.in(state);
        return userFairShare == state.meta().getQueueSettings().getUserFairShare()
                && clusterMinRunMillis == state.meta().getQueueSettings().getMinRunMillis()
                && (classes == others || classes.equals(others));
    }

    /** Returns whether any job counts towards more than its tenant. */
    public boolean hasAccounts() {
        return userFairShare || !classes.isEmpty();
    }

    public boolean userFairShare() {
        return userFairShare;
    }

    public QuotaAccounts accounts(Job job) {
        List<ClassLimit> limits = new ArrayList<>();
        for (String name : JobClasses.of(job.getSpec())) {
            maxima.getOrDefault(name, Collections.emptyMap())
                    .forEach((scope, max) -> limits.add(new ClassLimit(scope, scope.holder(name, job), max)));
        }
        String tenant = job.getTenant();
        return new QuotaAccounts(
                tenant,
                userFairShare ? QuotaAccounts.share(tenant, JobClasses.user(job)) : tenant,
                List.copyOf(limits));
    }

    /** Returns the job's own priority plus those of its classes. */
    public int priority(Job job) {
        return job.getSpec().getPriority() + classPriority(job);
    }

    private int classPriority(Job job) {
        return classes.isEmpty() ? 0 : of(job).mapToInt(JobClass::getPriority).sum();
    }

    public boolean hasPreemption() {
        return !preemptors.isEmpty();
    }

    /** Returns whether jobs of some class yield to this one. */
    public boolean preempts(Job job) {
        return hasPreemption() && JobClasses.of(job.getSpec()).stream().anyMatch(preemptors::contains);
    }

    /** Returns whether the job yields to those of some class. It then preempts only by class, so that it never takes back what it lost. */
    public boolean isPreemptible(Job job) {
        return hasPreemption() && of(job).anyMatch(one -> one.getPreemptedByCount() > 0);
    }

    /** The priorities rule out cycles among jobs that have two classes each. */
    public boolean mayPreempt(Job job, Job victim) {
        List<String> names = JobClasses.of(job.getSpec());
        return hasPreemption()
                && of(victim).anyMatch(one -> !Collections.disjoint(one.getPreemptedByList(), names))
                && classPriority(job) > classPriority(victim);
    }

    /** Returns how long a job runs before it may be preempted: what its QOS says, or else its partition, or else the cluster. */
    public long minRunMillis(Job victim) {
        return classes.isEmpty()
                ? clusterMinRunMillis
                : of(victim)
                        .filter(JobClass::hasMinRunMillis)
                        .max(Comparator.comparing(JobClass::getQos))
                        .map(JobClass::getMinRunMillis)
                        .orElse(clusterMinRunMillis);
    }

    private Stream<JobClass> of(Job job) {
        return JobClasses.of(job.getSpec()).stream().map(classes::get).filter(Objects::nonNull);
    }
}
