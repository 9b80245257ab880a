package io.surestate.agent;

import static io.surestate.agent.supervision.RealProcesses.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.agent.driver.TaskStates;
import io.surestate.agent.driver.Tasks;
import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.storage.LocalDisk;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.TaskState;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs a whole agent with two local disks. */
@Tag("agent")
class LocalDisksTest {
    private static final String UNTIL_TOLD = "; touch %1$s/up; until [ -e %1$s/go ]; do sleep 0.05; done";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path root;

    private AgentProgram program;
    private FakeLeader leader;
    private String config;

    @BeforeEach
    void start() throws IOException {
        program = new AgentProgram(root);
        leader = program.leader();
        for (String directory : List.of("fast", "slow", "model")) {
            Files.createDirectory(root.resolve(directory));
        }
        config = """
                storage:
                  dataSetCacheSize: 3Mi
                  disks: [{path: %1$s/fast/, size: 1Gi}, {path: %1$s/slow, name: hdd, size: 2Gi}, {path: %1$s/unmounted}]
                """.formatted(root);
        program.start(config);
    }

    @AfterEach
    void end() throws IOException {
        program.close();
    }

    private static DesiredTask on(String disk, int number, String script) {
        DesiredTask.Builder task = Tasks.shell(number, script).toBuilder();
        task.getAllocationBuilder()
                .getClaimBuilder()
                .addStorageBuilder()
                .setStorage(disk)
                .setBytes(4 << 20);
        return task.build();
    }

    private DesiredTask reading(String version, int number, String script) {
        DesiredTask.Builder task = Tasks.shell(number, script).toBuilder();
        task.getGroupBuilder()
                .addDataSetsBuilder()
                .setName("my-model")
                .setPath(root + "/model")
                .setVersion(version);
        return task.build();
    }

    private Path home(String disk, String id) {
        return root.resolve(disk).resolve(LocalDisk.rootName("n")).resolve(id);
    }

    private void awaitCondition(String text) {
        await(
                text,
                () -> Stream.concat(leader.hellos.stream().map(Hello::getConditions), leader.conditions.stream())
                        .flatMap(list -> list.getConditionsList().stream())
                        .anyMatch(one -> one.getName().equals("storage")
                                && one.getReason().contains(text)));
    }

    @Test
    void theNodeOffersTheDisksThatItCanUse() {
        awaitCondition("unmounted is no directory");
        assertThat(leader.hellos.get(0).getSpec().getStorageList())
                .extracting(disk -> disk.getName() + " " + (disk.getCapacityBytes() >> 30))
                .containsExactly("fast 1", "hdd 2");

        leader.want(on("unmounted", 1, "true"));
        program.awaitState("a-1", TaskState.TASK_STATE_FAILED);
        assertThat(leader.report("a-1").getEndCode()).isEqualTo(EndCode.END_CODE_STORAGE_FAILED);
    }

    @Test
    void aDiskThatWasCleanedIsUsedAgain() throws IOException {
        awaitCondition("unmounted is no directory");
        Files.delete(home("fast", ""));
        leader.want(on("fast", 1, "touch $SURESTATE_STORAGE_DIR/file"));

        await("its end", () -> TaskStates.isFinal(leader.state("a-1")));
        assertThat(leader.state("a-1")).isEqualTo(TaskState.TASK_STATE_SUCCEEDED);
    }

    @Test
    void aDiskThatIsReplacedByAnotherFileSystemIsNotWrittenTo() throws IOException {
        assumeTrue(Files.isWritable(Path.of("/dev/shm")), "needs a second file system");
        awaitCondition("unmounted is no directory");
        Path other = Files.createTempDirectory(Path.of("/dev/shm"), "disk");
        try {
            Files.delete(home("fast", ""));
            Files.delete(root.resolve("fast"));
            Files.createSymbolicLink(root.resolve("fast"), other);
            leader.want(on("fast", 1, "true"));

            program.awaitState("a-1", TaskState.TASK_STATE_FAILED);
            assertThat(leader.report("a-1").getReason()).contains("fast is on another file system");
            awaitCondition("fast is on another file system");
            assertThat(other).isEmptyDirectory();
        } finally {
            DurableFiles.removeTree(other);
        }
    }

    @Test
    void aCacheWhoseDiskIsGoneRaisesTheCondition() throws IOException {
        Path disk = Files.createDirectory(root.resolve("cache"));
        Files.writeString(root.resolve("model/weights"), "1");
        program.kill();
        program.start("storage: {dataSetDir: " + disk + "}\n");
        leader.want(reading("1", 1, "true"));
        program.awaitState("a-1", TaskState.TASK_STATE_SUCCEEDED);
        Files.move(disk, root.resolve("elsewhere"));

        leader.want(reading("1", 2, "true"));

        program.awaitState("a-2", TaskState.TASK_STATE_FAILED);
        assertThat(leader.report("a-2").getEndCode()).isEqualTo(EndCode.END_CODE_DATA_SET_REFUSED);
        awaitCondition("cache is no directory");
    }

    @Test
    void aSecondNameOfADiskIsLeftOut() throws IOException {
        Files.createSymbolicLink(root.resolve("alias"), root.resolve("fast"));
        program.kill();
        program.start("storage: {disks: [{path: %1$s/fast}, {path: %1$s/alias}]}\n".formatted(root));

        awaitCondition("alias is the disk fast");
        assertThat(leader.hellos.get(leader.hellos.size() - 1).getSpec().getStorageList())
                .extracting(disk -> disk.getName())
                .containsExactly("fast");
    }

    @Test
    void aDirectoryOutlastsTheAgentAndIsGoneAtTheFinalReport() throws IOException {
        leader.want(on(
                "hdd",
                1,
                "cd $SURESTATE_STORAGE_DIR; head -c 4M /dev/zero >full; mkdir -m 0 closed"
                        + UNTIL_TOLD.formatted(root)));
        await("its start", () -> Files.exists(root.resolve("up")));
        program.kill();
        Files.createDirectories(home("fast", "a-9").resolve("d"));
        program.start(config);
        await(
                "the removal of a stray directory",
                () -> home("fast", "").toFile().list().length == 0);
        assertThat(home("slow", "a-1").resolve("d/full")).hasSize(4 << 20);

        Files.createFile(root.resolve("go"));
        program.awaitState("a-1", TaskState.TASK_STATE_SUCCEEDED);
        assertThat(home("slow", "")).isEmptyDirectory();
    }

    /** Python's multiprocessing adds 32 bytes to TMPDIR, and a socket's path has at most 107. */
    @Test
    void theDirectoryAddsAtMost30BytesToThePathOfItsDisk() throws IOException {
        String id = "000000ffffffffff-0f0000";
        DesiredTask.Builder task = on("fast", 1, "printf %s $SURESTATE_STORAGE_DIR >" + root + "/path").toBuilder();
        task.getAllocationBuilder().setId(id);
        leader.want(task.build());
        program.awaitState(id, TaskState.TASK_STATE_SUCCEEDED);

        String disk = root.toRealPath() + "/fast";
        assertThat(Files.readString(root.resolve("path")))
                .startsWith(disk)
                .hasSizeLessThanOrEqualTo(disk.length() + 30);
    }

    @Test
    void aTaskOfTheLastReleaseKeepsItsDirectoryUntilItsEnd() throws IOException {
        Path former = root.resolve("fast/surestate-tasks-n");
        leader.want(on(
                "fast",
                1,
                "true" + UNTIL_TOLD.formatted(root) + "; head -c 6M /dev/zero >" + former + "/a-1/data/file; "
                        + AgentProgram.ENDLESS));
        await("its start", () -> Files.exists(root.resolve("up")));
        program.kill();
        Files.move(home("fast", "a-1/d"), home("fast", "a-1/data"));
        Files.move(home("fast", ""), former);
        Files.createDirectories(former.resolve("a-9/data"));
        program.start(config);
        await("the removal of a stray directory", () -> former.toFile().list().length == 1);
        assertThat(former.resolve("a-1/data")).isDirectory();

        Files.createFile(root.resolve("go"));
        program.awaitState("a-1", TaskState.TASK_STATE_FAILED);
        assertThat(leader.report("a-1").getEndCode()).isEqualTo(EndCode.END_CODE_STORAGE_EXCEEDED);
        assertThat(former).isEmptyDirectory();

        program.kill();
        program.start(config);
        await("the removal of the empty directory", () -> !Files.exists(former));
    }

    @Test
    @Tag("smoke")
    void aTaskBeyondItsStorageIsKilled() {
        leader.want(on("fast", 1, "head -c 6M /dev/zero >$SURESTATE_STORAGE_DIR/file; " + AgentProgram.ENDLESS));

        program.awaitState("a-1", TaskState.TASK_STATE_FAILED);
        assertThat(home("fast", "")).isEmptyDirectory();
        assertThat(leader.report("a-1").getEndCode()).isEqualTo(EndCode.END_CODE_STORAGE_EXCEEDED);
        assertThat(leader.report("a-1").getReason()).contains("storage of 4Mi");
        assertThat(leader.report("a-1").getUsage().getStoragePeakBytes()).isGreaterThan(5 << 20);
    }

    @Test
    void aDirectoryThatCannotBeRemovedHoldsOnlyItsOwnTask() throws IOException {
        Program chattr = new Program("chattr", Program.Bounds.ofSystem(Duration.ofMinutes(1)));
        assumeTrue(
                chattr.run(List.of("+i", root + "/model")) instanceof Program.Output,
                "needs root, and a file system with immutable files");
        chattr.execute(List.of("-i", root + "/model"));
        DesiredTask stuck = on("fast", 1, "cd $SURESTATE_STORAGE_DIR; touch file; chattr +i file");
        leader.want(stuck);
        awaitCondition("allocation a-1 cannot be removed");

        leader.want(stuck, on("fast", 2, "touch $SURESTATE_STORAGE_DIR/file"));
        program.awaitState("a-2", TaskState.TASK_STATE_SUCCEEDED);
        assertThat(TaskStates.isFinal(leader.state("a-1"))).isFalse();

        chattr.execute(List.of("-i", home("fast", "a-1") + "/d/file"));
        program.awaitState("a-1", TaskState.TASK_STATE_SUCCEEDED);
        assertThat(home("fast", "")).isEmptyDirectory();
    }

    @Test
    void theNextAgentKeepsTheCopyOfARunningTask() throws IOException {
        Files.write(root.resolve("model/weights"), new byte[2 << 20]);
        DesiredTask running =
                reading("1", 1, "cd $SURESTATE_DATA_MY_MODEL" + UNTIL_TOLD.formatted(root) + "; test -s weights");
        DesiredTask newer = reading("2", 2, "test -s $SURESTATE_DATA_MY_MODEL/weights");
        leader.want(running);
        await("its start", () -> Files.exists(root.resolve("up")));
        program.kill();
        program.start(config);

        leader.want(running, newer);
        await(
                "a wait for room",
                () -> leader.waits.stream().anyMatch(wait -> wait.getMessage().equals("room for data set my-model")));
        Files.createFile(root.resolve("go"));

        program.awaitState("a-1", TaskState.TASK_STATE_SUCCEEDED);
        program.awaitState("a-2", TaskState.TASK_STATE_SUCCEEDED);
    }
}
