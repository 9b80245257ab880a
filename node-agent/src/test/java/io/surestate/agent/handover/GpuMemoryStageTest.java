package io.surestate.agent.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.fake.SimulatedDriver;
import io.surestate.agent.fake.TaskScript;
import io.surestate.agent.stage.TaskRunner;
import io.surestate.api.v1.DesiredTask;
import io.surestate.manifest.hardware.DeviceMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GpuMemoryStageTest {
    private static final long GIB = 1L << 30;
    private static final DeviceMemory IDLE = new DeviceMemory(GIB / 4, List.of(), false);
    private static final DeviceMemory LEFT = new DeviceMemory(100 * GIB, List.of(), false);
    private static final DeviceMemory OWNED =
            new DeviceMemory(100 * GIB, List.of(new DeviceMemory.User(7, 100 * GIB)), false);

    @TempDir
    Path directory;

    private final SimulatedDriver driver = new SimulatedDriver(task -> new TaskScript.Run(1L << 40, 0, 0));
    /** This is what the tool would print now, while {@link #read} is what it last printed. */
    private final Map<Integer, DeviceMemory> actual = new HashMap<>(Map.of(0, IDLE, 1, IDLE));

    private Map<Integer, DeviceMemory> read = Map.copyOf(actual);
    private Map<Integer, String> withheld = Map.of();
    private boolean hangs;
    private int readings;
    private long now = 1_000_000;
    private TaskRunner runner;

    private void startAgent(CleanGpus policy) throws IOException {
        withheld = Map.of();
        GpuMemoryStage.Gpus gpus = new GpuMemoryStage.Gpus() {
            @Override
            public Map<Integer, DeviceMemory> memory() {
                return read;
            }

            @Override
            public Future<?> refresh() {
                readings++;
                read = hangs ? read : Map.copyOf(actual);
                return hangs ? new CompletableFuture<>() : CompletableFuture.completedFuture(true);
            }

            @Override
            public void withhold(Map<Integer, String> reasons) {
                withheld = reasons;
            }
        };
        runner = new TaskRunner(driver, List.of(new GpuMemoryStage(policy, gpus, directory.resolve("journal"))));
        runner.recover();
    }

    private static DesiredTask.Builder task(String id, int gpu) {
        DesiredTask.Builder task = DesiredTask.newBuilder();
        task.getAllocationBuilder().setId(id).getTaskBuilder().setJobUid("uid-" + id);
        task.getAllocationBuilder().getClaimBuilder().addDevicesBuilder().setOrdinal(gpu);
        return task;
    }

    private void start(DesiredTask.Builder task) {
        runner.start(task.build(), any -> true);
        pass(100);
    }

    private void pass(long millis) {
        for (long end = now + millis; now < end; now += 100) {
            runner.poll(now);
        }
    }

    private void poll(DeviceMemory first) {
        actual.put(0, first);
        read = Map.copyOf(actual);
        pass(300);
    }

    private boolean isReleased(String id) {
        return runner.tasks().stream()
                .filter(task -> task.allocationId().equals(id))
                .allMatch(KnownTask::ended);
    }

    /** Returns how long the final report has waited. */
    private long end(String id) {
        long begun = now;
        runner.stop(id, 0);
        while (!isReleased(id) && now < begun + 60_000) {
            pass(100);
        }
        return now - begun;
    }

    @Test
    void memoryThatOnlyTheReadingAfterTheEndShowsWithholdsTheGpuBeforeItIsReleased() throws IOException {
        startAgent(CleanGpus.AUTO);
        start(task("a", 0));
        actual.put(0, LEFT);

        assertThat(end("a")).isBetween(GpuMemoryStage.GRACE_MILLIS, GpuMemoryStage.GRACE_MILLIS + 300);
        assertThat(withheld).containsOnlyKeys(0);
        assertThat(withheld.get(0)).startsWith("102400 MiB of its memory were still taken after job uid-a");

        int before = readings;
        pass(60_000);
        assertThat(readings).as("the regular polls take over").isEqualTo(before);
        poll(IDLE);
        assertThat(withheld).isEmpty();
        poll(LEFT);
        assertThat(withheld).as("no task has left this").isEmpty();
    }

    @Test
    void aCleanGpuCostsOneReadingAndMemoryThatReturnsInTimeWithholdsNothing() throws IOException {
        startAgent(CleanGpus.AUTO);
        start(task("a", 0));
        poll(LEFT);
        actual.put(0, IDLE);
        assertThat(end("a")).isLessThanOrEqualTo(300);
        assertThat(readings).isOne();

        start(task("b", 0));
        poll(LEFT);
        runner.stop("b", 0);
        pass(5_000);
        assertThat(isReleased("b")).isFalse();
        actual.put(0, IDLE);
        pass(1_200);
        assertThat(isReleased("b")).isTrue();
        assertThat(withheld).isEmpty();
    }

    @Test
    void otherUsersOfAGpuWithholdNothing() throws IOException {
        startAgent(CleanGpus.AUTO);
        List<List<DeviceMemory>> cases =
                List.of(List.of(IDLE, OWNED), List.of(LEFT, LEFT), List.of(new DeviceMemory(0, List.of(), true), LEFT));
        for (List<DeviceMemory> beforeAndAfter : cases) {
            String id = "t" + cases.indexOf(beforeAndAfter);
            poll(beforeAndAfter.get(0));
            start(task(id, 0));
            poll(beforeAndAfter.get(1));
            assertThat(end(id)).isLessThanOrEqualTo(300);
            assertThat(withheld).isEmpty();
        }
    }

    @Test
    void aDedicatedNodeAlsoCountsTheMemoryOfProcesses() throws IOException {
        startAgent(CleanGpus.ALWAYS);
        start(task("a", 0));
        poll(OWNED);
        end("a");
        assertThat(withheld).containsOnlyKeys(0);
    }

    @Test
    void aGpuIsJudgedWhenTheLastTaskThatCanOpenItHasEnded() throws IOException {
        startAgent(CleanGpus.AUTO);
        start(task("share", 0));
        start(task("other-share", 0));
        DesiredTask.Builder peer = task("peer", 1);
        peer.addDevicePeersBuilder().setAllocationId("share").addOrdinals(0);
        start(peer);
        poll(LEFT);

        assertThat(end("share") + end("other-share")).isLessThanOrEqualTo(200);
        pass(60_000);
        assertThat(withheld).isEmpty();
        end("peer");
        assertThat(withheld).containsOnlyKeys(0);
    }

    @Test
    void aRestartedAgentKnowsWhatToCheckAndWhatIsWithheld() throws IOException {
        startAgent(CleanGpus.AUTO);
        start(task("a", 0));
        poll(LEFT);
        startAgent(CleanGpus.AUTO);
        pass(60_000);
        assertThat(withheld).as("its task runs").isEmpty();
        end("a");
        runner.forget("a");

        Files.writeString(directory.resolve("journal"), "\0é\n", java.nio.file.StandardOpenOption.APPEND);
        read = Map.of();
        startAgent(CleanGpus.AUTO);
        assertThat(withheld.get(0)).contains("uid-a");
        poll(LEFT);
        assertThat(withheld).containsOnlyKeys(0);
        poll(IDLE);
        assertThat(withheld).isEmpty();
    }

    @Test
    void aGpuThatTheToolFailsToReadIsWithheldUntilItIsFoundClean() throws IOException {
        startAgent(CleanGpus.AUTO);
        start(task("a", 0));
        actual.remove(0);
        assertThat(end("a")).isLessThanOrEqualTo(300);
        assertThat(withheld.get(0)).contains("has not shown whether its memory is free since job uid-a");
        pass(60_000);
        poll(LEFT);
        assertThat(withheld.get(0)).contains("102400 MiB", "uid-a");

        read = Map.of(1, IDLE);
        pass(300);
        assertThat(withheld.get(0)).contains("102400 MiB");
        poll(IDLE);
        assertThat(withheld).isEmpty();
    }

    @Test
    void aToolThatHangsKeepsTheGpuButNotTheAllocation() throws IOException {
        startAgent(CleanGpus.AUTO);
        start(task("a", 1));
        hangs = true;

        assertThat(end("a")).isLessThanOrEqualTo(GpuMemoryStage.GRACE_MILLIS + 300);
        assertThat(withheld).containsOnlyKeys(1);
    }

    @Test
    void aTaskThatWaitedWhenTheAgentRestartedFindsItsGpuInService() throws IOException {
        startAgent(CleanGpus.AUTO);
        runner.start(task("a", 0).build(), any -> false);
        hangs = true;
        startAgent(CleanGpus.AUTO);
        pass(1_000);
        start(task("a", 0));
        pass(60_000);

        assertThat(withheld).isEmpty();
    }

    @Test
    void aJournalThatCannotBeUsedStopsNeitherTheAgentNorTheCheck() throws IOException {
        Files.createDirectories(directory.resolve("journal/below"));
        startAgent(CleanGpus.AUTO);
        start(task("a", 0));
        actual.put(0, LEFT);
        end("a");

        assertThat(withheld).containsOnlyKeys(0);
    }
}
