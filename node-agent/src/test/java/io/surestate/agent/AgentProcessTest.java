package io.surestate.agent;

import static io.surestate.agent.supervision.RealProcesses.await;
import static io.surestate.agent.supervision.RealProcesses.lives;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.surestate.agent.driver.Tasks;
import io.surestate.agent.net.ProcUptime;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.ExecOrder;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.OutputChunk;
import io.surestate.api.v1.OutputRequest;
import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The whole agent in a JVM of its own, killed and frozen, against a leader in this one. */
class AgentProcessTest {
    private static final String ENDLESS = AgentProgram.ENDLESS;
    private static final long SHORT_LEASE_MILLIS = 4_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path root;

    private AgentProgram program;
    private FakeLeader leader;

    @BeforeEach
    void lead() throws IOException {
        program = new AgentProgram(root);
        leader = program.leader();
    }

    @AfterEach
    void endEverything() throws IOException {
        program.close();
    }

    @Test
    @Tag("agent")
    void aKilledAgentsTaskIsTakenBackByTheNextOne() throws IOException {
        DesiredTask task = Tasks.shell(1, "while [ ! -e go ]; do sleep 0.02; done; exit 4");
        start();
        leader.want(task);
        awaitState("a-1", TaskState.TASK_STATE_RUNNING);
        long pid = leader.report("a-1").getPid();
        program.kill();
        leader.reports.clear();
        leader.want(task.toBuilder().setStarted(true).build());
        start();
        await("second hello", () -> leader.hellos.size() == 2);
        Hello again = leader.hellos.get(1);
        assertThat(again.getInventory(0).getState()).isEqualTo(TaskState.TASK_STATE_RUNNING);
        assertThat(again.getInventory(0).getPid()).isEqualTo(pid);
        assertThat(again.getNodeId()).isEqualTo(leader.hellos.get(0).getNodeId());
        assertThat(again.getIncarnation()).isNotEqualTo(leader.hellos.get(0).getIncarnation());
        program.kill();
        Files.createFile(root.resolve("data/tasks/a-1/work/go"));
        await("the end of the task", () -> !lives(pid));
        start();
        awaitState("a-1", TaskState.TASK_STATE_FAILED);
        assertThat(leader.report("a-1").getExitCode()).isEqualTo(4);
    }

    @Test
    @Tag("safety")
    void theWatchdogKillsGuardedTasksOfADeadAgentAndNoOthers() {
        leader.leaseMillis = SHORT_LEASE_MILLIS;
        start();
        DesiredTask kept = Tasks.shell(1, ENDLESS);
        DesiredTask guarded = runGuarded("trap '' TERM; setsid sleep 1000 & " + ENDLESS, kept);
        String id = guarded.getAllocation().getId();
        program.kill();
        long pid = leader.report(id).getPid();
        assertThat(lives(pid) || new ProcUptime(Path.of("/proc")).nowMillis() >= leaseDeadline())
                .as("runs until the lease ends")
                .isTrue();
        await("the end of the lease", () -> !lives(pid));
        await("the end of the whole tree", () -> Files.exists(root.resolve("data/tasks/" + id + "/fenced")));
        assertThat(lives(leader.report("a-1").getPid())).isTrue();
        leader.want(
                kept.toBuilder().setStarted(true).build(),
                guarded.toBuilder().setStarted(true).build());
        start();
        awaitState(id, TaskState.TASK_STATE_LOST);
        assertThat(leader.state("a-1")).isEqualTo(TaskState.TASK_STATE_RUNNING);
    }

    @Test
    @Tag("safety")
    void theWatchdogKillsGuardedTasksOfAFrozenAgent() {
        leader.leaseMillis = SHORT_LEASE_MILLIS;
        Process agent = start();
        String id = runGuarded(ENDLESS, Tasks.shell(1, ENDLESS)).getAllocation().getId();
        long pid = leader.report(id).getPid();
        AgentProgram.signal("STOP", agent.pid());
        await("the end of the lease", () -> !lives(pid));
        assertThat(lives(leader.report("a-1").getPid())).isTrue();
        AgentProgram.signal("CONT", agent.pid());
        awaitState(id, TaskState.TASK_STATE_LOST);
    }

    /** On a busy machine a short lease can expire while the task starts; the next task then gets a longer one. */
    private DesiredTask runGuarded(String script, DesiredTask kept) {
        leader.want(kept);
        awaitState(kept.getAllocation().getId(), TaskState.TASK_STATE_RUNNING);
        for (int number = 2; number <= 4; number++) {
            DesiredTask guarded = Tasks.stopsAtLeaseEnd(Tasks.shell(number, script));
            String id = guarded.getAllocation().getId();
            leader.want(kept, guarded);
            await(
                    id + " started",
                    () -> leader.state(id) == TaskState.TASK_STATE_RUNNING
                            || leader.state(id) == TaskState.TASK_STATE_LOST);
            if (leader.state(id) == TaskState.TASK_STATE_RUNNING) {
                return guarded;
            }
            leader.leaseMillis *= 2;
        }
        return fail("every guarded task was lost:\n" + program.log());
    }

    @Test
    @Tag("safety")
    void aWatchdogThatWasKilledIsReplacedAndTheLeaseGoesOn() throws IOException {
        start();
        leader.want(Tasks.stopsAtLeaseEnd(Tasks.shell(1, ENDLESS)));
        awaitState("a-1", TaskState.TASK_STATE_RUNNING);
        Path pidFile = root.resolve("data/keeper/pid");
        long watchdog = AgentProgram.firstNumber(pidFile);
        AgentProgram.signal("KILL", watchdog);
        await("another keeper", () -> AgentProgram.firstNumber(pidFile) != watchdog);
        long before = leaseDeadline();
        await("the lease", () -> leaseDeadline() > before + 1_000);
        assertThat(leader.state("a-1")).isEqualTo(TaskState.TASK_STATE_RUNNING);
    }

    @Test
    @Tag("agent")
    void aTerminatedAgentLeavesItsTasksAndEndsWell() throws InterruptedException {
        Process agent = start();
        leader.want(Tasks.shell(1, ENDLESS));
        awaitState("a-1", TaskState.TASK_STATE_RUNNING);
        AgentProgram.signal("TERM", agent.pid());
        assertThat(agent.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(agent.exitValue()).isZero();
        assertThat(lives(leader.report("a-1").getPid())).isTrue();
    }

    @Test
    @Tag("agent")
    void outputIsFollowedToItsEnd() {
        start();
        leader.want(Tasks.shell(1, "echo one; while [ ! -e go ]; do sleep 0.02; done; echo two"));
        awaitState("a-1", TaskState.TASK_STATE_RUNNING);
        leader.ask(OutputRequest.newBuilder()
                .setStreamId("s1")
                .setAllocationId("a-1")
                .setFollow(true)
                .build());
        await("first line", () -> leader.output().equals("one\n"));
        assertThat(leader.finishedStreams).isEmpty();
        touch(root.resolve("data/tasks/a-1/work/go"));
        await("end of the stream", () -> leader.finishedStreams.contains("s1"));
        assertThat(leader.output()).isEqualTo("one\ntwo\n");
        leader.ask(OutputRequest.newBuilder()
                .setStreamId("s2")
                .setAllocationId("a-77")
                .build());
        await("refusal", () -> leader.finishedStreams.contains("s2"));
        assertThat(leader.chunks.get(leader.chunks.size() - 1).getError()).contains("not kept on this node");
    }

    @Test
    @Tag("agent")
    void aSecondAgentOnTheSameDirectoryIsRefused() throws InterruptedException {
        start();
        await("hello", () -> leader.hellos.size() == 1);
        Process second = start();
        assertThat(second.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(second.exitValue()).isEqualTo(1);
        assertThat(program.log()).contains("is held by another agent");
    }

    @Test
    @Tag("agent")
    void manyFakeNodesRegister() throws IOException {
        program.start("fakeNodes: 300x8\n");
        await("all hellos", () -> leader.hellos.size() == 300);
        assertThat(leader.hellos).extracting(Hello::getNodeName).doesNotHaveDuplicates();
        assertThat(leader.hellos).extracting(Hello::getNodeId).doesNotHaveDuplicates();
        assertThat(leader.hellos.get(0).getSpec().getDevicesCount()).isEqualTo(8);

        // An order is lost with its stream, which an agent on a busy machine replaces.
        await("an answer", () -> {
            leader.ask(ExecOrder.newBuilder()
                    .setStreamId("s")
                    .setAllocationId("a-1")
                    .build());
            return !leader.execs.isEmpty();
        });
        assertThat(leader.execs.get(0).getStreamId()).isEqualTo("s");
        assertThat(leader.execs.get(0).getError()).startsWith("allocation: a-1 is simulated: ");

        await("empty output", () -> {
            leader.ask(OutputRequest.newBuilder()
                    .setStreamId("o")
                    .setAllocationId("a-1")
                    .build());
            return leader.finishedStreams.contains("o");
        });
        assertThat(leader.chunks).extracting(OutputChunk::getError).containsOnly("");
    }

    private Process start() {
        return program.start("");
    }

    private void awaitState(String allocationId, TaskState state) {
        program.awaitState(allocationId, state);
    }

    private long leaseDeadline() {
        return AgentProgram.firstNumber(root.resolve("data/keeper/deadline"));
    }

    private static void touch(Path file) {
        try {
            Files.createFile(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
