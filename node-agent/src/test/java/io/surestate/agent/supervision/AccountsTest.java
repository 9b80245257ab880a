package io.surestate.agent.supervision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.Tasks;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.Tools;
import io.surestate.agent.launch.Isolation;
import io.surestate.agent.proc.ProcessScans;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AccountsTest {
    private final String nodeId = UUID.randomUUID().toString();

    @TempDir
    Path root;

    private Executor lookups = Runnable::run;
    private ProcessDriver driver;

    @BeforeEach
    void open() {
        driver = new ProcessDriver(
                RealProcesses.settings(
                        root,
                        nodeId,
                        "one",
                        new Accounts("", List.of("nobody", "no-such-account", "0")),
                        Isolation.none(NodeSpec::getDefaultInstance)),
                new ProcessScans(RealProcesses.TABLE, System::nanoTime),
                new ProcessDriver.Workers(
                        Runnable::run, Runnable::run, Runnable::run, lookup -> lookups.execute(lookup)));
    }

    @AfterEach
    void close() {
        driver.close();
    }

    private TaskReport ended(DesiredTask task, String user) {
        DesiredTask.Builder requested = task.toBuilder();
        requested.getGroupBuilder().setUser(user);
        driver.start(requested.build());
        RealProcesses.await("ended", () -> {
            driver.poll(RealProcesses.nowMillis());
            return driver.tasks().stream().allMatch(KnownTask::ended);
        });
        return driver.tasks().get(0).report();
    }

    @Test
    void aTaskRunsAsTheAccountThatItNamesInADirectoryOfIts() throws IOException {
        assumeTrue(Tools.find().privileged(), "only root can run tasks as others");
        // The directory of the test is its owner's alone.
        for (Path directory = root;
                !directory.equals(Path.of("/tmp")) && directory.getNameCount() > 0;
                directory = directory.resolve("..").normalize()) {
            assumeTrue(directory.toFile().setExecutable(true, false));
        }
        // The launcher creates the output's directory when it has read the first line.
        String script = "id -un; id -gn; echo $HOME; : >mine && echo wrote; until [ -d ../out ]; do :; done;"
                + " ls ../.. .. ../out; cat ../task.journal";
        TaskReport report = ended(Tasks.shell(1, script + "; exit 0"), "nobody");
        assertThat(report.getReason()).isEmpty();
        assertThat(Files.readAllLines(root.resolve("tasks/a-1/out/stdout.000000000")))
                .containsExactly("nobody", "nogroup", "/nonexistent", "wrote");
        assertThat(Files.readAllLines(root.resolve("tasks/a-1/out/stderr.000000000")))
                .as("what others have")
                .hasSize(4)
                .allMatch(line -> line.contains("Permission denied"));
    }

    @Test
    void anAccountThatIsNotAllowedIsRefusedWithThoseThatAre() {
        TaskReport report = ended(Tasks.shell(1, "true"), "root");
        assertThat(report.getState()).isEqualTo(TaskState.TASK_STATE_FAILED);
        assertThat(report.getReason())
                .isEqualTo("cannot be started: user: \"root\" (expected: one of drivers.users of this node's agent:"
                        + " nobody, no-such-account, 0)");
    }

    @Test
    void aSlowLookupDelaysOnlyTheTasksOfItsAccountWhichShareIt() {
        List<Runnable> slow = new ArrayList<>();
        lookups = slow::add;
        for (int number = 1; number <= 2; number++) {
            DesiredTask.Builder task = Tasks.shell(number, "true").toBuilder();
            task.getGroupBuilder().setUser("no-such-account");
            driver.start(task.build());
        }
        lookups = Runnable::run;
        driver.start(Tasks.shell(3, "true"));

        assertThat(statesOnceEnded(1))
                .containsExactly(
                        TaskState.TASK_STATE_STARTING, TaskState.TASK_STATE_STARTING, TaskState.TASK_STATE_SUCCEEDED);
        assertThat(slow).hasSize(1);
        slow.get(0).run();
        assertThat(statesOnceEnded(3)).startsWith(TaskState.TASK_STATE_FAILED, TaskState.TASK_STATE_FAILED);
    }

    private List<TaskState> statesOnceEnded(int count) {
        RealProcesses.await("ended", () -> {
            driver.poll(RealProcesses.nowMillis());
            return driver.tasks().stream().filter(KnownTask::ended).count() >= count;
        });
        return driver.tasks().stream().map(task -> task.report().getState()).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"no-such-account", "0"})
    void anAccountThatTheMachineDoesNotHaveIsNamed(String name) {
        assertThat(ended(Tasks.shell(1, "true"), name).getReason())
                .isEqualTo("cannot be started: user: \"" + name + "\" (expected: an account of this node)");
    }
}
