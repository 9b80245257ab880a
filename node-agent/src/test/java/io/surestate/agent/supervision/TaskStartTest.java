package io.surestate.agent.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.driver.Tasks;
import io.surestate.agent.launch.Journal;
import io.surestate.agent.launch.LaunchPlan;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From the word that a task is to run to its program, whoever dies or hangs on the way. */
@Tag("slow")
class TaskStartTest {
    private static final int BURST = Integer.getInteger("surestate.burst", 500);
    private static final DesiredTask ENDS = Tasks.command(1, List.of("true"));
    private static final DesiredTask ENDLESS = Tasks.command(1, List.of("sleep", "1000"));
    private static final LaunchPlan PLAN = new LaunchPlan(
            List.of(),
            "",
            Path.of("/"),
            new TreeSet<>(),
            Optional.empty(),
            false,
            Map.of(),
            List.of("false"),
            List.of());

    @TempDir
    Path root;

    private RealDriver real;

    @BeforeEach
    void open() {
        real = new RealDriver(root);
    }

    @AfterEach
    void killAll() {
        real.close();
    }

    /** The one process that is there once the first task has ended, frozen. */
    private ProcessHandle frozenSpawner() throws IOException, InterruptedException {
        real.driver().start(Tasks.command(1, List.of("true")));
        real.awaitState("a-1", TaskState.TASK_STATE_SUCCEEDED);
        RealProcesses.await("one process, the spawner", () -> real.processes().size() == 1);
        ProcessHandle spawner = real.processes().get(0);
        signal("STOP", spawner);
        return spawner;
    }

    private static void signal(String name, ProcessHandle process) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                        .start()
                        .waitFor())
                .isZero();
    }

    @Test
    void aStartThatNeverLeftTheJournalIsNoTask() throws IOException {
        DesiredTask task = ENDLESS;
        TaskDirectory directory = new TaskDirectory(Files.createDirectories(root.resolve("tasks/a-1")));
        Journal.write(directory, new Journal.Start(task, "zero", "boot"), PLAN);
        real.restart("two");
        assertThat(real.driver().tasks()).isEmpty();
        assertThat(directory.claim("zero")).isDirectory();
    }

    @Test
    void aStartThatTakesLongToPrepareIsNotGivenUp() {
        Deque<Runnable> slow = new ArrayDeque<>();
        real.restart("two", new ProcessDriver.Workers(slow::add, Runnable::run, Runnable::run, Runnable::run));
        real.driver().start(ENDS);
        long now = RealProcesses.nowMillis();
        real.driver().poll(now);
        real.driver().poll(now + 60_000);
        assertThat(real.report("a-1").getState()).isEqualTo(TaskState.TASK_STATE_STARTING);
        slow.remove().run();
        RealProcesses.await("the end", () -> {
            real.driver().poll(now + 60_001);
            return real.report("a-1").getState() == TaskState.TASK_STATE_SUCCEEDED;
        });
    }

    @Test
    void aStartThatIsNeverPreparedIsGivenUpAndSaysSo() {
        real.restart("two", new ProcessDriver.Workers(hangs -> {}, Runnable::run, Runnable::run, Runnable::run));
        real.driver().start(ENDS);
        real.driver().poll(0);
        real.driver().poll(3_600_000);
        assertThat(real.report("a-1").getReason())
                .isEqualTo("start: not prepared within 5m (expected: file systems of this node that do not hang)");
    }

    @Test
    void aBurstOfShortTasksLeavesNoProcessOrOpenFile() throws IOException {
        real.driver().start(Tasks.command(0, List.of("true")));
        real.awaitState("a-0", TaskState.TASK_STATE_SUCCEEDED);
        long files = openFiles();
        for (int number = 1; number <= BURST; number++) {
            real.driver().start(Tasks.command(number, List.of("true")));
        }
        real.await(d -> d.tasks().stream().allMatch(task -> task.ended()));
        assertThat(real.driver().tasks())
                .allMatch(task -> task.report().getState() == TaskState.TASK_STATE_SUCCEEDED)
                .allMatch(task -> task.report().getPid() > 0);
        real.driver().tasks().forEach(task -> real.driver().forget(task.allocationId()));
        assertThat(real.driver().tasks()).isEmpty();
        try (Stream<Path> directories = Files.list(root.resolve("tasks"))) {
            assertThat(directories).hasSize(BURST + 1);
        }
        assertThat(openFiles()).isLessThanOrEqualTo(files);
        RealProcesses.await("one process, the spawner", () -> {
            List<ProcessHandle> left = real.processes();
            return left.size() == 1 && left.get(0).children().findAny().isEmpty();
        });
    }

    @Test
    void aStartGoesOnWithTheNextSpawnerWhereOneWasKilled() {
        real.driver().start(Tasks.command(1, List.of("true")));
        real.awaitState("a-1", TaskState.TASK_STATE_SUCCEEDED);
        RealProcesses.await("one process, the spawner", () -> real.processes().size() == 1);
        ProcessHandle spawner = real.processes().get(0);
        spawner.destroyForcibly();
        spawner.onExit().join();
        real.driver().start(Tasks.command(2, List.of("true")));
        real.awaitState("a-2", TaskState.TASK_STATE_SUCCEEDED);
    }

    @Test
    void aStartIsNotGivenUpHoweverLongABusyMachineTakes() throws IOException, InterruptedException {
        ProcessHandle spawner = frozenSpawner();
        real.driver().start(Tasks.command(2, List.of("true")));
        real.driver().poll(RealProcesses.nowMillis());
        real.driver().poll(RealProcesses.nowMillis() + 3_600_000);
        assertThat(real.report("a-2").getState()).isEqualTo(TaskState.TASK_STATE_STARTING);
        signal("CONT", spawner);
        real.awaitState("a-2", TaskState.TASK_STATE_SUCCEEDED);
    }

    @Test
    void whatAKilledSpawnerWasToldIsDoneByTheNext() throws IOException, InterruptedException {
        ProcessHandle spawner = frozenSpawner();
        real.driver().start(Tasks.command(2, List.of("true")));
        real.driver().start(Tasks.command(3, List.of("true")));
        spawner.destroyForcibly();
        spawner.onExit().join();
        real.awaitState("a-2", TaskState.TASK_STATE_SUCCEEDED);
        real.awaitState("a-3", TaskState.TASK_STATE_SUCCEEDED);
    }

    @Test
    void aTaskStartsThoughTheLauncherThatWaitedForItWasKilled() {
        real.driver().start(Tasks.command(1, List.of("true")));
        real.awaitState("a-1", TaskState.TASK_STATE_SUCCEEDED);
        ProcessHandle.of(real.record("a-1").launcher().orElseThrow().pid()).ifPresent(waits -> {
            waits.destroyForcibly();
            waits.onExit().join();
        });
        real.driver().start(Tasks.command(2, List.of("true")));
        real.awaitState("a-2", TaskState.TASK_STATE_SUCCEEDED);
    }

    @Test
    void aLauncherThatIsGivenUpTakesNoOtherTask() throws IOException {
        // Who leaves the task keeps its output open.
        real.driver().start(Tasks.shell(1, "env -i setsid sleep 1000 & echo $! >left"));
        real.awaitState("a-1", TaskState.TASK_STATE_SUCCEEDED);
        ProcessHandle.of(Long.parseLong(
                        Files.readString(root.resolve("tasks/a-1/work/left")).strip()))
                .ifPresent(ProcessHandle::destroyForcibly);
        assertThat(new TaskDirectory(root.resolve("tasks/a-1")).abandonedMark()).exists();
        long launcher = real.record("a-1").launcher().orElseThrow().pid();
        RealProcesses.await(
                "the launcher's end", () -> ProcessHandle.of(launcher).isEmpty());
    }

    @Test
    void aTaskLivesOnWhenTheSpawnerIsKilled() throws IOException {
        real.driver().start(Tasks.shell(1, "while [ ! -e go ]; do sleep 0.02; done; echo late; exit 4"));
        real.awaitState("a-1", TaskState.TASK_STATE_RUNNING);
        long launcher = real.record("a-1").launcher().orElseThrow().pid();
        ProcessHandle spawner =
                ProcessHandle.of(launcher).orElseThrow().parent().orElseThrow();
        spawner.destroyForcibly();
        spawner.onExit().join();
        Files.createFile(root.resolve("tasks/a-1/work/go"));
        real.awaitState("a-1", TaskState.TASK_STATE_FAILED);
        assertThat(real.report("a-1").getExitCode()).isEqualTo(4);
        assertThat(real.output("a-1", "stdout")).isEqualTo("late\n");
    }

    @Test
    void aTaskThatIsAboutToBeginSeesThatItsLeaseEnded() throws IOException {
        TaskDirectory directory = new TaskDirectory(Files.createDirectories(root.resolve("tasks/a-1")));
        Files.createDirectories(directory.output());
        Files.createFile(directory.fenceMark());
        real.driver().start(Tasks.shell(1, "touch ran; sleep 1000"));
        real.awaitState("a-1", TaskState.TASK_STATE_LOST);
        assertThat(real.report("a-1").getReason()).contains("lease");
        assertThat(directory.work().resolve("ran")).doesNotExist();
    }

    @Test
    void aStartWhoseLauncherDiedOnTheWayIsGivenUp() throws IOException {
        TaskDirectory directory = new TaskDirectory(Files.createDirectories(root.resolve("tasks/a-1")));
        Journal.write(directory, new Journal.Start(ENDLESS, "zero", "boot"), PLAN);
        Files.writeString(directory.claim("zero"), "launcher 4194304 1\n");
        real.restart("two");
        long later = RealProcesses.nowMillis() + 20_000;
        real.driver().poll(RealProcesses.nowMillis());
        assertThat(real.report("a-1").getState()).isEqualTo(TaskState.TASK_STATE_STARTING);
        RealProcesses.await("the end", () -> {
            real.driver().poll(later);
            real.driver().poll(later + 20_000);
            return real.report("a-1").getState() == TaskState.TASK_STATE_FAILED;
        });
        assertThat(real.report("a-1").getReason()).contains("launcher was killed");
        assertThat(directory.voidMark()).exists();
    }

    private static long openFiles() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("/proc/self/fd"))) {
            return files.count();
        }
    }

    @Test
    void tasksOfAnEarlierBootAreLost() throws IOException {
        TaskDirectory directory = new TaskDirectory(Files.createDirectories(root.resolve("tasks/a-1")));
        Journal.write(directory, new Journal.Start(ENDLESS, "zero", "an earlier boot"), PLAN);
        real.restart("two");
        assertThat(real.report("a-1").getState()).isEqualTo(TaskState.TASK_STATE_LOST);
    }
}
