package io.surestate.statemachine.service;

import io.surestate.api.limits.ServiceLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Replica;
import io.surestate.api.v1.ReplicaState;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceStatus;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.ReconcileService;
import io.surestate.log.v1.ReplicaStop;
import io.surestate.log.v1.SubmitJob;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.SubmitJobHandler;
import io.surestate.statemachine.job.Tasks;
import io.surestate.statemachine.job.change.CancelJobHandler;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.query.ReadyReplicas;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Stores the status of a service, and stops and submits its replicas, all at once or not at all. */
public final class ReconcileServiceHandler {
    private final SubmitJobHandler submit = new SubmitJobHandler();
    private final CancelJobHandler cancel = new CancelJobHandler();

    public Outcome decide(StateTransaction txn, ReconcileService command) {
        if (!txn.hasLevel(FeatureLevels.SERVICES)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.SERVICES);
        }
        Service before = ReadyReplicas.services(txn.state()).get(command.getService());
        if (before == null || before.getStatus().getRevision() != command.getSeenRevision()) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_GENERATION_MISMATCH,
                    "service",
                    command.getService(),
                    "one at revision " + command.getSeenRevision());
        }
        ServiceStatus.Builder status = command.getStatus().toBuilder().setRevision(txn.index());
        ServiceVersions.keep(before, command, txn.hasLevel(FeatureLevels.SERVICE_FALLBACK), status);
        Optional<Outcome> refusal = minReadyRefusal(
                txn.state(), before.toBuilder().setStatus(status).build(), command);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        command.getStopsList().forEach(stop -> stop(txn, status, stop));
        int submitted = 0;
        while (submitted < command.getSubmissions() && submit(txn, before, status, command.getJob())) {
            submitted++;
        }
        status.setReady(ReadyReplicas.of(
                        txn.state(), before.toBuilder().setStatus(status).build())
                .size());
        // The service's own revision stays, so that a user's put with an expected revision does not race with the
        // leader.
        txn.add(ResourceKinds.SERVICE.change(
                before.toBuilder().setStatus(status).build()));
        return Outcomes.accepted();
    }

    /** A replica may have failed since the controller decided. */
    private static Optional<Outcome> minReadyRefusal(ClusterState state, Service service, ReconcileService command) {
        List<Replica> ready = ReadyReplicas.of(state, service);
        Set<String> stopped = new TreeSet<>();
        command.getStopsList().forEach(stop -> stopped.add(stop.getJobUid()));
        long left = ready.stream()
                .filter(replica -> !stopped.contains(replica.getJobUid()))
                .count();
        return left < ready.size() && left < service.getMinReady()
                ? Optional.of(Outcomes.rejected(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                        "ready replicas",
                        Long.toString(left),
                        "at least minReady, " + service.getMinReady()))
                : Optional.empty();
    }

    private void stop(StateTransaction txn, ServiceStatus.Builder status, ReplicaStop stop) {
        for (Replica.Builder replica : status.getReplicasBuilderList()) {
            if (replica.getJobUid().equals(stop.getJobUid())) {
                replica.setState(ReplicaState.REPLICA_STATE_STOPPING)
                        .setSinceMillis(txn.timeMillis())
                        .setMessage(Tasks.cut(stop.getReason()));
                cancel.stopUnlessEnding(txn, replica.getJobUid(), stop.getReason());
            }
        }
    }

    /** A refusal, as by a limit of the tenant, is recorded as a failure. */
    private boolean submit(StateTransaction txn, Service service, ServiceStatus.Builder status, Job job) {
        String name;
        do {
            name = service.getName() + "-"
                    + status.setLastReplica(status.getLastReplica() + 1).getLastReplica();
        } while (txn.state().liveJob(service.getTenant(), name).isPresent());
        Outcome outcome = submit.decide(
                txn,
                SubmitJob.newBuilder().setJob(job.toBuilder().setName(name)).build());
        if (outcome.hasRejected()) {
            status.setLastReplica(status.getLastReplica() - 1)
                    .setLastFailure(Tasks.cut(
                            "a replica was refused: " + outcome.getRejected().getMessage()))
                    .setBackoffUntilMillis(txn.timeMillis() + ServiceLimits.REFUSAL_BACKOFF_MILLIS);
            return false;
        }
        Replica.Builder replica = status.addReplicasBuilder()
                .setName(name)
                .setJobUid(outcome.getJob().getUid())
                .setVersion(job.getReplicaOf().getVersion())
                .setState(ReplicaState.REPLICA_STATE_PENDING)
                .setAttempt(1)
                .setSinceMillis(txn.timeMillis());
        // The leader lists the backoffs in the order of their ends, and only from their feature level.
        if (status.getBackoffsCount() > 0 && status.getBackoffs(0).getUntilMillis() <= txn.timeMillis()) {
            replica.setBackoff(status.getBackoffs(0));
            status.removeBackoffs(0);
        }
        return true;
    }
}
