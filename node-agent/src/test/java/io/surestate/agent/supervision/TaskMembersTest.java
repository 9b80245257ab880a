package io.surestate.agent.supervision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.agent.launch.LaunchRecord;
import io.surestate.agent.proc.ProcessId;
import io.surestate.agent.proc.ProcessTable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Decides on a directory that stands in for {@code /proc}, where a pipe is a file whose read hangs. The task's leader was 100. */
class TaskMembersTest {
    @TempDir
    Path proc;

    private final TaskMembers members = new TaskMembers("own", Optional.empty());
    private final List<Path> pipes = new ArrayList<>();
    private ProcessTable table;

    @BeforeEach
    void open() {
        table = new ProcessTable(proc, RealProcesses.THREADS);
    }

    @AfterEach
    void endReads() throws IOException {
        for (Path pipe : pipes) {
            FileChannel.open(pipe, StandardOpenOption.READ, StandardOpenOption.WRITE)
                    .close();
        }
    }

    private void process(int pid, String state, int parent, int session, int threads, String token) throws IOException {
        Path directory = Files.createDirectory(proc.resolve(Integer.toString(pid)));
        Files.writeString(
                directory.resolve("stat"),
                pid + " (a) " + state + " " + parent + " 0 " + session + " 0".repeat(13) + " " + threads + " 0 " + pid
                        + " 0");
        Files.writeString(directory.resolve("environ"), ProcessTable.TOKEN + "=" + token + "\0");
    }

    private void hang(int pid) throws Exception {
        Path environ = proc.resolve(pid + "/environ");
        Files.delete(environ);
        assertThat(new ProcessBuilder("mkfifo", environ.toString()).start().waitFor())
                .isZero();
        pipes.add(environ);
    }

    /** A busy machine can make a healthy read late, so the search is repeated, as the agent repeats it. */
    private void assertFinds(List<Long> expected, List<Long> undecided) throws IOException {
        LaunchRecord record = LaunchRecord.read(Files.writeString(proc.resolve("claim"), "leader 100 100\n"));
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            TaskMembers.Found found = members.find(record, table.scan(), table);
            assertThat(found.members()).map(ProcessId::pid).hasSameElementsAs(expected);
            assertThat(found.undecided()).map(ProcessId::pid).containsExactlyElementsOf(undecided);
        });
    }

    @Test
    void aZombieCountsWhileOneOfItsThreadsHangs() throws IOException {
        process(101, "Z", 1, 100, 2, "");
        process(102, "Z", 1, 100, 1, "");
        assertFinds(List.of(101L), List.of());
    }

    @Test
    void aHungProcessBelongsToItsParentAndAnOrphanKeepsTheTaskFromEnding() throws Exception {
        process(101, "S", 1, 101, 1, "own");
        process(102, "D", 101, 102, 1, "");
        process(103, "S", 1, 103, 1, "other");
        process(104, "D", 103, 104, 1, "");
        process(105, "D", 1, 103, 1, "");
        process(106, "D", 1, 106, 1, "");
        process(99, "D", 1, 99, 1, "");
        for (int pid : List.of(99, 102, 104, 105, 106)) {
            hang(pid);
        }
        assertFinds(List.of(101L, 102L), List.of(106L));
    }

    @Test
    void aDaemonStaysAMemberWhenItHangsOrLosesItsEnvironmentInItsExit() throws Exception {
        process(101, "D", 1, 101, 1, "own");
        process(102, "D", 1, 102, 1, "own");
        assertFinds(List.of(101L, 102L), List.of());
        hang(101);
        Files.writeString(proc.resolve("102/environ"), "");
        assertFinds(List.of(101L, 102L), List.of());
    }
}
