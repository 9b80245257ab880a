package io.surestate.scheduler.cluster.rules;

import io.surestate.api.Services;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceStatus;
import io.surestate.api.v1.StatusReport;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.AmendJob;
import io.surestate.log.v1.CancelJob;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.ReconcileService;
import io.surestate.log.v1.ReportTasks;
import io.surestate.scheduler.jobclass.ClassAdmission;
import io.surestate.scheduler.jobclass.ClassRefusal;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.job.JobTimers;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Does to jobs what their users and programs do. */
record JobActions(Driver driver) {
    /** Selects one of the jobs whose names begin with a prefix. */
    record Pick(String prefix, int number) {}

    static Job submit(VirtualCluster cluster, Job job) {
        return cluster.submit(ClassAdmission.admit(cluster.state(), job));
    }

    static boolean isAdmitted(Driver driver, Job job) {
        try {
            ClassAdmission.admit(driver.state(), job);
            return true;
        } catch (ClassRefusal refused) {
            return false;
        }
    }

    static void cancel(VirtualCluster cluster, Job job) {
        cluster.apply(Envelope.newBuilder()
                .setCancelJob(CancelJob.newBuilder().setTenant(job.getTenant()).setJob(job.getUid())));
    }

    Job submit(Job job) {
        driver.history.note("submit " + Descriptions.job(job));
        return submit(driver.cluster, job);
    }

    void createService(Job template, int replicas, int minReady) {
        driver.history.note(
                "service of " + replicas + " with minReady " + minReady + ": " + Descriptions.job(template));
        Service service = Service.newBuilder()
                .setName(template.getName())
                .setTenant(template.getTenant())
                .setTemplate(
                        template.getSpec().toBuilder().clearRetry().clearType().addPorts("http"))
                .setReplicas(replicas)
                .setMinReady(minReady)
                .build();
        driver.cluster.apply(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder()
                        .addResources(ResourceKinds.SERVICE.wrap(ResourceKinds.SERVICE.admit(service)))));
        String key = Services.key(service);
        ServiceStatus status = Objects.requireNonNull(
                        ResourceKinds.SERVICE.in(driver.state()).get(key))
                .getStatus();
        Job.Builder replica = ClassAdmission.admit(driver.state(), template).toBuilder();
        replica.getReplicaOfBuilder().setService(service.getName()).setVersion(status.getVersion());
        driver.cluster.apply(Envelope.newBuilder()
                .setReconcileService(ReconcileService.newBuilder()
                        .setService(key)
                        .setSeenRevision(status.getRevision())
                        .setStatus(status)
                        .setJob(replica)
                        .setSubmissions(replicas)));
    }

    void finish(Pick pick) {
        pick(pick, "finish", this::runs)
                .ifPresent(entry -> driver.cluster.finish(entry.job().getUid()));
    }

    void cancel(Pick pick) {
        pick(pick, "cancel", any -> true).ifPresent(entry -> cancel(driver.cluster, entry.job()));
    }

    void setPriority(Pick pick, int priority) {
        pick(pick, "priority " + priority + " for", entry -> !entry.job().hasReplicaOf())
                .ifPresent(entry -> driver.cluster.apply(Envelope.newBuilder()
                        .setAmendJob(AmendJob.newBuilder()
                                .setTenant(entry.job().getTenant())
                                .setJob(entry.job().getUid())
                                .setPriority(priority)
                                .setMayRaise(true))));
    }

    void checkpoint(Pick pick) {
        pick(pick, "checkpoint of", this::runsWithCheckpoints).ifPresent(entry -> {
            long step = entry.job().getStatus().getCheckpoint().getStep() + 1;
            placed(entry)
                    .forEach(task -> report(
                            driver.cluster,
                            task,
                            report -> report.setState(task.getState()).setCheckpointStep(step)));
        });
    }

    void checkpointLocally(String uid) {
        driver.state()
                .job(uid)
                .filter(entry -> runsWithCheckpoints(entry) && entry.tasks().size() == 1)
                .filter(entry -> entry.job().getSpec().getGroups(0).getSpares() == 0)
                .ifPresent(entry -> {
                    Task task = placed(entry).get(0);
                    driver.history.note("  " + entry.job().getName() + " has a checkpoint on " + task.getNode());
                    report(
                            driver.cluster,
                            task,
                            report -> report.setState(task.getState())
                                    .setLocalFileSystem(1L + Host.number(task.getNode()))
                                    .setCheckpointStep(entry.job()
                                                    .getStatus()
                                                    .getCheckpoint()
                                                    .getStep()
                                            + 1));
                });
    }

    void crash(Pick pick) {
        pick(pick, "crash of", entry -> runsWithCheckpoints(entry) || (entry.hasIndependent() && runs(entry)))
                .ifPresent(entry -> {
                    List<Task> tasks = placed(entry);
                    Task task = tasks.get(pick.number() % tasks.size());
                    driver.fail(cluster -> report(
                            cluster,
                            task,
                            report ->
                                    report.setState(TaskState.TASK_STATE_FAILED).setExitCode(1)));
                });
    }

    /** Fences the node of the last task of an elastic gang that has slices to spare. */
    void breakSlice(Pick pick) {
        pick(pick, "last task of", entry -> {
                    TaskGroup group = entry.job().getSpec().getGroups(0);
                    return runs(entry)
                            && Slot.partSize(group) > 1
                            && placed(entry).size() > Slot.minimum(group);
                })
                .map(JobActions::placed)
                .map(tasks ->
                        driver.hosts.get(Host.number(tasks.get(tasks.size() - 1).getNode())))
                .ifPresent(new NodeActions(driver)::fence);
    }

    private static void report(VirtualCluster cluster, Task task, Consumer<TaskReport.Builder> content) {
        NodeEntry node = cluster.state().node(task.getNode()).orElseThrow();
        StatusReport.Builder report = StatusReport.newBuilder()
                .setNodeEpoch(node.node().getStatus().getEpoch())
                .setSequence(node.node().getStatus().getReportSequence() + 1);
        content.accept(report.addTasksBuilder()
                .setAllocationId(task.getAllocationId())
                .setEpoch(node.allocation(task.getAllocationId()).orElseThrow().getEpoch()));
        cluster.apply(Envelope.newBuilder()
                .setReportTasks(ReportTasks.newBuilder().setNode(task.getNode()).setReport(report)));
    }

    private static List<Task> placed(JobEntry entry) {
        return entry.tasks().stream()
                .filter(task -> task.getState() != TaskState.TASK_STATE_PENDING)
                .toList();
    }

    /** Returns whether the job runs, and all its nodes can report. */
    private boolean runs(JobEntry entry) {
        return entry.job().getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                && !entry.job().hasReplicaOf()
                && placed(entry).stream()
                        .allMatch(task -> task.getState() == TaskState.TASK_STATE_RUNNING
                                && driver.state()
                                        .node(task.getNode())
                                        .orElseThrow()
                                        .ready());
    }

    private boolean runsWithCheckpoints(JobEntry entry) {
        return entry.job().getSpec().hasCheckpoint() && runs(entry);
    }

    private Optional<JobEntry> pick(Pick pick, String action, Predicate<JobEntry> suitable) {
        List<JobEntry> jobs = driver.state().jobs().stream()
                .filter(entry -> entry.job().getName().startsWith(pick.prefix())
                        && !entry.job().getStatus().hasArray()
                        && !JobTimers.isEnding(entry.job()))
                .filter(suitable)
                .sorted(Comparator.comparing(entry -> entry.job().getName()))
                .toList();
        if (jobs.isEmpty()) {
            return Optional.empty();
        }
        JobEntry entry = jobs.get(pick.number() % jobs.size());
        driver.history.note(action + " " + entry.job().getName());
        return Optional.of(entry);
    }
}
