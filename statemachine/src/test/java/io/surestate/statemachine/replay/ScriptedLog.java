package io.surestate.statemachine.replay;

import io.surestate.api.Names;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.RestartScope;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.statemachine.CommittedEntry;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Placer;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.fixture.TestCluster;
import java.util.List;

/** Makes a log of the cases that are too rare for a {@link RandomLog}. Single use. */
record ScriptedLog(TestCluster cluster) {
    private static final long TIME_LIMIT_MILLIS = 60_000;

    static List<CommittedEntry> of(int level) {
        try (TestCluster cluster = TestCluster.with("n0", "n1")) {
            cluster.run(Commands.raiseLevel(level));
            ScriptedLog log = new ScriptedLog(cluster);
            log.deleteBudgetThatDelaysNomination();
            log.moveCompletingGang();
            log.requeueAfterTimeLimit();
            log.outgrowLearnedSizeAtTimeLimit();
            if (level >= FeatureLevels.REQUEUE_FINISHED) {
                log.requeueFinished(TaskState.TASK_STATE_SUCCEEDED);
                log.requeueFinished(TaskState.TASK_STATE_FAILED);
            }
            if (level >= FeatureLevels.LATE_EXITS) {
                log.succeedWhileEvicted(false);
                log.succeedWhileEvicted(true);
                log.succeedOnLostNode();
            }
            if (level >= FeatureLevels.FIRST_TASK_STAYS) {
                log.useOnlyTwoNewRacks();
                log.drainFirstTask(true);
                log.drainFirstTask(false);
                log.failAfterPreemption();
                log.breakSlice();
                log.limitDomainWait();
            }
            if (level >= FeatureLevels.TASK_ATTEMPTS) {
                log.loseTrainerBesideWorker(1, true);
                log.loseTrainerBesideWorker(2, true);
                log.loseTrainerBesideWorker(1, false);
            }
            return cluster.log();
        }
    }

    /** The node of the gang's leader comes back with its success, or no replacement is found. */
    private void loseTrainerBesideWorker(int gangTasks, boolean succeeds) {
        List.of("w0", "w1", "w2").forEach(node -> cluster.run(Commands.register(node)));
        JobSpec.Builder spec = elastic(gangTasks, 0);
        spec.addGroups(spec.getGroups(0).toBuilder()
                .setName("alone")
                .setCount(1)
                .clearMinCount()
                .setRestart(RestartScope.RESTART_SCOPE_TASK));
        spec.getGroupsBuilder(0).clearMinCount().setLeader(true);
        String uid = cluster.start("roles", spec.build()).getUid();
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
        Task leader = cluster.task(uid, 0);
        TaskReport.Builder report = cluster.reportOf(leader).setState(TaskState.TASK_STATE_SUCCEEDED);
        cluster.loseNode(leader.getNode());
        if (succeeds) {
            cluster.run(Commands.register(Commands.hello(leader.getNode()).addInventory(report)));
            cluster.state()
                    .job(uid)
                    .orElseThrow()
                    .task("worker", 1)
                    .ifPresent(other -> cluster.report(other, TaskState.TASK_STATE_CANCELLED));
        } else {
            cluster.advance(JobLimits.REPLACEMENT_WAIT_MILLIS_MAX);
            Envelope.Builder reconcile = Envelope.newBuilder();
            reconcile.getReconcileJobsBuilder().addJobsBuilder().setJobUid(uid);
            cluster.run(reconcile.build());
        }
        cancel(uid);
    }

    private void useOnlyTwoNewRacks() {
        List.of("n0", "n1").forEach(node -> cluster.run(Commands.cordon(node, "unused")));
        for (int node = 0; node < 4; node++) {
            Hello.Builder hello = Commands.hello("r" + node);
            hello.getSpecBuilder().addDomainsBuilder().setLevel("rack").setName("rack" + node / 2);
            cluster.run(Commands.register(hello));
        }
    }

    private void drainFirstTask(boolean keep) {
        JobSpec.Builder spec = elastic(2, 0);
        spec.getGroupsBuilder(0).setKeepFirstTask(keep);
        String uid = start(spec);
        String node = cluster.task(uid, 0).getNode();
        cluster.run(Commands.drain(node, 1));
        cluster.advance(1);
        cluster.run(Commands.tick());
        cluster.run(Commands.uncordon(node, true));
        cancel(uid);
    }

    private void failAfterPreemption() {
        String uid = start(elastic(2, 0));
        Task last = cluster.task(uid, 1);
        cluster.run(Plans.commit(GangPlacement.newBuilder().addEvictions(Plans.evict(allocationOf(last)))));
        cluster.report(last, TaskState.TASK_STATE_CANCELLED);
        cluster.report(cluster.task(uid, 0), TaskState.TASK_STATE_FAILED, report -> report.setExitCode(1));
        cancel(uid);
    }

    private void breakSlice() {
        String uid = start(elastic(4, 2));
        cluster.loseNode(cluster.task(uid, 3).getNode());
        cluster.advance(JobLimits.BROKEN_SLICE_WAIT_MILLIS);
        Envelope.Builder reconcile = Envelope.newBuilder();
        reconcile.getReconcileJobsBuilder().addJobsBuilder().setJobUid(uid);
        cluster.run(reconcile.build());
    }

    private void limitDomainWait() {
        ConfigResource.Builder settings = ConfigResource.newBuilder();
        settings.getQueuesettingsBuilder().setName("cluster").setMaxDomainWaitMillis(TIME_LIMIT_MILLIS);
        cluster.run(RandomResources.put(settings.build()));
    }

    /** Returns a gang that needs half of its tasks. Each has a node of its own. */
    private static JobSpec.Builder elastic(int tasks, int sliceTasks) {
        JobSpec.Builder spec = Commands.gang(tasks, Commands.CORES * 1_000L, 100)
                .setScheduler(Names.SCHEDULER_DEFAULT)
                .setOnLeaseEnd(LeaseEnd.LEASE_END_STOP);
        spec.getGroupsBuilder(0).setMinCount(tasks / 2);
        if (sliceTasks > 0) {
            spec.getGroupsBuilder(0)
                    .getTopologyBuilder()
                    .setSliceTasks(sliceTasks)
                    .setSliceLevel("rack");
        }
        return spec;
    }

    private String start(JobSpec.Builder spec) {
        String uid = cluster.start("elastic", spec.build()).getUid();
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
        return uid;
    }

    private void cancel(String uid) {
        cluster.run(Commands.cancel(uid));
        cluster.state().job(uid).stream()
                .flatMap(entry -> entry.tasks().stream())
                .filter(task -> task.getState() == TaskState.TASK_STATE_STOPPING)
                .forEach(task -> cluster.report(task, TaskState.TASK_STATE_CANCELLED));
    }

    private void succeedWhileEvicted(boolean noRequeue) {
        String uid = cluster.start(
                        "evicted",
                        Commands.gang(1, 500, 100).setNoRequeue(noRequeue).build())
                .getUid();
        String node = cluster.task(uid, 0).getNode();
        cluster.run(Commands.drain(node, 1));
        cluster.advance(1);
        cluster.run(Commands.tick());
        cluster.reportAll(uid, TaskState.TASK_STATE_SUCCEEDED);
        cluster.run(Commands.uncordon(node, true));
    }

    private void succeedOnLostNode() {
        Task task = cluster.task(cluster.start("lost", Commands.checkpointed(1)).getUid(), 0);
        TaskReport.Builder report = cluster.reportOf(task).setState(TaskState.TASK_STATE_SUCCEEDED);
        cluster.loseNode(task.getNode());
        cluster.run(Commands.register(Commands.hello(task.getNode()).addInventory(report)));
    }

    /** The budget has a watt for each node and for one allocation, so the second job has to wait for the end of its victim. */
    private void deleteBudgetThatDelaysNomination() {
        ConfigResource.Builder budget = ConfigResource.newBuilder();
        budget.getBudgetBuilder().setName("rack").setUnratedNodeWatts(1).setLimitWatts(3);
        cluster.run(RandomResources.put(budget.build()));
        String victim = cluster.start("victim", Commands.gang(1)).getUid();
        String uid = cluster.submit("preemptor", Commands.gang(1)).getUid();
        cluster.run(Commands.plan(Plans.gang(cluster, uid)
                .setNominate(true)
                .addEvictions(Plans.evict(allocationOf(cluster.task(victim, 0))))
                .build()));
        Envelope.Builder delete = Envelope.newBuilder();
        delete.getDeleteResourcesBuilder()
                .addResourcesBuilder()
                .setKind("budget")
                .setName("rack");
        cluster.run(delete.build());
    }

    /** Only a task that joins a completing gang has an allocation that a plan can still evict. */
    private void moveCompletingGang() {
        String uid = cluster.submit("completing", Commands.elastic(1, 2)).getUid();
        GangPlacement first = Plans.gang(cluster, uid).removePlacements(1).build();
        cluster.run(Commands.plan(first));
        cluster.report(cluster.task(uid, 0), TaskState.TASK_STATE_RUNNING);
        cluster.report(
                cluster.task(uid, 0),
                TaskState.TASK_STATE_RUNNING,
                report -> report.setExitState(TaskState.TASK_STATE_SUCCEEDED));
        cluster.place(uid);
        cluster.run(Commands.plan(Placer.move(cluster.state(), uid, List.of(allocationOf(cluster.task(uid, 1))))));
        cluster.reportAll(uid, TaskState.TASK_STATE_CANCELLED);
    }

    private void requeueAfterTimeLimit() {
        String uid = runToTimeLimit("requeued", Commands.gang(1, 500, 100));
        Envelope.Builder requeue = Envelope.newBuilder();
        requeue.getRequeueJobBuilder().setTenant(Commands.TENANT).setJob(uid);
        cluster.run(requeue.build());
        cluster.reportAll(uid, TaskState.TASK_STATE_CANCELLED);
    }

    /** The job is requeued after this end of its task, and once more after a cancel. */
    private void requeueFinished(TaskState end) {
        JobSpec spec = Commands.gang(1, 500, 100).clearRetry().build();
        String uid = cluster.start("again", spec).getUid();
        cluster.reportAll(uid, end);
        for (int time = 0; time < 2; time++) {
            Envelope.Builder requeue = Envelope.newBuilder();
            requeue.getRequeueJobBuilder()
                    .setTenant(Commands.TENANT)
                    .setJob(uid)
                    .getFinishedBuilder()
                    .setJob(cluster.finished(uid))
                    .setRequeuesBefore(cluster.state().meta().getHistoryRequeues());
            cluster.run(requeue.build());
            cluster.run(Commands.cancel(uid));
        }
    }

    private void outgrowLearnedSizeAtTimeLimit() {
        JobSpec.Builder spec = Commands.gang(1, 500, 100);
        spec.getGroupsBuilder(0).getSizingBuilder().getGrantedBuilder().setMemoryBytes(100);
        spec.getGroupsBuilder(0).getSizingBuilder().getRequestedBuilder().setMemoryBytes(300);
        cluster.reportAll(runToTimeLimit("sized", spec), TaskState.TASK_STATE_CANCELLED);
    }

    private String runToTimeLimit(String name, JobSpec.Builder spec) {
        String uid = cluster.start(
                        name, spec.setTimeLimitMillis(TIME_LIMIT_MILLIS).build())
                .getUid();
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
        cluster.advance(TIME_LIMIT_MILLIS);
        Envelope.Builder reconcile = Envelope.newBuilder();
        reconcile.getReconcileJobsBuilder().addJobsBuilder().setJobUid(uid);
        cluster.run(reconcile.build());
        return uid;
    }

    private Allocation allocationOf(Task task) {
        return cluster.state()
                .allocation(task.getNode(), task.getAllocationId())
                .orElseThrow();
    }
}
