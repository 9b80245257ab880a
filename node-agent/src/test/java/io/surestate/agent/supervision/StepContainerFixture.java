package io.surestate.agent.supervision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.agent.driver.TaskStates;
import io.surestate.agent.driver.Tasks;
import io.surestate.agent.host.AccountMapping;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.Tools;
import io.surestate.agent.launch.Containers;
import io.surestate.agent.launch.DriverSettings;
import io.surestate.agent.launch.Isolation;
import io.surestate.agent.launch.SandboxPolicy;
import io.surestate.agent.launch.StepImages;
import io.surestate.agent.launch.TaskExec;
import io.surestate.agent.oci.AllowedDirectories;
import io.surestate.agent.oci.CdiSpecs;
import io.surestate.agent.oci.ContainerDrivers;
import io.surestate.agent.proc.ProcessSnapshot;
import io.surestate.agent.proc.ProcessTable;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.ExecStart;
import io.surestate.api.v1.Gang;
import io.surestate.api.v1.GangNode;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Rank;
import io.surestate.api.v1.StepContainer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** An agent's driver with a small squashfs image, on which tests start the containers of steps as real processes. */
abstract class StepContainerFixture {
    private static final String RUN_STEP = """
            state=${SURESTATE_HOSTFILE%/*/*}/.surestate-batch
            printf '%s\\0' "$@" >"$state/step-$0/plan" && exec surestate-step run "$0"
            """;

    @TempDir
    Path root;

    RealDriver real;
    private DriverSettings settings;
    private int steps;

    record Result(int exitCode, List<String> lines) {}

    @BeforeEach
    void open() throws Exception {
        assumeTrue(Tools.find().privileged(), "only root can run tasks as others");
        for (String tool : List.of("runc", "busybox", "mksquashfs", "squashfuse")) {
            assumeTrue(Tools.path(tool).isPresent(), tool + " is missing: run .ci/packages");
        }
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        shell("""
                mkdir -p image/bin image/etc image/work data cdi; chmod 777 data
                cp "$(command -v busybox)" image/bin; image/bin/busybox --install image/bin
                printf 'PATH=/bin\\r\\nFLAVOR="of the image"\\nKEPT=image\\nSURESTATE_JOB=forged\\n' >image/etc/environment
                printf 'cd "/work" && unset OLDPWD || exit 1\\necho entry point\\nexec "$@"\\n' >image/etc/rc
                ln -s /work image/link
                mksquashfs image tiny.sqsh -all-root -quiet -no-progress
                """);
        real = new RealDriver(root.resolve("agent"), this::settings);
    }

    void shell(String script) throws Exception {
        Process process = new ProcessBuilder("sh", "-ec", script)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(printed).isZero();
    }

    private DriverSettings settings(String nodeId, String incarnation) {
        AllowedDirectories all = new AllowedDirectories(List.of(root));
        Path data = root.resolve("agent");
        NodeSpec node = NodeSpec.newBuilder()
                .addDevices(Device.newBuilder()
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setVendor("NVIDIA")
                        .setHardwareId("GPU-1"))
                .build();
        settings = RealProcesses.settings(
                data,
                nodeId,
                incarnation,
                new Accounts("nobody", List.of()),
                new SandboxPolicy(
                        new AccountMapping(Map.of("alice", "nobody"), Map.of(), ""),
                        true,
                        List.of(),
                        List.of(root),
                        Optional.empty()),
                Isolation.none(() -> node),
                Containers.find(List.of("runc")).map(runtime -> TestContainers.in(data, runtime, all, all)),
                Optional.empty());
        return settings;
    }

    @AfterEach
    void end() {
        if (real != null) {
            real.close();
        }
    }

    /** @param principal empty = an anonymous job */
    void startJob(String principal) {
        DesiredTask.Builder task = Tasks.shell(1, "").toBuilder()
                .setPrincipal(principal)
                .setRank(Rank.getDefaultInstance())
                .setGang(Gang.newBuilder()
                        .setTasks(1)
                        .addNodes(GangNode.newBuilder().setName("n").setSlots(1)));
        // It only holds its node.
        task.getGroupBuilder().clearCommand().addAllCommand(List.of("surestate-batch", "component=1", "--"));
        task.getAllocationBuilder().getClaimBuilder().addDevicesBuilder().setOrdinal(0);
        real.driver().start(task.build());
        real.await(driver ->
                TaskStates.isFinal(real.report("a-1").getState()) || Files.exists(state().resolve("variables")));
        assertThat(real.report("a-1").getReason()).isEmpty();
    }

    Process exec(ExecStart.Builder start) throws IOException {
        ContainerDrivers drivers = new ContainerDrivers(new CdiSpecs(List.of(root.resolve("cdi"))), root);
        return new TaskExec(new StepImages(settings, drivers, 1 << 30), RealProcesses.TABLE)
                .enter("a-1", start.build());
    }

    static Result result(Process process) throws InterruptedException {
        List<String> lines = Stream.concat(
                        process.inputReader().lines(), process.errorReader().lines())
                .toList();
        return new Result(process.waitFor(), lines);
    }

    Result start(String fromAgent, String... fields) throws Exception {
        return result(exec(ExecStart.newBuilder()
                .addAllCommand(List.of("surestate-container", "start", "s" + ++steps))
                .addAllCommand(List.of(fields))
                .setContainer(StepContainer.newBuilder().setImage(fromAgent))));
    }

    void startTiny(String... fields) throws Exception {
        String[] all = Stream.concat(Stream.of("image " + root.resolve("tiny.sqsh")), Stream.of(fields))
                .toArray(String[]::new);
        assertThat(start("", all)).isEqualTo(new Result(0, List.of()));
    }

    /** Runs a script as the one rank of the step that was started last, unless the fields add others. */
    Process launch(String script, String... fields) throws IOException {
        return exec(ExecStart.newBuilder()
                .addAllCommand(List.of(
                        "sh", "-c", RUN_STEP, "s" + steps, "container 1", "word sh", "word -c", "word " + script))
                .addAllCommand(List.of(fields))
                .addCommand("rank 0"));
    }

    List<String> run(String script, String... fields) throws Exception {
        Result result = result(launch(script, fields));
        assertThat(result.exitCode()).as(result.lines().toString()).isZero();
        return result.lines();
    }

    void assertNothingIsLeft() throws IOException {
        assertThat(processes("squashfuse")).isEmpty();
        assertThat(processes("squashfuse_ll")).isEmpty();
        assertThat(Files.readString(Path.of("/proc/self/mountinfo"))).doesNotContain(root.toString());
        // The directory itself may be gone, because a job deletes it at its end.
        assertThat(Objects.requireNonNullElse(state().toFile().list(), new String[0]))
                .noneMatch(name -> name.startsWith("container-"));
    }

    private Path state() {
        return root.resolve("agent/tasks/a-1/work/.surestate-batch");
    }

    List<Long> processes(String program) {
        ProcessTable table = RealProcesses.TABLE;
        ProcessSnapshot all = table.scan();
        return all.tokens(all.all()).entrySet().stream()
                .filter(entry -> entry.getValue().endsWith(real.nodeId()))
                .map(entry -> entry.getKey().pid())
                .filter(pid -> table.commandLine(pid).indexOf(program) == 0)
                .toList();
    }
}
