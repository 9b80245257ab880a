package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.Replica;
import io.surestate.api.v1.ReplicaState;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceStatus;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.JobReconciliation;
import io.surestate.log.v1.LoseNode;
import io.surestate.log.v1.ReconcileJobs;
import io.surestate.log.v1.ReconcileService;
import io.surestate.log.v1.Tick;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.job.JobArrays;
import io.surestate.statemachine.job.JobTimers;
import io.surestate.statemachine.job.NextElements;
import io.surestate.statemachine.ledger.Drains;
import io.surestate.statemachine.node.Leases;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.ReadyReplicas;
import java.util.List;
import java.util.Optional;

/** Does what the agents and the leader's controllers of jobs, nodes and services would do. */
record Controllers(Driver driver) {
    void stopTasks() {
        for (JobEntry entry : driver.state().jobs()) {
            if (entry.count(TaskState.TASK_STATE_STOPPING) > 0
                    && !driver.hanging.contains(entry.job().getUid())) {
                driver.cluster.stop(entry.job().getUid());
            }
        }
    }

    void run() {
        for (NodeEntry node : driver.state().nodes()) {
            if (lossMillis(node) <= driver.now()) {
                driver.history.note(node.node().getName() + " is lost");
                driver.fail(cluster -> lose(cluster, node.node().getName()));
            }
        }
        if (Drains.anyDue(driver.state(), driver.now())) {
            driver.cluster.apply(Envelope.newBuilder().setTick(Tick.getDefaultInstance()));
        }
        new Repairs(driver).run();
        new ExternalSchedulers(driver).run();
        for (String uid : driver.state().jobUids()) {
            driver.state().job(uid).ifPresent(this::reconcile);
        }
        ResourceKinds.SERVICE.in(driver.state()).forEach(this::probe);
    }

    static void lose(VirtualCluster cluster, String node) {
        long epoch = cluster.state().node(node).orElseThrow().node().getStatus().getEpoch();
        cluster.apply(Envelope.newBuilder()
                .setLoseNode(LoseNode.newBuilder().setNode(node).setEpoch(epoch)));
    }

    /** Returns when the next timer is due. */
    long nextMillis() {
        long next = Math.min(new Repairs(driver).nextMillis(), new ExternalSchedulers(driver).nextMillis());
        for (JobEntry entry : driver.state().jobs()) {
            next = Math.min(
                    next, JobTimers.of(entry.job(), driver.state().meta()).earliest());
        }
        for (NodeEntry node : driver.state().nodes()) {
            long deadline = node.node().getStatus().getCordon().getDeadlineMillis();
            next = Math.min(next, Math.min(lossMillis(node), deadline > driver.now() ? deadline : Long.MAX_VALUE));
        }
        return next;
    }

    private long lossMillis(NodeEntry node) {
        NodeStatus status = node.node().getStatus();
        return status.getState() == NodeState.NODE_STATE_SUSPECTED
                ? Leases.lossDueMillis(driver.state().meta(), status)
                : Long.MAX_VALUE;
    }

    private void reconcile(JobEntry entry) {
        Job job = entry.job();
        if (entry.count(TaskState.TASK_STATE_ALLOCATED) > 0
                && !job.getStatus().hasArray()
                && entry.tasks().stream()
                        .filter(task -> task.getState() == TaskState.TASK_STATE_ALLOCATED)
                        .allMatch(task -> driver.state()
                                .node(task.getNode())
                                .orElseThrow()
                                .ready())) {
            driver.cluster.start(job.getUid());
            if (driver.mode.localCheckpoints()) {
                new JobActions(driver).checkpointLocally(job.getUid());
            }
        }
        List<Integer> elements = job.getStatus().hasArray() ? nextElements(job) : List.of();
        if (!elements.isEmpty() || JobTimers.of(job, driver.state().meta()).earliest() <= driver.now()) {
            driver.cluster.apply(Envelope.newBuilder()
                    .setReconcileJobs(ReconcileJobs.newBuilder()
                            .addJobs(JobReconciliation.newBuilder()
                                    .setJobUid(job.getUid())
                                    .addAllCreateElements(elements))));
        }
    }

    /** The controller keeps as many elements of an array pending as run, and at least one. */
    private List<Integer> nextElements(Job array) {
        if (JobTimers.isEnding(array)
                || array.getStatus().getArray().getQueued().isEmpty()) {
            return List.of();
        }
        List<JobEntry> live = driver.state().elements(array);
        long pending = live.stream()
                .filter(entry -> entry.job().getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING)
                .count();
        return JobArrays.queued(array).stream()
                .limit(Math.max(0, NextElements.window(array, live.size() - pending) - pending))
                .boxed()
                .toList();
    }

    /** A replica is ready as soon as it runs. */
    private void probe(String key, Service service) {
        ServiceStatus.Builder status = service.getStatus().toBuilder();
        for (Replica.Builder replica : status.getReplicasBuilderList()) {
            Optional<JobEntry> running =
                    driver.state().job(replica.getJobUid()).filter(entry -> ReadyReplicas.runs(driver.state(), entry));
            replica.setState(
                    running.isPresent() ? ReplicaState.REPLICA_STATE_READY : ReplicaState.REPLICA_STATE_PENDING);
            running.ifPresent(
                    entry -> replica.setAttempt(entry.job().getStatus().getAttempt()));
        }
        if (!status.build().equals(service.getStatus())) {
            driver.cluster.apply(Envelope.newBuilder()
                    .setReconcileService(ReconcileService.newBuilder()
                            .setService(key)
                            .setSeenRevision(status.getRevision())
                            .setStatus(status)));
        }
    }
}
