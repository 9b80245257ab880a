package io.surestate.agent.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.Tasks;
import io.surestate.agent.fake.SimulatedDriver;
import io.surestate.agent.fake.TaskScript;
import io.surestate.agent.host.AccountLookups;
import io.surestate.agent.stage.TaskRunner;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.RepairOrder;
import io.surestate.api.v1.StageWait;
import io.surestate.api.v1.TaskState;
import io.surestate.daemon.Hook;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real scripts around simulated tasks. Hooks run only when the test lets them. */
class NodeHooksTest {
    private final Queue<Runnable> work = new ArrayDeque<>();
    private final SimulatedDriver tasks =
            new SimulatedDriver(task -> task.getGroup().getCommandList().contains("fail")
                    ? new TaskScript.Run(1, 1, 0)
                    : new TaskScript.Run(1_000_000, 0, 0));

    @TempDir
    Path dir;

    private NodeHooks hooks;
    private TaskRunner runner;
    private List<DesiredTask> wanted = List.of();
    private long now;

    /** Logs its call, and fails while a file named like it exists. */
    private Hook hook(String name) throws IOException {
        Path file = dir.resolve(name + ".sh");
        Files.writeString(
                file,
                "#!/bin/sh\ncd " + dir + "\necho $SURESTATE_HOOK $SURESTATE_JOB >>calls\n[ ! -e " + name
                        + " ] || { echo broken; exit 1; }\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        return new Hook(file, Duration.ofMinutes(2));
    }

    private void startAgent(String boot) throws IOException {
        work.clear();
        HookHost host = new HookHost("n", boot, dir.resolve("hooks"), work::add);
        hooks = new NodeHooks(
                new HealthChecks(host, List.of()),
                Optional.of(new Repairs(host, new Repairs.Settings(hook("repair"), 2, true))),
                new JobScripts(
                        host,
                        Optional.of(hook("prolog")),
                        Optional.of(hook("epilog")),
                        new JobFacts(
                                NodeSpec::getDefaultInstance,
                                new AccountLookups<>(task -> Optional.empty(), Runnable::run))));
        runner = new TaskRunner(tasks, List.of(hooks.stage()));
        runner.recover();
    }

    private void poll() {
        for (int i = 0; i < 3; i++) {
            hooks.poll(++now, () -> runner.tasks().stream().allMatch(KnownTask::ended));
            runner.poll(now);
            wanted.stream().filter(this::waits).forEach(task -> runner.start(task, any -> true));
        }
    }

    private boolean waits(DesiredTask task) {
        return runner.tasks().stream()
                .filter(known ->
                        known.allocationId().equals(task.getAllocation().getId()))
                .allMatch(KnownTask::waits);
    }

    private void runHooks() {
        poll();
        while (!work.isEmpty()) {
            work.remove().run();
            poll();
        }
    }

    private List<TaskState> states() {
        return runner.tasks().stream().map(task -> task.report().getState()).toList();
    }

    @Test
    void aJobHasOnePrologAndItsTasksEndOnlyAfterItsEpilogEvenAcrossARestart() throws IOException {
        startAgent("b");
        wanted = List.of(Tasks.shell(1, "long"), Tasks.shell(2, "fail"));
        poll();
        assertThat(tasks.tasks()).isEmpty();
        work.remove().run();
        poll();
        poll();
        assertThat(tasks.tasks()).hasSize(2).allMatch(KnownTask::ended);
        assertThat(runner.tasks()).noneMatch(KnownTask::ended);

        startAgent("b");
        Files.createFile(dir.resolve("epilog"));
        assertThat(runner.tasks()).noneMatch(KnownTask::ended);
        runHooks();

        assertThat(states()).containsExactly(TaskState.TASK_STATE_FAILED, TaskState.TASK_STATE_CANCELLED);
        assertThat(hooks.report().orElseThrow().getEpilogError()).isEqualTo("exit code 1: broken");
        assertThat(Files.readAllLines(dir.resolve("calls"))).containsExactly("prolog j", "epilog j");
    }

    @Test
    void anEndedTaskAndTheNextOfItsJobBothWaitForTheEpilog() throws IOException {
        startAgent("b");
        wanted = List.of(Tasks.shell(1, "fail"));
        poll();
        assertThat(runner.waits()).extracting(StageWait::getStage).containsExactly("prolog");
        work.remove().run();
        poll();
        poll();

        wanted = List.of(Tasks.shell(2, "long"));
        poll();

        assertThat(runner.waits())
                .extracting(wait -> wait.getStage() + ": " + wait.getMessage())
                .containsExactly("epilog: the epilog", "epilog: the epilog");
    }

    @Test
    void aFailedPrologLosesTheTask() throws IOException {
        startAgent("b");
        Files.createFile(dir.resolve("prolog"));
        wanted = List.of(Tasks.shell(1, "long"));
        runHooks();

        assertThat(states()).containsExactly(TaskState.TASK_STATE_LOST);
        assertThat(runner.tasks().get(0).report().getEndCode()).isEqualTo(EndCode.END_CODE_PROLOG_FAILED);
        assertThat(runner.tasks().get(0).report().getPid()).isZero();
    }

    @Test
    void aRepairThatRebootsEndsWithTheNextBootAndIsNotRepeated() throws IOException {
        Optional<RepairOrder> order =
                Optional.of(RepairOrder.newBuilder().setId(9).build());
        for (String boot : List.of("b1", "b1", "b2")) {
            startAgent(boot);
            hooks.order(order);
            runHooks();
            assertThat(hooks.report().orElseThrow().getRepairedId()).isEqualTo(boot.equals("b2") ? 9 : 0);
        }
        assertThat(Files.readAllLines(dir.resolve("calls"))).containsExactly("repair");
    }
}
