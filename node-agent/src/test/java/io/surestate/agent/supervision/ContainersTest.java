package io.surestate.agent.supervision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.agent.cgroup.ControlGroups;
import io.surestate.agent.cgroup.KernelGroups;
import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.Tasks;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.Tools;
import io.surestate.agent.launch.Containers;
import io.surestate.agent.launch.DriverSettings;
import io.surestate.agent.launch.Isolation;
import io.surestate.agent.launch.StepImages;
import io.surestate.agent.launch.TaskExec;
import io.surestate.agent.oci.AllowedDirectories;
import io.surestate.agent.oci.CdiSpecs;
import io.surestate.agent.oci.ContainerDrivers;
import io.surestate.agent.oci.ContainerOptions;
import io.surestate.agent.oci.Layouts;
import io.surestate.agent.proc.ProcessScans;
import io.surestate.api.v1.CheckpointSignal;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.ExecStart;
import io.surestate.api.v1.Mount;
import io.surestate.api.v1.NetworkMode;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tasks in containers of a real OCI runtime, on this machine's own files as the image. */
@Tag("slow")
class ContainersTest {
    private static final String RUNTIME = System.getProperty("surestate.runtime", "runc");
    private static final long MEBI = 1 << 20;
    private static final NodeSpec NODE = NodeSpec.newBuilder()
            .addDevices(device(0, "/dev/vga_arbiter"))
            .addDevices(device(1, "/dev/kmsg"))
            .build();

    private final String nodeId = UUID.randomUUID().toString();
    private final ProcessScans scans = new ProcessScans(RealProcesses.TABLE, System::nanoTime);

    @TempDir
    Path root;

    private ControlGroups groups;
    private Containers containers;
    private ProcessDriver driver;

    private static Device device(int ordinal, String file) {
        return Device.newBuilder()
                .setOrdinal(ordinal)
                .setVendor("NVIDIA")
                .setMemoryBytes(1_000 * MEBI)
                .setHardwareId("GPU-" + ordinal)
                .addFiles(file)
                .build();
    }

    @BeforeEach
    void open() throws IOException {
        assumeTrue(Tools.find().privileged(), "only root can run containers");
        Optional<Path> runtime = Containers.find(List.of(RUNTIME));
        assumeTrue(runtime.isPresent(), "no such OCI runtime here: " + RUNTIME);
        assumeTrue(ContainerOptions.findInit().isPresent(), "no init program here, such as catatonit");
        groups = KernelGroups.orSkip(nodeId);
        Files.createDirectories(root.resolve("data"));
        containers = TestContainers.in(
                root,
                runtime.get(),
                new AllowedDirectories(List.of(Path.of("/"))),
                new AllowedDirectories(List.of(root.resolve("data"))));
        driver = driver("one");
    }

    private ProcessDriver driver(String incarnation) {
        return new ProcessDriver(
                settings(incarnation),
                scans,
                new ProcessDriver.Workers(Runnable::run, Runnable::run, Runnable::run, Runnable::run));
    }

    private DriverSettings settings(String incarnation) {
        return RealProcesses.settings(
                root,
                nodeId,
                incarnation,
                new Accounts("", List.of("nobody")),
                new Isolation(Optional.of(groups), () -> NODE, 60),
                Optional.of(containers),
                Optional.of(FakeMps.in(root)));
    }

    @Test
    void aCommandJoinsATaskWithinItsContainerAndCannotJoinOneThatHasEnded() throws IOException, InterruptedException {
        DesiredTask.Builder task = image("touch /only-here; while :; do sleep 1; done", group -> {}).toBuilder();
        task.getAllocationBuilder().getClaimBuilder().clearMemoryBytes();
        driver.start(task.build());
        await("its first step", () -> Files.exists(root.resolve("tasks/a-1/upper/only-here")));
        TaskExec entry = new TaskExec(
                new StepImages(settings("two"), new ContainerDrivers(new CdiSpecs(List.of()), Path.of("/")), 0),
                scans.table());
        ExecStart start = ExecStart.newBuilder()
                .addAllCommand(List.of("sh", "-c", "echo /only-*; echo $SURESTATE_INDEX; exit 5"))
                .build();
        Process joined = entry.enter("a-1", start);
        assertThat(new String(joined.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo("/only-here\n1\n");
        assertThat(joined.waitFor()).isEqualTo(5);
        assertThat(entry.exitCode("a-1", start, 5)).isEqualTo(5);
        ExecStart absent = ExecStart.newBuilder().addCommand("absent").build();
        Process yields = entry.enter(
                "a-1",
                ExecStart.newBuilder()
                        .addAllCommand(List.of("cat", "/proc/1/oom_score_adj", "/proc/self/oom_score_adj"))
                        .build());
        assertThat(new String(yields.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo("1000\n1000\n");
        int refused = entry.enter("a-1", absent).waitFor();
        assertThat(entry.exitCode("a-1", absent, refused)).isEqualTo(127);
        driver.stop("a-1", 0);
        await("its end", () -> known().filter(KnownTask::ended).isPresent());
        assertThatThrownBy(() -> entry.enter("a-1", start)).hasMessageContaining("does not run");
        assertThatThrownBy(() -> entry.enter("../a-1", start)).hasMessageContaining("is not on this node");
    }

    @Test
    void aPortOfAContainerCanBeForwarded() throws IOException, InterruptedException {
        String server =
                "exec perl -MIO::Socket::INET -e '$| = 1; $s = IO::Socket::INET->new(LocalAddr => q(127.0.0.1), Listen => 1);"
                        + " print $s->sockport, qq(\\n); print {$s->accept} q(hello); sleep'";
        driver.start(image(server, group -> {}));
        await("its port", () -> output("stdout").endsWith("\n"));
        ExecStart start = ExecStart.newBuilder()
                .setPort(Integer.parseInt(output("stdout").strip()))
                .build();
        Process forwarder = new TaskExec(
                        new StepImages(settings("two"), new ContainerDrivers(new CdiSpecs(List.of()), Path.of("/")), 0),
                        scans.table())
                .enter("a-1", start);
        assertThat(forwarder.getErrorStream()).isEmpty();
        assertThat(forwarder.getInputStream()).hasContent("hello");
        assertThat(forwarder.waitFor()).isZero();
    }

    @AfterEach
    void endsAllAndLeavesNothing() throws IOException {
        if (driver == null) {
            return;
        }
        driver.tasks().forEach(task -> driver.stop(task.allocationId(), 0));
        await("all ended", () -> driver.tasks().stream().allMatch(KnownTask::ended));
        driver.tasks().forEach(task -> driver.forget(task.allocationId()));
        assertThat(groups.present()).isEmpty();
        assertThat(root.resolve("containers").resolve("a-1")).doesNotExist();
        assertThat(root.resolve("tasks/a-1/upper")).doesNotExist();
        driver.close();
    }

    private void await(String what, BooleanSupplier condition) {
        RealProcesses.await(what, () -> {
            driver.poll(RealProcesses.nowMillis());
            return condition.getAsBoolean();
        });
    }

    private Optional<KnownTask> known() {
        return driver.tasks().stream().findFirst();
    }

    private TaskReport ended(DesiredTask task) {
        driver.start(task);
        return end();
    }

    private TaskReport end() {
        await("ended", () -> known().filter(KnownTask::ended).isPresent());
        return known().orElseThrow().report();
    }

    private static DesiredTask image(String script, Consumer<TaskGroup.Builder> change) {
        DesiredTask.Builder task = Tasks.shell(1, script).toBuilder();
        change.accept(task.getGroupBuilder().setImage("/"));
        task.getAllocationBuilder()
                .getClaimBuilder()
                .addCores(CoreShare.newBuilder().setCoreId(1).setMilli(1_000))
                .setMemoryBytes(64 * MEBI)
                .addDevices(DeviceShare.newBuilder().setOrdinal(1).setMilli(1_000));
        return task.build();
    }

    private String output(String name) {
        Path directory = root.resolve("tasks/a-1/out");
        if (!Files.exists(directory)) {
            return "";
        }
        try (Stream<Path> parts = Files.list(directory)) {
            return parts.filter(part -> part.getFileName().toString().startsWith(name + "."))
                    .map(part -> {
                        try {
                            return Files.readString(part);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    })
                    .collect(Collectors.joining());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aTaskSeesItselfItsCoresItsDevicesAndItsOwnFiles() throws IOException {
        String script =
                "echo $PPID; grep Cpus_allowed_list /proc/self/status; pwd; echo $CUDA_VISIBLE_DEVICES; ls /dev/kmsg;"
                        + " ls /dev/vga_arbiter 2>/dev/null; echo changed >/etc/surestate-test; cat /etc/surestate-test; cat data; >kept";
        Files.writeString(root.resolve("data/file"), "mounted\n");
        TaskReport report = ended(image(
                "ln -s /mnt/file data; " + script,
                group -> group.addMounts(Mount.newBuilder()
                        .setSource(root.resolve("data").toString())
                        .setTarget("/mnt")
                        .setReadOnly(true))));
        assertThat(report.getReason()).as(output("stderr")).isEmpty();
        assertThat(output("stdout").lines())
                .containsExactly(
                        "1",
                        "Cpus_allowed_list:\t1",
                        root.resolve("tasks/a-1/work").toString(),
                        "GPU-1",
                        "/dev/kmsg",
                        "changed",
                        "mounted");
        assertThat(root.resolve("tasks/a-1/work/kept")).exists();
        assertThat(Path.of("/etc/surestate-test")).doesNotExist();
    }

    @Test
    void anImageSaysWhatTheNodeWouldButNotWhatOnlySurestateMay() throws IOException {
        Path layout = Files.createDirectories(root.resolve("layout"));
        new Layouts(layout)
                .with(new Layouts.Layer().file("a", "1"))
                .tagged(
                        "v1",
                        "PATH=/of/the/image",
                        "MODE=image",
                        "SURESTATE_TOKEN=forged",
                        "SURESTATE_EPOCH=0",
                        "CUDA_VISIBLE_DEVICES=all");
        DesiredTask task = Tasks.withEnv(image("true", group -> group.setImage(layout + ":v1")), "MODE", "user");
        ended(task);
        assertThat(Files.readString(root.resolve("tasks/a-1/bundle/config.json")))
                .contains("\"PATH=/of/the/image\"", "\"MODE=user\"", "\"SURESTATE_TOKEN=a-1/101/" + nodeId + "\"")
                .contains("\"SURESTATE_EPOCH=101\"", "\"CUDA_VISIBLE_DEVICES=GPU-1\"")
                .doesNotContain("forged", "MODE=image", "=all\"");
    }

    @Test
    void exitCodesAndSignalsAreThoseOfTheProgram() {
        assertThat(ended(image("exit 7", group -> {})).getReason()).isEqualTo("exit code 7");
    }

    @Test
    void whoNeedsMoreMemoryThanItHoldsIsKilledAndToldWhy() {
        TaskReport report = ended(image("exec tail /dev/zero", group -> {}));
        assertThat(report.getState()).isEqualTo(TaskState.TASK_STATE_FAILED);
        assertThat(report.getReason()).startsWith("killed by signal 9").contains("limit: 64Mi");
    }

    @ParameterizedTest
    @ValueSource(strings = {"exit 0", "sleep 1000"})
    void oomKillOfAChildFailsTheWholeTask(String rest) {
        TaskReport report = ended(image("tail /dev/zero; " + rest, group -> {}));
        assertThat(report.getState()).isEqualTo(TaskState.TASK_STATE_FAILED);
        assertThat(report.getReason()).contains("out of memory");
    }

    @Test
    void aStoppedTaskGetsItsSignalAndItsGrace() {
        driver.start(image("trap 'echo bye; exit 0' TERM; echo ready; while :; do sleep 0.05; done", group -> {}));
        await("ready", () -> output("stdout").contains("ready"));
        driver.stop("a-1", 20_000);
        assertThat(end().getState()).isEqualTo(TaskState.TASK_STATE_CANCELLED);
        assertThat(output("stdout")).contains("bye");
    }

    @Test
    void whatDoesNotEndIsKilledWhole() {
        driver.start(image("trap '' TERM; setsid sleep 1000 & echo ready; while :; do sleep 0.05; done", group -> {}));
        await("ready", () -> output("stdout").contains("ready"));
        driver.stop("a-1", 100);
        assertThat(end().getState()).isEqualTo(TaskState.TASK_STATE_CANCELLED);
    }

    @Test
    void withItsRuntimeKilledTheTaskIsStillHeldUntilItsTreeIsGone() {
        driver.start(image("echo ready; while :; do sleep 0.05; done", group -> {}));
        await("ready", () -> output("stdout").contains("ready"));
        ProcessHandle.of(known().orElseThrow().report().getPid()).orElseThrow().destroyForcibly();
        TaskReport report = end();
        assertThat(report.getState()).isEqualTo(TaskState.TASK_STATE_FAILED);
    }

    @Test
    void aLaterAgentKnowsTheTaskAgain() {
        driver.start(image("echo ready; while :; do sleep 0.05; done", group -> {}));
        await("ready", () -> output("stdout").contains("ready"));
        driver.close();
        driver = driver("two");
        assertThat(known().orElseThrow().ended()).isFalse();
        driver.stop("a-1", 100);
        assertThat(end().getState()).isEqualTo(TaskState.TASK_STATE_CANCELLED);
    }

    @Test
    void aTaskWithoutNetworkSeesALoopbackOnly() {
        TaskReport report = ended(image("ls /sys/class/net", group -> group.setNetwork(NetworkMode.NETWORK_MODE_NONE)));
        assertThat(report.getReason()).isEmpty();
        assertThat(output("stdout").lines()).containsExactly("lo");
    }

    @Test
    void aTaskRunsAsTheAccountThatItNames() {
        TaskReport report = ended(image("id -u; id -g; : >mine && echo wrote", group -> group.setUser("nobody")));
        assertThat(report.getReason()).as(output("stderr")).isEmpty();
        assertThat(output("stdout").lines()).containsExactly("65534", "65534", "wrote");
    }

    @Test
    void mountsFromElsewhereAreRefused() {
        TaskReport report =
                ended(image("true", group -> group.addMounts(Mount.newBuilder().setSource("/etc"))));
        assertThat(report.getState()).isEqualTo(TaskState.TASK_STATE_FAILED);
        assertThat(report.getReason()).contains("mounts.source: \"/etc\" (expected: below one of drivers.mounts");
    }

    private TaskReport endedCommand(String program) {
        DesiredTask.Builder task = image("", group -> {}).toBuilder();
        task.getGroupBuilder().clearCommand().addCommand(program);
        return ended(task.build());
    }

    @Test
    void aCommandThatTheImageDoesNotHaveEndsAsWithoutAnImage() {
        TaskReport report = endedCommand("no-such-program");
        assertThat(report.getState()).isEqualTo(TaskState.TASK_STATE_FAILED);
        assertThat(report.getExitCode()).isEqualTo(127);
        assertThat(report.getReason()).contains("command not found: no-such-program");
        assertThat(output("stderr")).contains("no-such-program: not in the image");
    }

    @Test
    void aCommandThatCannotBeRunEndsAsWithoutAnImage() {
        TaskReport report = endedCommand("/etc/passwd");
        assertThat(report.getExitCode()).isEqualTo(126);
        assertThat(report.getReason()).contains("cannot be run");
    }

    @Test
    void aFirstProcessWithoutAHandlerEndsAtItsSignalOnceTheOthersHaveHadTheirGrace() {
        String saves = "sh -c 'trap \"sleep 0.3; echo saved; exit\" TERM; echo ready; while :; do sleep 0.05; done' &";
        driver.start(image(saves + " while :; do sleep 0.05; done", group -> {}));
        await("ready", () -> output("stdout").contains("ready"));
        driver.stop("a-1", 3_600_000);
        assertThat(end().getState()).isEqualTo(TaskState.TASK_STATE_CANCELLED);
        assertThat(output("stdout")).contains("saved");
    }

    private void retiresWithAnHourForItsCheckpoint(String script) {
        DesiredTask.Builder task = Tasks.withCheckpoints(image(script, group -> {}), 0).toBuilder();
        task.getCheckpointBuilder()
                .setIntervalMillis(3_600_000)
                .setSignal(CheckpointSignal.CHECKPOINT_SIGNAL_SIGUSR1)
                .setGraceMillis(3_600_000);
        driver.start(task.build());
        await("ready", () -> output("stdout").contains("ready"));
        driver.retire("a-1", 20_000);
        assertThat(end().getState()).isEqualTo(TaskState.TASK_STATE_CANCELLED);
    }

    @Test
    void aProgramInAContainerIsAskedForItsCheckpoint() {
        retiresWithAnHourForItsCheckpoint(
                "trap ': >$SURESTATE_CHECKPOINT_DIR/1' USR1; echo ready; while :; do sleep 0.05; done");
        assertThat(known().orElseThrow().report().getCheckpointStep()).isEqualTo(1);
    }

    @Test
    void aProgramInAContainerThatDoesNotCatchTheSignalIsNotWaitedFor() {
        retiresWithAnHourForItsCheckpoint("echo ready; while :; do sleep 0.05; done");
    }

    @Test
    void aContainerWithAGpuShareReachesMps() {
        DesiredTask.Builder task =
                image("echo $CUDA_MPS_PINNED_DEVICE_MEM_LIMIT >$CUDA_MPS_PIPE_DIRECTORY/control", group -> {})
                        .toBuilder();
        task.getAllocationBuilder().getClaimBuilder().getDevicesBuilder(0).setMilli(500);
        assertThat(ended(task.build()).getReason()).as(output("stderr")).isEmpty();
        assertThat(root.resolve("mps/control")).hasContent("0=500M");
    }

    @Test
    void anEmptyDirIsWritableForTheAccount() {
        driver.start(image(
                "touch /scratch/file && [ $PWD = / ]",
                group -> group.setUser("nobody").setImageWorkingDir(true).addEmptyDirs("/scratch")));
        await("its end", () -> known().filter(KnownTask::ended).isPresent());
        assertThat(known().orElseThrow().report().getState()).isEqualTo(TaskState.TASK_STATE_SUCCEEDED);
    }
}
