package io.surestate.server.subsystem.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.Heartbeat;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.HookKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.PrologResult;
import io.surestate.api.v1.StatusReport;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.FenceNode;
import io.surestate.log.v1.LabelNode;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RemoveNode;
import io.surestate.log.v1.UncordonNode;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.fixture.NoAgent;
import io.surestate.server.replication.commit.CommandOutcome;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Failed hooks on a leader with its scheduler and controllers. */
class NodeHealthTest {
    private final LoneServer server = new LoneServer();
    private final Map<String, NoAgent> agents = new TreeMap<>();
    private long sequence;

    private void lead(int nodes) {
        server.core().controllers().add(new RemediationController(server.core().controllerContext()));
        server.log().lead(1);
        server.settle();
        IntStream.range(0, nodes).forEach(i -> join("n" + i, "i"));
    }

    private void join(String node, String incarnation) {
        agents.put(node, new NoAgent());
        Hello.Builder hello = LoneServer.hello(node, incarnation, 1).toBuilder()
                .setHealth(HealthReport.newBuilder().setRepairsMax(2));
        hello.getSpecBuilder().addLabels(label("pool", "a"));
        server.core().agents().hello(agents.get(node), hello.build());
        server.settle();
    }

    private static Label label(String key, String value) {
        return Label.newBuilder().setKey(key).setValue(value).build();
    }

    private Outcome run(Envelope.Builder command) {
        CompletableFuture<CommandOutcome> done = server.core().commit().submit(command.build());
        server.settle();
        return done.join().outcome();
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            agents.values().forEach(agent -> server.core().agents().heartbeat(agent, Heartbeat.getDefaultInstance()));
            server.advance(1_000);
        }
    }

    private NodeStatus status(String node) {
        return server.node(node).getStatus();
    }

    private void report(String node, StatusReport.Builder report) {
        server.core()
                .agents()
                .report(
                        agents.get(node),
                        report.setSequence(++sequence)
                                .setNodeEpoch(status(node).getEpoch())
                                .build());
        server.settle();
    }

    private void check(String node, boolean fails, long repaired) {
        HealthReport.Builder health =
                HealthReport.newBuilder().setChecked(true).setRepairsMax(2).setRepairedId(repaired);
        if (fails) {
            health.addFailedChecksBuilder()
                    .setHook(HookKind.HOOK_KIND_CHECK)
                    .setName("gpus")
                    .setReason("GPU 3 is gone")
                    .setConfirmed(true)
                    .setDrain(true);
        }
        report(node, StatusReport.newBuilder().setHealth(health));
    }

    private List<String> nodes(Predicate<NodeStatus> which) {
        return agents.keySet().stream().filter(node -> which.test(status(node))).toList();
    }

    private JobEntry job() {
        return server.state().liveJob("default", "j").orElseThrow();
    }

    private String failProlog() {
        Task task = job().tasks().get(0);
        long epoch = server.state()
                .allocation(task.getNode(), task.getAllocationId())
                .orElseThrow()
                .getEpoch();
        report(
                task.getNode(),
                StatusReport.newBuilder()
                        .addTasks(TaskReport.newBuilder()
                                .setAllocationId(task.getAllocationId())
                                .setEpoch(epoch)
                                .setState(TaskState.TASK_STATE_LOST)
                                .setProlog(PrologResult.PROLOG_RESULT_FAILED)
                                .setReason("no such user")));
        return task.getNode();
    }

    @Test
    void aFailingCheckCordonsUntilItPassesButNeverEndsAnOperatorsCordon() {
        lead(1);
        check("n0", true, 0);
        assertThat(status("n0").getCordon().getReason()).isEqualTo("check gpus failed: GPU 3 is gone");
        run(Envelope.newBuilder().setUncordonNode(UncordonNode.newBuilder().setNode("n0")));
        assertThat(status("n0").hasCordon()).isTrue();
        check("n0", false, 0);
        assertThat(status("n0").hasCordon()).isFalse();

        check("n0", true, 0);
        pass(1);
        assertThat(status("n0").getCordon().getDrain()).isTrue();
        run(Envelope.newBuilder()
                .setCordonNode(CordonNode.newBuilder().setNode("n0").setReason("mine")));
        check("n0", false, status("n0").getHealth().getRepairId());
        assertThat(status("n0").getCordon().getReason()).isEqualTo("mine");
    }

    @Test
    void aFailureOfTheWholeFleetDrainsNothingAndIsRepairedOneByOneABoundedNumberOfTimes() {
        lead(3);
        agents.keySet().forEach(node -> check(node, true, 0));
        for (int repair = 0; repair < 6; repair++) {
            pass(2);
            List<String> repairing = nodes(status -> status.getHealth().getRepairId() != 0);
            assertThat(repairing).hasSize(1);
            join(repairing.get(0), "i");
            check(repairing.get(0), true, status(repairing.get(0)).getHealth().getRepairId());
        }
        pass(2);
        assertThat(nodes(status -> status.getHealth().getRepairId() != 0
                        || status.getCordon().getDrain()))
                .isEmpty();
    }

    @Test
    void aJobMovesOnAfterAFailedPrologAndIsHeldWhenItFailsEverywhere() {
        lead(4);
        server.submit(LoneServer.job("j", 1, 1_000));
        String first = failProlog();
        assertThat(status(first).getCordon().getReason()).isEqualTo("prolog failed: no such user");
        assertThat(job().job().getStatus().getFailures()).isZero();
        assertThat(failProlog()).isNotEqualTo(first);
        failProlog();

        assertThat(job().job().getSpec().getHeld()).isTrue();
        assertThat(job().job().getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_PENDING);
        assertThat(nodes(NodeStatus::hasCordon)).isEmpty();
    }

    @Test
    void labelsOutlastARegistrationAndReachTheScheduler() {
        lead(1);
        Job.Builder job = LoneServer.job("j", 1, 1_000).toBuilder();
        job.getSpecBuilder().getGroupsBuilder(0).addNodeSelector("x=y");
        server.submit(job.build());
        run(Envelope.newBuilder()
                .setLabelNode(LabelNode.newBuilder()
                        .setNode("n0")
                        .addSet(label("x", "y"))
                        .addRemove("pool")));
        pass(1);
        assertThat(job().tasks().get(0).getNode()).isEqualTo("n0");
        join("n0", "i");
        assertThat(server.node("n0").getSpec().getLabelsList()).containsExactly(label("x", "y"));
        run(Envelope.newBuilder()
                .setLabelNode(LabelNode.newBuilder().setNode("n0").setReset(true)));
        assertThat(server.node("n0").getSpec().getLabelsList()).containsExactly(label("pool", "a"));
    }

    @Test
    void aNodeIsRemovedOnlyWhenLostAndEmpty() {
        lead(1);
        server.submit(LoneServer.job("j", 1, 1_000));
        Envelope.Builder remove =
                Envelope.newBuilder().setRemoveNode(RemoveNode.newBuilder().setNode("n0"));
        assertThat(run(remove).getRejected().getMessage()).contains("READY");
        server.advance(3 * LoneServer.LEASE_MILLIS);
        assertThat(run(remove).getRejected().getMessage()).contains("ssctl node fence n0");
        run(Envelope.newBuilder().setFenceNode(FenceNode.newBuilder().setNode("n0")));
        assertThat(run(remove).hasNode()).isTrue();
        assertThat(server.state().node("n0")).isEmpty();

        join("n0", "j");
        pass(1);
        assertThat(job().tasks().get(0).getNode()).isEqualTo("n0");
        assertThat(server.faults()).isEmpty();
    }
}
