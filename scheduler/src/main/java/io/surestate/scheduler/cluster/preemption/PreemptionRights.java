package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.GroupSize;
import io.surestate.api.JobClasses;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.cluster.claim.GuaranteedQuota;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.tenant.TenantTree;
import io.surestate.scheduler.tenant.TenantUsage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Says what one job may take from running gangs if it starts at a given guarantee level. Immutable.
 *
 * <p>The job outranks each victim by level, or by priority within its tenant, where it leaves the guarantees as full as they were. The ranks
 * of the running gangs therefore only improve, which rules out cycles. A job of a preemptible class ranks below all others, and among its
 * kind by the priority of its classes.
 *
 * @param level the depth of the tenant whose guarantee must cover the job, or 0
 * @param now a timestamp
 */
record PreemptionRights(UsageTracker tracker, Job job, int level, Extent extent, long now) {
    /** Whose jobs it may take. */
    enum Extent {
        BORROWERS,

        /** This adds the jobs of other tenants that yield to its class. */
        OTHER_TENANTS,

        /** This adds its own tenant's jobs that yield to its class or its priority. */
        ALL
    }

    private static final int NOTHING = -1;
    private static final int EVERYTHING = Integer.MAX_VALUE;

    /** Returns whether a job may take its own tenant's jobs of lower priority. */
    static boolean preemptsByPriority(UsageTracker tracker, Job job) {
        return !tracker.rules().isPreemptible(job)
                && tracker.tree().member(job.getTenant()).tenant().getPreemptLowerPriority();
    }

    /** Returns what is equal for two jobs with the same rights. */
    Object key() {
        return List.of(
                job.getTenant(),
                JobClasses.of(job.getSpec()),
                extent == Extent.ALL ? tracker.rules().priority(job) : 0,
                level,
                extent,
                now);
    }

    /** Returns the highest level of the gang's parts that the job may take. */
    private int reach(RunningGang gang) {
        if (takesByClass(gang)) {
            return EVERYTHING;
        }
        if (gang.job.getTenant().equals(job.getTenant())) {
            return extent == Extent.ALL
                            && preemptsByPriority(tracker, job)
                            && gang.priority < tracker.rules().priority(job)
                    ? EVERYTHING
                    : NOTHING;
        }
        int common = tracker.tree().commonDepth(job.getTenant(), gang.job.getTenant());
        return common < level ? common : NOTHING;
    }

    boolean takesByClass(RunningGang gang) {
        return extent != Extent.BORROWERS
                && (extent == Extent.ALL || !gang.job.getTenant().equals(job.getTenant()))
                && tracker.rules().mayPreempt(job, gang.job);
    }

    /** Returns the parts of a gang that the job may take, though perhaps not all together. */
    Stream<Victim> candidates(RunningGang gang) {
        int reach = reach(gang);
        if (reach == NOTHING) {
            return Stream.empty();
        }
        boolean young = gang.protectedUntil > now;
        Set<Object> borrowing = borrowedTasks(gang, reach).keySet();
        return gang.victims.stream().filter(one -> switch (one.kind()) {
            case SPARE -> gang.level <= reach ? !young || one.level <= reach : borrowing.contains(one.sort());
            case PART -> !young && (gang.level <= reach || borrowing.contains(one.sort()));
            case WHOLE -> !young && gang.level <= reach;
        });
    }

    /** Counts, by {@link Victim#sort}, the spares and the tasks of the surplus parts that no guarantee protects from the job. */
    private static Map<Object, Integer> borrowedTasks(RunningGang gang, int reach) {
        Map<Object, Integer> tasks = new LinkedHashMap<>();
        gang.victims.stream()
                .filter(one -> !one.part.isOfMinimum() && one.level <= reach)
                .forEach(one -> tasks.merge(one.sort(), one.get().size(), Integer::sum));
        return tasks;
    }

    /**
     * Returns whether the job may take these candidates together.
     *
     * @param usage is that without the victims and the job
     */
    boolean allows(VictimSet victims, TenantUsage usage) {
        return victims.gangs().stream()
                .allMatch(gang -> isBorrowed(victims, gang, reach(gang)) && leavesGuaranteesFull(victims, gang, usage));
    }

    /** A gang can lose any of its spares and elastic parts, but only as many as it has borrowed. A slice takes its spares along. */
    private static boolean isBorrowed(VictimSet victims, RunningGang gang, int reach) {
        if (gang.level <= reach) {
            return true;
        }
        Map<Object, Integer> left = borrowedTasks(gang, reach);
        List<GangParts.Part> leaving = gang.withTaken(victims.of(gang));
        return victims.kindOf(gang) != Victim.Kind.WHOLE
                && Stream.concat(gang.taken.stream(), victims.of(gang).stream())
                        .filter(one -> !GangParts.leavesWith(one.part, leaving))
                        .allMatch(one -> left.merge(one.sort(), -one.get().size(), Integer::sum) >= 0);
    }

    /** A job that borrows takes the place of one that a guarantee covers only if the tenant's other jobs still fill that guarantee. */
    private boolean leavesGuaranteesFull(VictimSet victims, RunningGang gang, TenantUsage usage) {
        if (!gang.job.getTenant().equals(job.getTenant()) || takesByClass(gang)) {
            return true;
        }
        List<TenantTree.Member> ancestry = tracker.tree().ancestry(job.getTenant());
        boolean borrowed = isBorrowed(victims, gang, level);
        return victims.of(gang).stream()
                .filter(one -> !borrowed || one.kind() == Victim.Kind.SPARE)
                .filter(one -> Math.min(one.level, gang.level) > level
                        && !one.held.amounts().isZero())
                .allMatch(one -> {
                    TenantTree.Member member =
                            ancestry.get(Math.min(Math.min(one.level, gang.level), ancestry.size()) - 1);
                    return one.held.amounts().resources().stream()
                            .anyMatch(resource -> usage.total(member.name()).clamped(resource)
                                    >= member.guaranteed().getOrDefault(resource, Long.MAX_VALUE));
                });
    }

    /** Returns whether the job has waited long enough for the {@code minReady} of other tenants' services. */
    boolean overridesMinReady() {
        return MinReadyWaits.end(tracker.state(), job) <= Math.min(now, Long.MAX_VALUE - 1);
    }

    /** Returns whether the gang is a replica that the job takes whatever the {@code minReady} of its service. */
    boolean overridesMinReady(RunningGang gang) {
        return gang.job.hasReplicaOf() && !gang.job.getTenant().equals(job.getTenant()) && overridesMinReady();
    }

    /** Counts the first tasks of a gang that would have the level. */
    int covered(List<Placement> tasks, TenantUsage before) {
        if (level == 0) {
            return tasks.size();
        }
        TenantUsage usage = before.overlay();
        for (int count = 0; count < tasks.size(); count++) {
            Quantities task = tracker.meter()
                    .of(
                            tasks.get(count).getClaim(),
                            tracker.spec(tasks.get(count).getNode()));
            if (GuaranteedQuota.levelOfTask(usage, job.getTenant(), task, isBesideDevices(tasks.get(count))) < level) {
                return count;
            }
            usage.add(job.getTenant(), task);
        }
        return tasks.size();
    }

    private boolean isBesideDevices(Placement task) {
        List<TaskGroup> groups = job.getSpec().getGroupsList();
        return job.getStatus().getPhase() != JobPhase.JOB_PHASE_RUNNING
                && groups.stream().anyMatch(group -> group.getResources().getDevicesCount() > 0)
                && groups.stream()
                        .anyMatch(group ->
                                group.getName().equals(task.getGroup()) && task.getIndex() < GroupSize.min(group));
    }

    /** Returns whether the guarantee covers only some classes of the devices that the job accepts. */
    boolean needsDeviceClass() {
        Quantities request =
                level == 0 ? Quantities.ZERO : JobFacts.request(tracker.state(), tracker.meter(), job.getSpec());
        return request.devices().signum() > 0 && !guarantor().guarantees(request, Quantities.ZERO);
    }

    /** Narrows a scope to the nodes that have those classes. */
    NodeScope onGuaranteedDevices(NodeScope all) {
        if (!needsDeviceClass()) {
            return all;
        }
        Set<String> classes = guarantor().guaranteed().keySet();
        return all.filter(node -> tracker.meter().hasAny(tracker.spec(node), classes));
    }

    private TenantTree.Member guarantor() {
        return tracker.tree().ancestry(job.getTenant()).get(level - 1);
    }
}
