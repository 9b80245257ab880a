package io.surestate.agent.supervision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.surestate.agent.cgroup.KernelGroups;
import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.Tasks;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.Tools;
import io.surestate.agent.launch.Containers;
import io.surestate.agent.launch.Isolation;
import io.surestate.agent.oci.AllowedDirectories;
import io.surestate.agent.oci.ContainerOptions;
import io.surestate.agent.proc.ProcessScans;
import io.surestate.agent.stage.TaskRunner;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.InitContainer;
import io.surestate.api.v1.Mount;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.SecretRef;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a container has beyond its image, with a real OCI runtime and this machine's own files as the image. */
@Tag("slow")
class ContainerRuntimeTest {
    private static final NodeSpec NODE = NodeSpec.newBuilder()
            .addDevices(Device.newBuilder().setOrdinal(0).setHardwareId("GPU-0").addFiles("/dev/vga_arbiter"))
            .addDevices(Device.newBuilder().setOrdinal(1).setHardwareId("GPU-1").addFiles("/dev/kmsg"))
            .addDevices(Device.newBuilder().setOrdinal(2).setVendor("NVIDIA").setHardwareId("MIG-2"))
            .addDevices(Device.newBuilder().setOrdinal(3).setVendor("Huawei").setHardwareId("NPU-3"))
            .build();

    @TempDir
    Path root;

    private ProcessDriver driver;
    private TaskRunner runner;

    @BeforeEach
    void open() throws IOException {
        assumeTrue(Tools.find().privileged(), "only root can run containers");
        Optional<Path> runtime = Containers.find(List.of("runc"));
        assumeTrue(runtime.isPresent() && ContainerOptions.findInit().isPresent(), "needs runc and catatonit");
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        AllowedDirectories all = new AllowedDirectories(List.of(Path.of("/")));
        String nodeId = UUID.randomUUID().toString();
        StagedDriver staged = StagedDriver.start(
                RealProcesses.settings(
                        root,
                        nodeId,
                        "one",
                        new Accounts("", List.of("nobody")),
                        new Isolation(Optional.of(KernelGroups.orSkip(nodeId)), () -> NODE, 60),
                        Optional.of(TestContainers.in(root, runtime.get(), all, all)),
                        Optional.empty()),
                new ProcessScans(RealProcesses.TABLE, System::nanoTime),
                new ProcessDriver.Workers(Runnable::run, Runnable::run, Runnable::run, Runnable::run));
        driver = staged.driver();
        runner = staged.runner();
    }

    @AfterEach
    void close() {
        if (driver != null) {
            driver.stop("a-1", 0);
            await(() -> driver.tasks().stream().allMatch(KnownTask::ended));
            driver.forget("a-1");
            driver.close();
            assertThat(root.resolve("containers/a-1")).doesNotExist();
        }
    }

    private void await(BooleanSupplier condition) {
        RealProcesses.await("the task", () -> {
            runner.poll(RealProcesses.nowMillis());
            return condition.getAsBoolean();
        });
    }

    private void start(String script, Consumer<DesiredTask.Builder> change) {
        DesiredTask.Builder task = Tasks.shell(1, script).toBuilder();
        task.getGroupBuilder().setImage("/");
        change.accept(task);
        runner.start(task.build(), any -> true);
    }

    private TaskReport run(String script, Consumer<DesiredTask.Builder> change) {
        start(script, change);
        await(() -> driver.tasks().get(0).ended());
        return driver.tasks().get(0).report();
    }

    private String output(String stream) {
        Path part = root.resolve("tasks/a-1/out/" + stream + ".000000000");
        return Files.exists(part) ? Assertions.contentOf(part.toFile()) : "";
    }

    private static InitContainer.Builder init(String name, String script) {
        return InitContainer.newBuilder().setName(name).addAllCommand(List.of("sh", "-c", script));
    }

    @Test
    void anAccountThatTheImageLacksGetsAName() throws IOException {
        Path image = Files.createDirectories(root.resolve("image/etc")).getParent();
        Files.writeString(image.resolve("etc/passwd"), "root:x:0:0::/root:/bin/sh\nnobody:x:99:99::/:/bin/sh");
        Files.createSymbolicLink(image.resolve("etc/group"), Path.of("/etc/shadow"));
        for (String name : List.of("bin", "lib", "lib64")) {
            Files.createSymbolicLink(image.resolve(name), Path.of("usr", name));
        }
        run(
                "id -un; id -gn; id -un 0; wc -l </etc/group",
                task -> task.getGroupBuilder()
                        .setImage(image.toString())
                        .setUser("nobody")
                        .addMounts(Mount.newBuilder().setSource("/usr").setReadOnly(true)));
        assertThat(output("stdout").lines()).as(output("stderr")).containsExactly("nobody", "nogroup", "root", "1");
    }

    @Test
    void seccompForbidsNamespacesAndAllowsThreads() {
        run(
                "grep Seccomp: /proc/self/status; unshare --user true || echo refused; seq 9 | sort --parallel=2 | wc -l",
                task -> {});
        assertThat(output("stdout").lines()).containsExactly("Seccomp:\t2", "refused", "9");
    }

    @Test
    void initReapsOrphans() {
        TaskReport report = run(
                "pid=$(sh -c 'sleep 0.1 >/dev/null & echo $!'); exec perl -e 'select undef, undef, undef, 0.01 while -e $ARGV[0]' /proc/$pid",
                task -> {});
        assertThat(report.getState()).isEqualTo(TaskState.TASK_STATE_SUCCEEDED);
    }

    @Test
    void outputFilesAreWrittenOnTheNodeAsTheAccount() throws IOException {
        Path open = Files.createDirectory(root.resolve("open"));
        Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rwxrwxrwx"));
        run(
                "echo out; echo err >&2",
                task -> task.getGroupBuilder()
                        .setUser("nobody")
                        .setSubmitDir(open.toString())
                        .setOutput("logs/out")
                        .setError(open + "/err"));
        assertThat(open.resolve("logs/out")).as(output("stderr")).hasContent("out");
        assertThat(open.resolve("err")).hasContent("err");
        assertThat(Files.getOwner(open.resolve("err")).getName()).isEqualTo("nobody");
    }

    @Test
    void anOutputFileThatTheAccountCannotWriteFailsTheTask() {
        TaskReport report =
                run("true", task -> task.getGroupBuilder().setUser("nobody").setOutput(root + "/roots"));
        assertThat(report.getReason()).contains("output file", "Permission denied");
        assertThat(root.resolve("roots")).doesNotExist();
    }

    @Test
    void cdiAddsTheLibrariesOfItsOwnDevicesOnly() throws IOException {
        Path library = Files.writeString(root.resolve("libdriver.so"), "driver\n");
        Files.writeString(Files.createDirectory(root.resolve("cdi")).resolve("broken.json"), "{");
        Files.writeString(root.resolve("cdi/vendor.yaml"), """
                cdiVersion: 0.6.0
                kind: vendor.example/gpu
                devices:
                  - {name: "0", containerEdits: {env: [ZERO=1], deviceNodes: [{path: /dev/vga_arbiter}]}}
                  - {name: "1", containerEdits: {env: [ONE=1], deviceNodes: [{path: /dev/kmsg}]}}
                  - {name: all, containerEdits: {env: [ALL=1], deviceNodes: [{path: /dev/kmsg}, {path: /dev/vga_arbiter}]}}
                containerEdits:
                  deviceNodes: [{path: /dev/control, hostPath: /dev/zero}]
                  mounts: [{hostPath: %s, containerPath: /opt/libdriver.so, options: [ro]}]
                  hooks: [{hookName: createContainer, path: /bin/sh, args: [sh, -c, ": >%s/hooked"]}]
                """.formatted(library, root));
        run(
                "cat /opt/libdriver.so; echo $ZERO,$ONE,$ALL; head -c 3 /dev/control | wc -c; ls /dev/vga*",
                task -> task.getAllocationBuilder()
                        .getClaimBuilder()
                        .addDevices(DeviceShare.newBuilder().setOrdinal(1).setMilli(1_000)));
        assertThat(output("stdout").lines()).as(output("stderr")).containsExactly("driver", ",1,", "3");
        assertThat(root.resolve("hooked")).exists();
    }

    private static Consumer<DesiredTask.Builder> holding(int ordinal) {
        return task -> task.getAllocationBuilder()
                .getClaimBuilder()
                .addDevices(DeviceShare.newBuilder().setOrdinal(ordinal).setMilli(1_000));
    }

    /** Creates a file of the node that the drivers are taken from. */
    private Path onHost(String path) throws IOException {
        Path file = root.resolve("host" + path);
        Files.createDirectories(file.getParent());
        return file;
    }

    @Test
    void aGpuThatNoSpecListsGetsTheDriverAndGpuDirect() throws IOException {
        Path library = Files.writeString(root.resolve("libcuda.so.1"), "driver\n");
        Files.createSymbolicLink(onHost("/dev/gdrdrv"), Path.of("/dev/zero"));
        Files.writeString(
                Files.createDirectory(root.resolve("cdi")).resolve("management.yaml"), """
                kind: management.nvidia.com/gpu
                devices: [{name: all, containerEdits: {deviceNodes: [{path: /dev/mig-config, hostPath: /dev/zero}]}}]
                containerEdits: {mounts: [{hostPath: %s, containerPath: /opt/libcuda.so.1, options: [ro]}]}
                """.formatted(library));
        Files.writeString(root.resolve("cdi/gds.yaml"), """
                kind: nvidia.com/gds
                devices: [{name: all, containerEdits: {deviceNodes: [{path: /dev/nvidia-fs0, hostPath: /dev/zero}]}}]
                """);
        run("cat /opt/libcuda.so.1; head -qc 2 /dev/gdrdrv /dev/nvidia-fs0 | wc -c; ls /dev/mig-*", holding(2));
        assertThat(output("stdout").lines()).as(output("stderr")).containsExactly("driver", "4");
    }

    @Test
    void anNpuGetsItsDriverFromWhereItIsInstalled() throws IOException {
        Files.writeString(onHost("/etc/ascend_install.info"), "UserName=a\r\nDriver_Install_Path_Param=/opt/npu/\r\n");
        Files.writeString(onHost("/opt/npu/driver/lib64/driver/libascend_hal.so"), "driver\n");
        Files.writeString(onHost("/usr/local/dcmi/libdcmi.so"), "dcmi\n");
        Files.createSymbolicLink(onHost("/dev/uburma/udma2"), Path.of("/dev/null"));
        run(
                "cat /opt/npu/driver/lib64/*/* /usr/local/dcmi/*; cat /dev/uburma/udma2 && echo $LD_LIBRARY_PATH; touch /opt/npu/driver/x || echo ro",
                holding(3)
                        .andThen(task -> task.getGroupBuilder()
                                .addEnvBuilder()
                                .setName("LD_LIBRARY_PATH")
                                .setValue("/own")));
        assertThat(output("stdout").lines())
                .as(output("stderr"))
                .containsExactly(
                        "driver", "dcmi", "/own:/opt/npu/driver/lib64/common:/opt/npu/driver/lib64/driver", "ro");
    }

    @Test
    void aContainerSeesItsOwnLimits() {
        run(
                "cd /sys/fs/cgroup; cat memory.max memory/memory.limit_in_bytes pids.max pids/pids.max;"
                        + " cut -d' ' -f1 cpu.max cpu/cpu.cfs_quota_us; cd pids; echo 99 >pids.max || echo ro",
                task -> task.getAllocationBuilder()
                        .getClaimBuilder()
                        .setMemoryBytes(64 << 20)
                        .addCoresBuilder()
                        .setMilli(500));
        assertThat(output("stdout").lines()).as(output("stderr")).containsExactly("67108864", "60", "50000", "ro");
    }

    @Test
    void initContainersRunInOrderAndShareEmptyDirs() {
        Mount shared = Mount.newBuilder().setSource("/shared").setTarget("/mnt").build();
        TaskReport report = run(
                "cat /shared/log; echo main$WHO; ls /private",
                task -> task.getGroupBuilder()
                        .addEmptyDirs("/shared")
                        .addInitContainers(init("first", "echo $WHO >>/mnt/log; : >/private")
                                .addEnv(EnvVar.newBuilder().setName("WHO").setValue("it's first"))
                                .addMounts(shared))
                        .addInitContainers(
                                init("second", "echo second >>/mnt/log").addMounts(shared)));
        assertThat(output("stdout").lines()).as(output("stderr")).containsExactly("it's first", "second", "main");
        assertThat(report.getExitCode()).isEqualTo(2);
    }

    @Test
    void secretsReachOnlyTheirContainerAndNoDisk() throws IOException {
        SecretRef.Builder secret = SecretRef.newBuilder().setName("s");
        run("echo $TOKEN$INIT | rev; rev $SURESTATE_SECRETS_DIR/f; echo; rev /etc/token", task -> {
            task.addSecretsBuilder()
                    .setName("s")
                    .addValuesBuilder()
                    .setKey("value")
                    .setValue(ByteString.copyFromUtf8("hunter2"));
            task.getGroupBuilder()
                    .setUser("nobody")
                    .addSecrets(secret.clone().setEnv("TOKEN"))
                    .addSecrets(secret.clone().setPath("f"))
                    .addSecrets(secret.clone().setPath("/etc/token"))
                    .addInitContainers(init("i", "echo $TOKEN$INIT | rev")
                            .addSecrets(secret.clone().setEnv("INIT")));
        });
        assertThat(output("stdout").split("\\s+"))
                .as(output("stderr"))
                .containsExactly("2retnuh", "2retnuh", "2retnuh", "2retnuh");
        try (Stream<Path> files = Files.walk(root)) {
            assertThat(files.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)))
                    .noneMatch(file -> Assertions.contentOf(file.toFile()).contains("hunter2"));
        }
    }

    @Test
    void aFailedInitContainerFailsTheTask() {
        TaskReport report = run("echo main", task -> task.getGroupBuilder().addInitContainers(init("fetch", "exit 3")));
        assertThat(report.getReason()).isEqualTo("init container fetch: exit code 3");
        assertThat(report.getEndCode()).isEqualTo(EndCode.END_CODE_INIT_CONTAINER_FAILED);
        assertThat(output("stdout")).isEmpty();
    }

    @Test
    void namesTheProgramThatAnInitContainerLacks() {
        TaskReport report = run(
                "echo main",
                task -> task.getGroupBuilder()
                        .addInitContainers(init("fetch", "").clearCommand().addCommand("no-such-program")));
        assertThat(report.getReason()).startsWith("init container fetch: ").contains("no-such-program");
    }

    @Test
    void saysWhyTheRuntimeRefusedAContainer() {
        TaskReport report = run("echo main", task -> task.getGroupBuilder().addEmptyDirs("/proc"));
        assertThat(report.getReason()).contains("the container did not start: ", "/proc");
    }

    @Test
    void theCommandDoesNotStartAfterAStopDuringAnInitContainer() {
        start(
                "echo main",
                task -> task.getGroupBuilder()
                        .addInitContainers(
                                init("wait", "trap 'exit 0' TERM; echo ready; while :; do sleep 0.05; done")));
        await(() -> output("stdout").contains("ready"));
        driver.stop("a-1", 3_600_000);
        await(() -> driver.tasks().get(0).ended());
        assertThat(driver.tasks().get(0).report().getState()).isEqualTo(TaskState.TASK_STATE_CANCELLED);
        assertThat(output("stdout")).doesNotContain("main");
    }
}
