package io.surestate.agent.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.cgroup.ControlGroup;
import io.surestate.agent.cgroup.ControlGroups;
import io.surestate.agent.cgroup.KernelGroups;
import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.Tasks;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.launch.Isolation;
import io.surestate.agent.proc.ProcessScans;
import io.surestate.agent.usage.PackageEnergy;
import io.surestate.agent.usage.UsageMeter;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.TaskUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the kernel holds real tasks to. */
@Tag("slow")
class IsolationTest {
    private static final long MEBI = 1 << 20;
    private static final NodeSpec NODE = NodeSpec.newBuilder()
            .addDevices(device(0, "GPU-a", "/dev/full"))
            .addDevices(device(1, "GPU-b", "/dev/zero"))
            .build();

    private final String nodeId = UUID.randomUUID().toString();
    private final ProcessScans scans = new ProcessScans(RealProcesses.TABLE, System::nanoTime);

    @TempDir
    Path root;

    private ControlGroups groups;
    private ProcessDriver driver;

    private static Device device(int ordinal, String id, String file) {
        return Device.newBuilder()
                .setOrdinal(ordinal)
                .setVendor("NVIDIA")
                .setHardwareId(id)
                .addFiles(file)
                .build();
    }

    @BeforeEach
    void open() {
        groups = KernelGroups.orSkip(nodeId);
        driver = driver("one");
    }

    private ProcessDriver driver(String incarnation) {
        return new ProcessDriver(
                RealProcesses.settings(
                        root, nodeId, incarnation, Accounts.own(), new Isolation(Optional.of(groups), () -> NODE, 40)),
                scans,
                new ProcessDriver.Workers(Runnable::run, Runnable::run, Runnable::run, Runnable::run));
    }

    @AfterEach
    void endsAllAndLeavesNoGroup() throws IOException {
        driver.tasks().forEach(task -> driver.stop(task.allocationId(), 0));
        await("all ended", () -> driver.tasks().stream().allMatch(KnownTask::ended));
        driver.tasks().forEach(task -> driver.forget(task.allocationId()));
        assertThat(groups.present()).isEmpty();
        driver.close();
        await(
                "launchers gone",
                () -> ProcessHandle.allProcesses()
                        .noneMatch(process ->
                                process.info().commandLine().orElse("").contains(root.toString())));
    }

    private void await(String what, java.util.function.BooleanSupplier condition) {
        RealProcesses.await(what, () -> {
            driver.poll(RealProcesses.nowMillis());
            return condition.getAsBoolean();
        });
    }

    private TaskReport ended(DesiredTask task) {
        driver.start(task);
        String id = task.getAllocation().getId();
        await(id + " ended", () -> known(id).filter(KnownTask::ended).isPresent());
        return known(id).orElseThrow().report();
    }

    private Optional<KnownTask> known(String id) {
        return driver.tasks().stream()
                .filter(task -> task.allocationId().equals(id))
                .findFirst();
    }

    private String output(String id) throws IOException {
        Path directory = root.resolve("tasks").resolve(id).resolve("out");
        if (!Files.exists(directory)) {
            return "";
        }
        try (Stream<Path> parts = Files.list(directory)) {
            return parts.filter(part -> part.getFileName().toString().startsWith("stdout."))
                    .map(IsolationTest::text)
                    .collect(Collectors.joining());
        }
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    private static DesiredTask holding(DesiredTask task, int core, long memoryBytes, int device) {
        DesiredTask.Builder builder = task.toBuilder();
        builder.getAllocationBuilder()
                .getClaimBuilder()
                .addCores(CoreShare.newBuilder().setCoreId(core).setMilli(1_000))
                .setMemoryBytes(memoryBytes)
                .addDevices(DeviceShare.newBuilder().setOrdinal(device).setMilli(1_000));
        return builder.build();
    }

    @Test
    void aTaskRunsOnItsCoresAndSeesItsDevicesOnly() throws IOException {
        String script = "grep Cpus_allowed_list /proc/self/status; echo $CUDA_VISIBLE_DEVICES;"
                + " head -c 3 /dev/zero | wc -c; head -c 3 /dev/full 2>/dev/null | wc -c";
        TaskReport report = ended(holding(Tasks.shell(1, script), 1, 64 * MEBI, 1));
        assertThat(report.getState()).isEqualTo(TaskState.TASK_STATE_SUCCEEDED);
        assertThat(output("a-1").lines()).containsExactly("Cpus_allowed_list:\t1", "GPU-b", "3", "0");
    }

    private UsageMeter meter() {
        return new UsageMeter(
                RealProcesses.TABLE,
                root.resolve("tasks"),
                task -> "none",
                List::of,
                new PackageEnergy(root),
                id -> Optional.of(groups.of(id)),
                id -> 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFractionOfACoreIsThrottledUnlessItMayBurst(boolean burst) {
        DesiredTask.Builder task =
                Tasks.command(1, List.of("perl", "-e", "1 until (times)[0] + (times)[1] >= 0.1")).toBuilder();
        task.getAllocationBuilder().getClaimBuilder().addCoresBuilder().setMilli(100);
        task.getGroupBuilder().getResourcesBuilder().setCpuBurst(burst);

        assertThat(ended(task.build()).getState()).isEqualTo(TaskState.TASK_STATE_SUCCEEDED);

        TaskUsage usage = meter().measured(driver.tasks()).get(0).report().getUsage();
        assertThat(usage.getCpuThrottledMillis() > 0).isEqualTo(!burst);
    }

    @Test
    void filesOnATmpfsCountAsUsedMemory() throws IOException {
        Path file = Path.of("/dev/shm", nodeId);
        try {
            driver.start(holding(
                    Tasks.shell(1, "head -c 48m /dev/zero >" + file + "; touch " + root + "/written; sleep 1000"),
                    0,
                    256 * MEBI,
                    1));
            await(
                    "the file",
                    () -> Files.exists(root.resolve("written"))
                            && driver.tasks().get(0).report().getPid() > 0);
            UsageMeter meter = meter();
            meter.measured(driver.tasks());
            meter.sample(0);
            assertThat(meter.live(0).get(0).getMemoryBytes()).isBetween(46 * MEBI, 64 * MEBI);
        } finally {
            Files.deleteIfExists(file);
        }
    }

    @Test
    void whoNeedsMoreMemoryThanItHoldsIsKilledAndToldWhy() {
        TaskReport report = ended(holding(Tasks.shell(1, "exec tail /dev/zero"), 0, 32 * MEBI, 1));
        assertThat(report.getState()).isEqualTo(TaskState.TASK_STATE_FAILED);
        assertThat(report.getReason()).startsWith("killed by signal 9 (SIGKILL): out of memory (limit: 32Mi, peak: 3");
        assertThat(report.getEndCode()).isEqualTo(EndCode.END_CODE_OUT_OF_MEMORY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"exit 0", "exit 3", "trap '' TERM; sleep 1000"})
    void oomKillOfAChildFailsTheWholeTask(String rest) {
        TaskReport report = ended(holding(Tasks.shell(1, "tail /dev/zero; " + rest), 0, 32 * MEBI, 1));
        assertThat(report.getState()).isEqualTo(TaskState.TASK_STATE_FAILED);
        assertThat(report.getEndCode()).isEqualTo(EndCode.END_CODE_OUT_OF_MEMORY);
        assertThat(report.getSignal()).isEqualTo(9);
        assertThat(processes("a-1")).isZero();
    }

    @Test
    void oomKillIsReportedByARestartedAgent() {
        driver.start(holding(Tasks.shell(1, "tail /dev/zero; sleep 1000"), 0, 32 * MEBI, 1));
        RealProcesses.await("the kill", () -> groups.of("a-1").shortage() == ControlGroup.Shortage.KILLED);
        driver.close();
        driver = driver("two");
        await("ended", () -> known("a-1").filter(KnownTask::ended).isPresent());
        assertThat(known("a-1").orElseThrow().report().getEndCode()).isEqualTo(EndCode.END_CODE_OUT_OF_MEMORY);
    }

    @Test
    void oomIsNotTheReasonOfAnotherKill() {
        assertThat(ended(holding(Tasks.shell(1, "kill -9 $$"), 0, 32 * MEBI, 1)).getReason())
                .isEqualTo("killed by signal 9 (SIGKILL)");
    }

    @Test
    void reclaimedPageCacheIsNotTheReasonOfAKill() {
        String script = "dd if=/dev/zero of=data bs=1M count=96 oflag=dsync 2>/dev/null; kill -9 $$";
        assertThat(ended(holding(Tasks.shell(1, script), 0, 32 * MEBI, 1)).getReason())
                .isEqualTo("killed by signal 9 (SIGKILL)");
    }

    @Test
    void aForkBombMeetsItsBoundAndIsKilledWhole() {
        driver.start(Tasks.command(1, List.of("perl", "-e", "$SIG{TERM} = 'IGNORE'; fork while 1")));
        await("many processes", () -> processes("a-1") == 40);
        driver.stop("a-1", 200);
        await("ended", () -> known("a-1").filter(KnownTask::ended).isPresent());
        assertThat(processes("a-1")).isZero();
    }

    @Test
    void whoLeavesSessionAndTokenIsStillOfTheTask() {
        driver.start(Tasks.shell(1, "env -i setsid sleep 1000 & sleep 0.2; exit 0"));
        await("the sleeper", () -> processes("a-1") > 0);
        await("ended", () -> known("a-1").filter(KnownTask::ended).isPresent());
        assertThat(processes("a-1")).isZero();
    }

    @Test
    void aLaterAgentKnowsTheGroupAgain() {
        driver.start(Tasks.shell(1, "env -i setsid sleep 1000 & wait"));
        await("running", () -> processes("a-1") >= 2);
        driver.close();
        driver = driver("two");
        assertThat(known("a-1")).isPresent();
        driver.stop("a-1", 100);
        await("ended", () -> known("a-1").filter(KnownTask::ended).isPresent());
        assertThat(processes("a-1")).isZero();
    }

    @Test
    void groupsOfNobodyAreRemovedAtTheStart() throws IOException {
        groups.of("gone").create(new Isolation(Optional.of(groups), () -> NODE, 0).bounds(Tasks.shell(9, "true")));
        driver.close();
        driver = driver("two");
        assertThat(groups.present()).doesNotContain("gone");
    }

    private int processes(String id) {
        try {
            return groups.of(id).processes().size();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
