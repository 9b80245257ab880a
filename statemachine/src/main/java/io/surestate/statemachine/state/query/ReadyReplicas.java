package io.surestate.statemachine.state.query;

import io.surestate.api.Services;
import io.surestate.api.Words;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Replica;
import io.surestate.api.v1.ReplicaState;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** Counts the replicas of a service that take requests, and decides whether {@code minReady} lets one be stopped. Pure. */
public final class ReadyReplicas {
    private ReadyReplicas() {}

    /** By key. */
    public static SortedMap<String, Service> services(ClusterState state) {
        return state.resources().of(ConfigResource.KindCase.SERVICE, Service.class);
    }

    /** The service that has submitted a job. */
    public static Optional<Service> serviceOf(ClusterState state, Job job) {
        return job.hasReplicaOf() ? Optional.ofNullable(services(state).get(Services.keyOf(job))) : Optional.empty();
    }

    /** The endpoints: the replicas that were last seen ready, and that nothing in the ledger has stopped or cut off since. */
    public static List<Replica> of(ClusterState state, Service service) {
        return service.getStatus().getReplicasList().stream()
                .filter(replica -> replica.getState() == ReplicaState.REPLICA_STATE_READY)
                .filter(replica -> state.job(replica.getJobUid())
                        .filter(entry ->
                                entry.job().getStatus().getAttempt() == replica.getAttempt() && runs(state, entry))
                        .isPresent())
                .toList();
    }

    /** Whether all tasks of a job run, on nodes that answer. */
    public static boolean runs(ClusterState state, JobEntry entry) {
        return entry.job().getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                && !entry.job().getStatus().getCompleting()
                && entry.tasks().stream()
                        .allMatch(task -> task.getState() == TaskState.TASK_STATE_RUNNING
                                && task.getExitState() == TaskState.TASK_STATE_UNSPECIFIED
                                && state.node(task.getNode())
                                        .filter(NodeEntry::ready)
                                        .isPresent());
    }

    /** Why a job must not be preempted, moved or replaced now; empty if it may. */
    public static Optional<String> stopProblem(ClusterState state, Job job) {
        return serviceOf(state, job)
                .filter(service -> service.getMinReady() > 0)
                .flatMap(service -> {
                    List<Replica> ready = of(state, service);
                    return ready.size() <= service.getMinReady()
                                    && ready.stream()
                                            .anyMatch(replica ->
                                                    replica.getJobUid().equals(job.getUid()))
                            ? Optional.of("one of " + Words.counted(ready.size(), "ready replica")
                                    + " of a service with minReady " + service.getMinReady())
                            : Optional.empty();
                });
    }
}
