package io.surestate.testkit.check;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.Quota;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Checks, by a count of its own, that no job, user or class holds more cores or nodes than its limits, which must not change. Pure. */
public final class ClassLimitRules {
    private ClassLimitRules() {}

    /** Returns the first limit that is exceeded. A task that is asked to stop no longer counts. */
    public static Optional<String> problem(ClusterState state) {
        for (JobClass one : ResourceKinds.JOB_CLASS.in(state).values()) {
            Optional<String> problem = exceeded(
                            state,
                            one,
                            Job::getUid,
                            one.getMaxJob().getAmounts(),
                            one.getMaxJob().getNodes())
                    .or(() -> exceeded(
                            state,
                            one,
                            JobClasses::user,
                            one.getPerUser().getAmounts(),
                            one.getPerUser().getNodes()))
                    .or(() -> exceeded(
                            state,
                            one,
                            any -> "everybody",
                            one.getTotal().getAmounts(),
                            one.getTotal().getNodes()));
            if (problem.isPresent()) {
                return problem;
            }
        }
        return Optional.empty();
    }

    private static Optional<String> exceeded(
            ClusterState state, JobClass one, Function<Job, String> holder, Quota max, int nodesMax) {
        Map<String, List<Allocation>> held = new TreeMap<>();
        state.nodes().stream()
                .flatMap(node -> node.allocations().stream())
                .filter(allocation -> allocation.getState() != AllocationState.ALLOCATION_STATE_RELEASING)
                .forEach(allocation -> state.job(allocation.getTask().getJobUid())
                        .map(JobEntry::job)
                        .filter(job -> job.getSpec().getJobClass().equals(one.getName()))
                        .ifPresent(job -> held.computeIfAbsent(holder.apply(job), first -> new ArrayList<>())
                                .add(allocation)));
        for (Map.Entry<String, List<Allocation>> own : held.entrySet()) {
            long milli = own.getValue().stream()
                    .flatMap(allocation -> allocation.getClaim().getCoresList().stream())
                    .mapToLong(CoreShare::getMilli)
                    .sum();
            long nodes =
                    own.getValue().stream().map(Allocation::getNode).distinct().count();
            if ((max.getCpuMillicores() != 0 && milli > max.getCpuMillicores())
                    || (nodesMax != 0 && nodes > nodesMax)) {
                return Optional.of(own.getKey() + " holds " + milli + " millicores on " + nodes + " nodes in class "
                        + one.getName() + " at revision " + state.revision());
            }
        }
        return Optional.empty();
    }
}
