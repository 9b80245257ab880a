package io.surestate.agent.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.driver.Tasks;
import io.surestate.agent.launch.Journal;
import io.surestate.agent.launch.LaunchPlan;
import io.surestate.agent.launch.LaunchRecord;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.agent.proc.ProcessId;
import io.surestate.api.Terminations;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In each case the first agent starts a task and never looks at it again, as if it were down. */
class RebootTest {
    @TempDir
    Path root;

    private TaskDirectory directory() {
        return new TaskDirectory(root.resolve("tasks/a-1"));
    }

    private static void runToItsEnd(RealDriver real, String script) {
        real.driver().start(Tasks.shell(1, script));
        RealProcesses.await("the end of the task", () -> real.record("a-1").copied());
    }

    private TaskReport afterReboot(RealDriver real) throws IOException {
        Journal.Start start = Journal.read(directory()).orElseThrow();
        LaunchPlan plan = new LaunchPlan(
                List.of(), "", root, new TreeSet<>(), Optional.empty(), false, Map.of(), List.of("true"), List.of());
        Journal.write(directory(), new Journal.Start(start.task(), start.incarnation(), "earlier-boot"), plan);
        real.restart("two");
        return real.report("a-1");
    }

    @ParameterizedTest
    @CsvSource({
        "exit 0, SUCCEEDED, 0, 0",
        "exit 3, FAILED, 3, 0",
        "kill -USR1 $$, FAILED, 0, 10",
        "kill -TERM $$, LOST, 0, 0",
        "kill -KILL $$, LOST, 0, 0",
        "exit 143, LOST, 0, 0"
    })
    void exitCountsUnlessAShutdownMayHaveCausedIt(String script, String state, int code, int signal)
            throws IOException {
        try (RealDriver real = new RealDriver(root)) {
            runToItsEnd(real, script);
            TaskReport report = afterReboot(real);
            assertThat(report.getState().name()).endsWith(state);
            assertThat(report.getExitCode()).isEqualTo(code);
            assertThat(report.getSignal()).isEqualTo(signal);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "exit 0, stop, '', NODE_FAILED",
        "exit 0, out-of-memory, '', OUT_OF_MEMORY",
        "kill -KILL $$, out-of-memory, '', OUT_OF_MEMORY",
        "exit 1, claim-one, shutdown, NODE_FAILED",
        "exit 0, claim-one, shutdown, COMPLETED"
    })
    void marksDecideWhatTheExitMeans(String script, String file, String line, String code) throws IOException {
        try (RealDriver real = new RealDriver(root)) {
            runToItsEnd(real, script);
            Files.writeString(
                    directory().path().resolve(file),
                    line + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
            assertThat(Terminations.of(afterReboot(real)).getCode().name()).endsWith(code);
        }
    }

    @Test
    void programThatExitsCleanlyAtTheSignalOfAShutdownIsLost() throws IOException {
        try (RealDriver real = new RealDriver(root)) {
            real.driver().start(Tasks.shell(1, "trap 'exit 0' TERM; echo ready; while :; do sleep 0.1; done"));
            RealProcesses.await(
                    "the handler", () -> real.output("a-1", "stdout").contains("ready"));
            LaunchRecord record = real.record("a-1");
            List<ProcessId> all =
                    List.of(record.launcher().orElseThrow(), record.leader().orElseThrow());
            all.forEach(id -> ProcessHandle.of(id.pid()).ifPresent(ProcessHandle::destroy));
            RealProcesses.await("their end", () -> all.stream().noneMatch(RealProcesses.TABLE::isLive));
            assertThat(afterReboot(real).getState()).isEqualTo(TaskState.TASK_STATE_LOST);
        }
    }
}
