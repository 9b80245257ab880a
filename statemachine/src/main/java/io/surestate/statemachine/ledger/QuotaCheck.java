package io.surestate.statemachine.ledger;

import io.surestate.api.JobClasses;
import io.surestate.api.Quotas;
import io.surestate.api.quota.ClassLimit;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.Tenant;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.QuotaTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks the gangs of one tenant against the maximum quotas above it, and against the limits of their classes. For one command. */
final class QuotaCheck {
    private final String tenant;
    private final List<Maximum> maxima = new ArrayList<>();

    /**
     * The quota of the tenant or an ancestor.
     *
     * @param fixed the usage that the command cannot change: that of other tenants, and named allocations that were evicted earlier.
     *     Nothing forces their owner to release those, so without them it could hold any amount.
     */
    private record Maximum(String owner, Map<String, Long> amounts, Quantities fixed) {}

    /** @param before the state before the command */
    QuotaCheck(ClusterState before, String tenant) {
        this.tenant = tenant;
        QuotaTable usage = before.quotas();
        for (Tenant above : before.policy().ancestry(tenant)) {
            Map<String, Long> max = Quotas.amounts(above.getMax());
            if (!max.isEmpty()) {
                maxima.add(new Maximum(
                        above.getName(), max, usage.ofSubtree(above.getName()).minus(usage.ofTenant(tenant))));
            }
        }
    }

    /**
     * Adds a conflict for the first maximum that a gang exceeds.
     *
     * @param state has the gang's allocations
     * @param request what they add to the usage
     */
    void check(ClusterState state, Optional<Job> job, Quantities request, Conflicts conflicts) {
        Quantities own = state.quotas().ofTenant(tenant);
        for (Maximum max : maxima) {
            Account account = new Account("tenant " + max.owner(), max.fixed().plus(own), max.amounts());
            if (!account.admits(request, ConflictKind.CONFLICT_KIND_QUOTA, conflicts)) {
                return;
            }
        }
        for (Account account :
                job.map(one -> classAccounts(state, one, request)).orElse(List.of())) {
            if (!account.admits(request, ConflictKind.CONFLICT_KIND_CLASS_LIMIT, conflicts)) {
                return;
            }
        }
    }

    private static List<Account> classAccounts(ClusterState state, Job job, Quantities request) {
        List<Account> accounts = new ArrayList<>();
        for (String name : JobClasses.of(job.getSpec())) {
            JobClass rules = state.resources()
                    .of(KindCase.JOBCLASS, JobClass.class)
                    .getOrDefault(name, JobClass.getDefaultInstance());
            for (JobClasses.Scope scope : JobClasses.Scope.values()) {
                String holder = scope.holder(name, job);
                Map<String, Long> max = ClassLimit.max(scope.limits(rules));
                Quantities total = state.quotas().ofHolder(holder);
                // The table counts tasks. Only if those are too many does it matter which of them share a node.
                boolean tooMany = request.clamped(ClassLimit.NODES) > 0
                        && total.clamped(ClassLimit.NODES) > max.getOrDefault(ClassLimit.NODES, Long.MAX_VALUE);
                if (tooMany && state.meta().getFeatureLevel() >= FeatureLevels.SHARED_NODES_COUNT_ONCE) {
                    total = ClassLimit.counted(ClassLimit.withoutNodes(total), nodesOf(state, name, scope, holder), 0);
                }
                accounts.add(new Account(holder, total, max));
            }
        }
        return accounts;
    }

    private static long nodesOf(ClusterState state, String jobClass, JobClasses.Scope scope, String holder) {
        return state.nodes().stream()
                .filter(node -> node.allocations().stream()
                        .filter(held -> held.hasTask() && held.getState() != AllocationState.ALLOCATION_STATE_RELEASING)
                        .flatMap(held -> state.job(held.getTask().getJobUid()).stream())
                        .map(JobEntry::job)
                        .anyMatch(job -> JobClasses.of(job.getSpec()).contains(jobClass)
                                && scope.holder(jobClass, job).equals(holder)))
                .count();
    }

    /** @param total its usage with the gang */
    private record Account(String holder, Quantities total, Map<String, Long> max) {
        /** Adds a conflict where it does not. */
        boolean admits(Quantities request, ConflictKind kind, Conflicts conflicts) {
            Quantities used = total.minus(request);
            Optional<String> exceeded = used.exceededBy(request, max);
            exceeded.ifPresent(resource -> {
                long limit = max.getOrDefault(resource, 0L);
                conflicts.exceeded(
                        kind,
                        (kind == ConflictKind.CONFLICT_KIND_QUOTA ? "quota on " : "limit on ")
                                + ClassLimit.shown(resource) + " of " + holder,
                        Quotas.format(resource, request.clamped(resource)) + " more, with "
                                + Quotas.format(resource, used.clamped(resource)) + " in use (expected: at most "
                                + Quotas.format(resource, limit) + " in all)",
                        new Conflicts.Amount(request.clamped(resource), Math.max(0, limit - used.clamped(resource))));
            });
            return exceeded.isEmpty();
        }
    }
}
