package io.surestate.agent.hooks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.TaskStates;
import io.surestate.agent.driver.Tasks;
import io.surestate.agent.fake.SimulatedDriver;
import io.surestate.agent.fake.TaskScript;
import io.surestate.agent.host.AccountLookups;
import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.stage.Launch;
import io.surestate.agent.stage.TaskRunner;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.daemon.Hook;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real scripts, whose fabric is a directory, around simulated tasks. Hooks run only when the test lets them. */
@Tag("slow")
class AttachStageTest {
    private final Queue<Runnable> work = new ArrayDeque<>();
    private final Map<String, String> conditions = new HashMap<>();
    private final List<DesiredTask> launches = new ArrayList<>();
    private final SimulatedDriver tasks = new SimulatedDriver(task -> {
        launches.add(task);
        return new TaskScript.Run(5, 0, 0);
    });

    @TempDir
    Path dir;

    private AttachStage stage;
    private TaskRunner runner;
    private long now;

    private static DesiredTask pooled() {
        DesiredTask.Builder task = Tasks.shell(1, "true").toBuilder();
        task.getGroupBuilder().setImage("/image");
        task.getAllocationBuilder()
                .addPooledBuilder()
                .setPool("cxl")
                .setType(FabricPoolType.FABRIC_POOL_TYPE_MEMORY)
                .setBytes(7);
        task.getAllocationBuilder()
                .addPooledBuilder()
                .setPool("nvme")
                .setType(FabricPoolType.FABRIC_POOL_TYPE_STORAGE)
                .setBytes(9);
        return task.build();
    }

    private void startAgent(boolean configured) throws IOException {
        work.clear();
        Path script = Files.writeString(dir.resolve("hook.sh"), """
                #!/bin/sh
                cd %s; mkdir -p fabric; cat >input
                echo $SURESTATE_IDEMPOTENCY_KEY >>calls
                [ $SURESTATE_HOOK = detach ] || touch fabric/$SURESTATE_POOL
                [ ! -e $SURESTATE_HOOK-$SURESTATE_POOL-fails ] || { echo busy; exit 1; }
                if [ $SURESTATE_HOOK = detach ]; then rm -f fabric/$SURESTATE_POOL; else cat $SURESTATE_POOL.json || true; fi
                """.formatted(dir));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        Hook hook = new Hook(script, Duration.ofMinutes(2));
        stage = new AttachStage(
                new PoolScripts(
                        new HookHost("n", "boot", dir.resolve("journal"), work::add),
                        Optional.of(new PoolScripts.Hooks(hook, hook)).filter(any -> configured),
                        new JobFacts(
                                NodeSpec::getDefaultInstance,
                                new AccountLookups<>(task -> Optional.empty(), Runnable::run))),
                conditions::put);
        runner = new TaskRunner(tasks, List.of(stage));
        runner.recover();
    }

    /** What the reconciler, the agent thread or a hook thread would do next. */
    private void step() {
        if (!work.isEmpty()) {
            work.remove().run();
        } else if (runner.tasks().stream().allMatch(KnownTask::waits)) {
            runner.start(pooled(), any -> true);
        } else {
            runner.poll(++now);
        }
        if (runner.tasks().stream().anyMatch(KnownTask::ended)) {
            assertThat(lines("fabric")).as("attached although reported ended").isEmpty();
        }
    }

    private void steps(int count) {
        IntStream.range(0, count).forEach(any -> step());
    }

    private List<String> lines(String name) {
        Path path = dir.resolve(name);
        try (Stream<String> lines =
                Files.isDirectory(path) ? Files.list(path).map(Path::toString) : Files.lines(path)) {
            return lines.toList();
        } catch (IOException none) {
            return List.of();
        }
    }

    private TaskReport report() {
        return runner.tasks().get(0).report();
    }

    @Test
    void theTaskGetsTheAnswersAndTheDetachGetsThemBack() throws IOException {
        Files.writeString(dir.resolve("cxl.json"), "{\"numaNode\": 2}");
        Files.writeString(dir.resolve("nvme.json"), "{\"path\": \"/mnt/a\"}");
        startAgent(true);
        steps(30);

        assertThat(report().getState()).isEqualTo(TaskState.TASK_STATE_SUCCEEDED);
        assertThat(launches.get(0).getGroup().getEnvList())
                .extracting(variable -> variable.getName() + "=" + variable.getValue())
                .contains(
                        "SURESTATE_POOLED_MEMORY_NUMA_NODE=2",
                        "SURESTATE_POOLED_STORAGE_PATH=/mnt/a",
                        "SURESTATE_POOLED_STORAGE_BYTES=9");
        Launch launch = new Launch(launches.get(0), dir);
        stage.prestart(launch);
        assertThat(launch.volumes()).containsExactly(Path.of("/mnt/a"));
        assertThat(lines("calls"))
                .containsExactly("attach-a-1-memory", "attach-a-1-storage", "detach-a-1-storage", "detach-a-1-memory");
        assertThat(lines("input").get(0)).contains("\"attached\":{\"numaNode\":2}", "\"pool\":\"cxl\"", "\"bytes\":7");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5, 8, 9, 10, 11, 12, 13, 14})
    void aCrashAfterAnyStepLeaksNothingAndRepeatsNothing(int stepsBefore) throws IOException {
        startAgent(true);
        steps(stepsBefore);
        startAgent(true);
        steps(30);

        assertThat(runner.tasks()).hasSize(1).allMatch(KnownTask::ended);
        assertThat(lines("calls")).hasSize(4).doesNotHaveDuplicates();
        runner.forget("a-1");
        work.forEach(Runnable::run);
        assertThat(lines("journal")).isEmpty();
    }

    @Test
    void theJournalHasTheIntentWhileTheAttachRuns() throws IOException {
        startAgent(true);
        Files.writeString(
                dir.resolve("hook.sh"),
                "#!/bin/sh\ncd " + dir + "; cp -r journal crashed; mkdir fabric; touch fabric/cxl; exit 1\n");
        steps(2);
        DurableFiles.removeTree(dir.resolve("journal"));
        Files.move(dir.resolve("crashed"), dir.resolve("journal"));
        assertThat(new AttachJournal(dir.resolve("journal")).holdsMemory()).isTrue();
        startAgent(true);
        steps(10);

        assertThat(report().getState()).isEqualTo(TaskState.TASK_STATE_LOST);
        assertThat(lines("calls")).containsExactly("detach-a-1-memory");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "attach-cxl-fails|-|attach of pool cxl: exit code 1: busy",
                "cxl.json|{\"numaNode\": \"two\"}|attach of pool cxl: numaNode",
                "cxl.json|{\"a=b\": 1}|attach of pool cxl: member of the answer"
            })
    void aFailedAttachFailsTheStartAfterADetach(String file, String content, String reason) throws IOException {
        Files.writeString(dir.resolve(file), content);
        startAgent(true);
        steps(10);

        assertThat(report().getState()).isEqualTo(TaskState.TASK_STATE_FAILED);
        assertThat(report().getReason()).startsWith("cannot be started: " + reason);
        assertThat(conditions.get("attach")).startsWith(reason);
        assertThat(lines("calls")).containsExactly("attach-a-1-memory", "detach-a-1-memory");
        assertThat(launches).isEmpty();
    }

    @Test
    void aStopDuringTheAttachWaitsForItAndDetaches() throws IOException {
        startAgent(true);
        step();
        runner.stop("a-1", 0);
        runner.poll(++now);
        assertThat(report().getState()).isEqualTo(TaskState.TASK_STATE_STOPPING);
        steps(10);

        assertThat(report().getState()).isEqualTo(TaskState.TASK_STATE_CANCELLED);
        assertThat(launches).isEmpty();
    }

    @Test
    void aFailedDetachIsAConditionAndIsRetriedWithBackOff() throws IOException {
        Path fails = Files.createFile(dir.resolve("detach-nvme-fails"));
        startAgent(true);
        steps(30);
        runner.forget("a-1");
        assertThat(report().getState()).isEqualTo(TaskState.TASK_STATE_RUNNING);
        assertThat(conditions).isEqualTo(Map.of("detach", "allocation a-1, pool nvme: exit code 1: busy"));
        for (int calls : List.of(5, 5, 6)) {
            now += 1_000;
            steps(5);
            assertThat(lines("calls")).hasSize(calls);
        }

        startAgent(false);
        steps(5);
        assertThat(stage.problem()).contains("hooks.detach: not configured");
        Files.delete(fails);
        startAgent(true);
        steps(5);
        assertThat(report().getState()).isEqualTo(TaskState.TASK_STATE_SUCCEEDED);
        assertThat(stage.problem()).isEmpty();
    }

    @Test
    void nothingIsAttachedWithoutAJournalAndADamagedOneStopsTheAgent() throws IOException {
        startAgent(true);
        Path journal =
                Files.createDirectories(dir.resolve("journal/a-1/task.tmp")).getParent();
        steps(10);
        assertThat(report().getState()).isEqualTo(TaskState.TASK_STATE_FAILED);
        assertThat(lines("calls")).isEmpty();

        Files.writeString(Objects.requireNonNull(journal).resolve("task"), "damaged");
        assertThatThrownBy(() -> startAgent(true)).hasMessageContaining("detach that allocation by hand");
    }

    private static DesiredTask heir() {
        DesiredTask.Builder task = pooled().toBuilder();
        task.getAllocationBuilder().setId("a-2").setAttachedBy("a-1");
        return task.build();
    }

    /** The first attempt is stopped while the servers retain its amounts, and is forgotten. */
    private void retainFirstAttempt() throws IOException {
        Files.writeString(dir.resolve("nvme.json"), "{\"path\": \"/mnt/a\"}");
        startAgent(true);
        runner.follow(DesiredState.newBuilder().addRetainedAttachments("a-1").build());
        steps(3);
        runner.stop("a-1", 0);
        runner.poll(++now);
        assertThat(report().getAttached()).isTrue();
        runner.forget("a-1");
    }

    private void run(DesiredTask task) {
        for (int round = 0; round < 30; round++) {
            if (runner.tasks().stream().noneMatch(known -> known.allocationId().equals("a-2") && !known.waits())) {
                runner.start(task, any -> true);
            }
            runner.poll(++now);
            Optional.ofNullable(work.poll()).ifPresent(Runnable::run);
        }
    }

    @Test
    void theNextAttemptTakesOverWithoutAHookAndDetachesUnderTheFirstName() throws IOException {
        retainFirstAttempt();
        run(heir());
        runner.forget("a-2");
        work.forEach(Runnable::run);

        assertThat(launches.get(1).getGroup().getEnvList())
                .extracting(EnvVar::getValue)
                .contains("/mnt/a");
        assertThat(lines("calls"))
                .containsExactly("attach-a-1-memory", "attach-a-1-storage", "detach-a-1-storage", "detach-a-1-memory");
        assertThat(lines("journal")).isEmpty();
    }

    @Test
    void anAllocationThatNeverStartsEndsOnlyAfterTheDetachOfWhatItInherited() throws IOException {
        retainFirstAttempt();
        runner.abandon(heir(), TaskStates.neverStarted(heir()));
        steps(10);

        assertThat(report().getState()).isEqualTo(TaskState.TASK_STATE_CANCELLED);
        assertThat(report().getAttached()).isFalse();
    }

    @Test
    void whatTheServersNoLongerRetainIsDetached() throws IOException {
        retainFirstAttempt();
        runner.follow(DesiredState.getDefaultInstance());
        for (int round = 0; round < 3; round++) {
            runner.poll(++now);
            Optional.ofNullable(work.poll()).ifPresent(Runnable::run);
        }

        assertThat(lines("fabric")).isEmpty();
        assertThat(lines("journal")).isEmpty();
    }

    @Test
    void afterARestartOfTheAgentTheNextAttemptAttachesAnewOnceTheOldAmountsAreDetached() throws IOException {
        retainFirstAttempt();
        startAgent(true);
        run(heir());

        assertThat(lines("calls").subList(2, 6))
                .containsExactly("detach-a-1-storage", "detach-a-1-memory", "attach-a-2-memory", "attach-a-2-storage");
    }
}
