package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.Tenant;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Makes the wrong queues with which {@link MutantQueuesTest} proves the checker. None depends on the source of the real one. */
final class Defects {
    private Defects() {}

    /** Returns a queue that sees each state with these changes. */
    private static Defect seeing(Function<ClusterState, Stream<Change>> changes) {
        // The queue takes another instance for a further change, and would never come to rest.
        IdentityHashMap<ClusterState, ClusterState> seen = new IdentityHashMap<>();
        return new Defect() {
            @Override
            public ClusterState seen(ClusterState state) {
                return seen.computeIfAbsent(
                        state, first -> state.apply(changes.apply(state).toList()));
            }
        };
    }

    static Defect seeingNodes(Consumer<Node.Builder> edit) {
        return seeing(state -> state.nodes().stream().map(entry -> {
            Node.Builder node = entry.node().toBuilder();
            edit.accept(node);
            return new Change.NodePut(node.build());
        }));
    }

    static Defect seeingTenants(UnaryOperator<Tenant.Builder> edit) {
        return seeing(state -> state.policy().tenants().stream()
                .map(tenant -> new Change.ResourcePut(
                        ConfigResource.KindCase.TENANT,
                        tenant.getName(),
                        edit.apply(tenant.toBuilder()).build())));
    }

    static Defect seeingAllocations(UnaryOperator<Allocation.Builder> edit) {
        return seeing(state -> state.nodes().stream()
                .flatMap(node -> node.allocations().stream())
                .map(one -> new Change.AllocationPut(edit.apply(one.toBuilder()).build())));
    }

    static Defect withoutMaintenances() {
        return seeing(state -> ResourceKinds.MAINTENANCE.in(state).values().stream()
                .map(one -> new Change.ResourceDeleted(ConfigResource.KindCase.MAINTENANCE, one.getName(), one)));
    }

    /** Returns a queue that sees this edit in the jobs of the state, but not in those that it has queued. */
    static Defect seeingStoredJobs(Consumer<Job.Builder> edit) {
        return seeing(state -> state.jobs().stream().map(entry -> new Change.JobPut(edited(entry.job(), edit))));
    }

    static Defect seeingQueuedJobs(Consumer<Job.Builder> edit) {
        return new Defect() {
            @Override
            public Job seen(Job job) {
                return edited(job, edit);
            }
        };
    }

    private static Job edited(Job job, Consumer<Job.Builder> edit) {
        Job.Builder edited = job.toBuilder();
        edit.accept(edited);
        return edited.build();
    }

    /** Returns a queue that considers only the oldest waiting jobs of the whole cluster. */
    static Defect withDepth(int depth) {
        return new Defect() {
            @Override
            public void prepare(ClusterQueue queue, ClusterState state) {
                List<Job> waiting = state.jobs().stream()
                        .map(JobEntry::job)
                        .filter(job -> job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING)
                        .sorted(Comparator.comparingLong(Job::getCreatedMillis))
                        .toList();
                waiting.stream().limit(depth).forEach(queue::update);
                waiting.stream().skip(depth).forEach(job -> queue.withdraw(job.getUid()));
            }
        };
    }

    /** Returns a queue that stops a whole gang whenever it needs a part of it. */
    static Defect stoppingWholeGangs() {
        return new Defect() {
            @Override
            public Plan committed(Plan plan, ClusterState state) {
                Plan.Builder whole = plan.toBuilder();
                for (GangPlacement.Builder gang : whole.getGangsBuilderList()) {
                    List<Allocation> all = VirtualCluster.of(state).victims(List.of(gang.build())).stream()
                            .flatMap(uid ->
                                    History.allocations(state, state.job(uid).orElseThrow()).stream())
                            .toList();
                    if (gang.getNominate()) {
                        gang.clearEvictions().addAllEvictions(JobFacts.evictions(all.reversed(), "preempted"));
                    }
                }
                return whole.build();
            }
        };
    }
}
