package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ClassLimits;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.Tenant;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** What the tenants and classes of a state say about its jobs. */
final class Policy {
    private final ClusterState state;
    private final Map<String, JobClass> classes;
    private final Map<String, List<Tenant>> ancestries = new HashMap<>();

    /** Bounds the sum over some jobs. A negative number of jobs is no bound. */
    record Limit(String name, Bounds max, int jobs, Predicate<Gang> counts) {}

    Policy(ClusterState state) {
        this.state = state;
        this.classes = ResourceKinds.JOB_CLASS.in(state);
    }

    /** Returns the tenants from the top down to this one, or none if it was never created. */
    List<Tenant> ancestry(String name) {
        return ancestries.computeIfAbsent(name, first -> {
            List<Tenant> path = new ArrayList<>();
            for (Optional<Tenant> at = state.policy().tenant(name);
                    at.isPresent();
                    at = state.policy().tenant(at.get().getParent())) {
                path.add(0, at.get());
            }
            return path;
        });
    }

    boolean isBelow(Gang gang, String tenant) {
        if (gang.tenant().equals(tenant)) {
            return true;
        }
        for (Tenant above : ancestry(gang.tenant())) {
            if (above.getName().equals(tenant)) {
                return true;
            }
        }
        return false;
    }

    /** Counts the tenants that are above both jobs. */
    int commonDepth(Gang one, Gang other) {
        return (int) ancestry(one.tenant()).stream()
                .filter(tenant -> isBelow(other, tenant.getName()))
                .count();
    }

    /** Returns the deepest level of guarantee with which the job could preempt. */
    int deepestLevel(Gang gang) {
        return isPreemptible(gang) || !gang.isOwn()
                ? 0
                : ancestry(gang.tenant()).size();
    }

    List<JobClass> classes(Gang gang) {
        JobClass partition = classes.get(gang.spec().getJobClass());
        JobClass qos = classes.get(gang.spec().getQos());
        if (partition == null) {
            return qos == null ? List.of() : List.of(qos);
        }
        return qos == null ? List.of(partition) : List.of(partition, qos);
    }

    /** Returns the nodes of the job's partition. */
    int partition(Gang gang) {
        JobClass partition = classes.get(gang.spec().getJobClass());
        return partition == null || partition.getNodesCount() == 0 ? -1 : Host.mask(partition.getNodesList());
    }

    int priority(Gang gang) {
        return gang.spec().getPriority() + classPriority(gang);
    }

    private int classPriority(Gang gang) {
        int sum = 0;
        for (JobClass one : classes(gang)) {
            sum += one.getPriority();
        }
        return sum;
    }

    boolean isPreemptible(Gang gang) {
        return classes(gang).stream().anyMatch(one -> one.getPreemptedByCount() > 0);
    }

    boolean preemptsByClass(Gang gang, Gang victim) {
        return classPriority(gang) > classPriority(victim)
                && classes(victim).stream()
                        .flatMap(one -> one.getPreemptedByList().stream())
                        .anyMatch(name -> name.equals(gang.spec().getJobClass())
                                || name.equals(gang.spec().getQos()));
    }

    boolean preemptsByPriority(Gang gang, Gang victim) {
        return gang.tenant().equals(victim.tenant())
                && priority(gang) > priority(victim)
                && state.policy()
                        .tenant(gang.tenant())
                        .filter(Tenant::getPreemptLowerPriority)
                        .isPresent();
    }

    long minRunMillis(Gang gang) {
        long millis = state.meta().getQueueSettings().getMinRunMillis();
        for (JobClass one : classes(gang)) {
            millis = one.hasMinRunMillis() ? one.getMinRunMillis() : millis;
        }
        return millis;
    }

    /** Returns the maxima of the job's tenants and the limits of its classes. */
    List<Limit> limits(Gang gang) {
        List<Limit> limits = new ArrayList<>();
        for (Tenant tenant : ancestry(gang.tenant())) {
            if (tenant.getMax().getSerializedSize() > 0) {
                limits.add(new Limit(
                        "tenant " + tenant.getName(),
                        Bounds.of(tenant.getMax()),
                        -1,
                        other -> isBelow(other, tenant.getName())));
            }
        }
        for (JobClass one : classes(gang)) {
            Predicate<Gang> member = other -> one.getName()
                    .equals(one.getQos() ? other.spec().getQos() : other.spec().getJobClass());
            if (one.hasTotal()) {
                limits.add(limit(one, one.getTotal(), member));
            }
            if (one.hasPerTenant()) {
                limits.add(limit(
                        one,
                        one.getPerTenant(),
                        member.and(other -> other.tenant().equals(gang.tenant()))));
            }
        }
        return limits;
    }

    private static Limit limit(JobClass of, ClassLimits limits, Predicate<Gang> counts) {
        return new Limit(
                "class " + of.getName(),
                Bounds.of(limits.getAmounts()),
                limits.hasRunningJobs() ? limits.getRunningJobs() : -1,
                counts);
    }

    /** Returns the nodes of the windows that the job would meet if it ran for this long, and that do not admit it. */
    int closedNodes(Gang gang, long now, long millis) {
        return closedNodes(gang, now, millis, 0);
    }

    /** Leaves out the windows that have one of these nodes. */
    int closedNodes(Gang gang, long now, long millis, int nodes) {
        return closedNodes(gang, now, millis, window -> (Host.mask(window.getNodesList()) & nodes) == 0);
    }

    int closedNodes(Gang gang, long now, long millis, Predicate<AdvanceReservation> counts) {
        int closed = 0;
        for (AdvanceReservation window : state.policy().reservations()) {
            if (counts.test(window)
                    && start(window, now) < now + millis
                    && window.getStartMillis() + window.getDurationMillis() > now
                    && window.getTenantsList().stream().noneMatch(tenant -> isBelow(gang, tenant))) {
                closed |= Host.mask(window.getNodesList());
            }
        }
        return closed;
    }

    /** Returns the nodes from which a window that has begun evicts the job. A maintenance waits for it instead. */
    int clearedNodes(Gang gang, long now) {
        return gang.isOwn()
                ? closedNodes(gang, now, 1, window -> window.getMaintenance().isEmpty())
                : 0;
    }

    boolean hasOpenWindow(Gang gang, long now) {
        return state.policy().reservations().stream()
                .anyMatch(window -> window.getStartMillis() <= now
                        && window.getStartMillis() + window.getDurationMillis() > now
                        && window.getTenantsList().stream().anyMatch(tenant -> isBelow(gang, tenant)));
    }

    /** The window of a maintenance begins as soon as the time limits leave its nodes empty. */
    private long start(AdvanceReservation window, long now) {
        return window.getMaintenance().isEmpty()
                ? window.getStartMillis()
                : Math.min(
                        window.getStartMillis(),
                        window.getNodesList().stream()
                                .flatMap(node -> state.node(node).orElseThrow().allocations().stream())
                                .filter(one -> one.getState() != AllocationState.ALLOCATION_STATE_RELEASING)
                                .mapToLong(one -> end(one, now))
                                .reduce(now, Math::max));
    }

    private long end(Allocation allocation, long now) {
        return state.job(allocation.getTask().getJobUid())
                .map(entry -> new Gang(entry, List.of(), false))
                .map(gang -> gang.status().getExpiresMillis() == 0
                                || allocation.getState() == AllocationState.ALLOCATION_STATE_NOMINATED
                        ? now + gang.limit()
                        : gang.status().getExpiresMillis())
                .orElse(Gang.FOR_EVER);
    }

    long reserveAfterMillis() {
        return state.meta().getSettings().getKeepRoomAfterMillis();
    }
}
