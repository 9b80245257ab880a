package io.surestate.bench.job;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.StatusReport;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.LogEntry;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.testkit.cluster.ClusterLayout;
import java.time.Duration;

/**
 * Makes the log entries of a history in which 100 users of 10 tenants take turns, with 5,000 jobs a day. The jobs of {@code team-0}
 * run, and succeed but for one in 10,000; the others are cancelled. The newest twentieth are named {@code eval-N}, and all before them
 * {@code train-N}.
 *
 * @param endMillis is the time of the last job
 */
record MixedHistory(int jobs, long endMillis) {
    static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    private static final int USERS = 100;
    private static final int TENANTS = 10;
    private static final int JOBS_PER_DAY = 5_000;
    private static final int FAILED_EVERY = 100_000;
    private static final int ENTRIES_PER_TURN = 3;
    private static final String NODE = "seed";
    private static final Job TEMPLATE = template();

    private static Job template() {
        Job.Builder job = HistoryQueries.template().toBuilder();
        job.getSpecBuilder().getRetryBuilder().setMaxAttempts(1);
        return job.build();
    }

    int entries() {
        return jobs / TENANTS * ENTRIES_PER_TURN;
    }

    long wallMillis(int job) {
        return endMillis - (jobs - job) * DAY_MILLIS / JOBS_PER_DAY;
    }

    /** In each turn, one entry submits a job of every tenant, the next places the first of them, and the last ends it. */
    LogEntry.Builder entry(int number, ClusterState state) {
        int first = number / ENTRIES_PER_TURN * TENANTS;
        LogEntry.Builder entry = LogEntry.newBuilder().setWallMillis(wallMillis(first));
        if (number == 0) {
            entry.addCommandsBuilder().getRegisterNodeBuilder().setHello(hello());
        }
        switch (number % ENTRIES_PER_TURN) {
            case 0 -> submit(entry, first);
            case 1 ->
                entry.addCommandsBuilder()
                        .setTenant("team-0")
                        .getCommitPlanBuilder()
                        .setPlan(plan(state));
            default ->
                entry.addCommandsBuilder()
                        .getReportTasksBuilder()
                        .setNode(NODE)
                        .setReport(report(state.node(NODE).orElseThrow(), first));
        }
        return entry;
    }

    private static Hello hello() {
        Hello.Builder hello = Hello.newBuilder()
                .setClusterId(ClusterLayout.CLUSTER_ID)
                .setNodeName(NODE)
                .setNodeId(NODE)
                .setBootId(NODE);
        hello.getSpecBuilder().setMemoryBytes(1L << 30).addNumaBuilder().addCoreIds(0);
        return hello.build();
    }

    private void submit(LogEntry.Builder entry, int first) {
        for (int n = first; n < first + TENANTS; n++) {
            Job job = TEMPLATE.toBuilder()
                    .setName((n < jobs - jobs / 20 ? "train-" : "eval-") + n)
                    .setTenant("team-" + n % TENANTS)
                    .setPrincipal("user-" + n % USERS)
                    .build();
            entry.addCommandsBuilder().getSubmitJobBuilder().setJob(job);
            if (n > first) {
                entry.addCommandsBuilder()
                        .getCancelJobBuilder()
                        .setTenant(job.getTenant())
                        .setJob(job.getName());
            }
        }
    }

    private static Plan plan(ClusterState state) {
        Job job = state.jobs().stream()
                .map(JobEntry::job)
                .filter(live -> live.getTenant().equals("team-0"))
                .findAny()
                .orElseThrow();
        TaskGroup group = job.getSpec().getGroups(0);
        Placement.Builder placement = Placement.newBuilder()
                .setGroup(group.getName())
                .setNode(NODE)
                .setNodeEpoch(state.node(NODE).orElseThrow().node().getStatus().getEpoch());
        placement
                .getClaimBuilder()
                .setMemoryBytes(group.getResources().getMemoryBytes())
                .addCoresBuilder()
                .setMilli((int) group.getResources().getCpuMillicores());
        return Plan.newBuilder()
                .setScheduler("default")
                .addGangs(GangPlacement.newBuilder()
                        .setJobUid(job.getUid())
                        .setGeneration(job.getGeneration())
                        .setAttempt(job.getStatus().getAttempt())
                        .addPlacements(placement))
                .build();
    }

    private static StatusReport report(NodeEntry node, int job) {
        Allocation held = node.allocations().stream().findAny().orElseThrow();
        StatusReport.Builder report = StatusReport.newBuilder()
                .setNodeEpoch(node.node().getStatus().getEpoch())
                .setSequence(job + 1L);
        report.addTasksBuilder()
                .setAllocationId(held.getId())
                .setEpoch(held.getEpoch())
                .setTask(held.getTask())
                .setState(job % FAILED_EVERY == 0 ? TaskState.TASK_STATE_FAILED : TaskState.TASK_STATE_SUCCEEDED);
        return report.build();
    }
}
