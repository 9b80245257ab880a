package io.surestate.agent.supervision;

import static io.surestate.agent.supervision.PrivateSshd.ALICE;
import static io.surestate.agent.supervision.PrivateSshd.CAROL;
import static io.surestate.agent.supervision.PrivateSshd.OPERATOR;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.agent.cgroup.ControlGroups;
import io.surestate.agent.cgroup.KernelGroups;
import io.surestate.agent.driver.Tasks;
import io.surestate.agent.host.AccountMapping;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.Tools;
import io.surestate.agent.launch.Containers;
import io.surestate.agent.launch.DriverSettings;
import io.surestate.agent.launch.Isolation;
import io.surestate.agent.launch.SandboxPolicy;
import io.surestate.agent.oci.AllowedDirectories;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.io.UncheckedIOException;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code surestate-pam-adopt} under the real sshd, beside real tasks. */
@Tag("agent")
class SshSessionsTest {
    private static final String UNTIL_TOLD = "echo ready; until [ -e end ]; do sleep 0.1; done";
    private static final String NO_JOB = "has no running job on this node";

    @TempDir
    Path root;

    private Path data;
    private PrivateSshd sshd;
    private ControlGroups groups;
    private RealDriver real;

    @BeforeEach
    void open() throws Exception {
        assumeTrue(Tools.find().privileged(), "only root can run tasks as others");
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        data = root.resolve("agent");
        sshd = new PrivateSshd(root.resolve("ssh"));
        sshd.configure(sshd.adoptLine("session", data));
        real = new RealDriver(data, this::settings);
    }

    private DriverSettings settings(String nodeId, String incarnation) {
        groups = groups == null ? KernelGroups.orSkip(nodeId) : groups;
        NodeSpec node = NodeSpec.newBuilder()
                .addDevices(gpu(0, "/dev/zero"))
                .addDevices(gpu(1, "/dev/full"))
                .build();
        AllowedDirectories all = new AllowedDirectories(List.of(Path.of("/")));
        return RealProcesses.settings(
                data,
                nodeId,
                incarnation,
                new Accounts("", List.of("nobody")),
                new SandboxPolicy(
                        new AccountMapping(Map.of("alice", "nobody", "carol", "daemon"), Map.of(), ""),
                        true,
                        List.of(),
                        List.of(),
                        Optional.empty()),
                new Isolation(Optional.of(groups), () -> node, 100),
                Containers.find(List.of("runc")).map(runtime -> TestContainers.in(data, runtime, all, all)),
                Optional.empty());
    }

    private static Device gpu(int ordinal, String file) {
        return Device.newBuilder()
                .setOrdinal(ordinal)
                .setVendor("NVIDIA")
                .setHardwareId("GPU-" + ordinal)
                .addFiles(file)
                .build();
    }

    @AfterEach
    void leavesNothing() throws IOException {
        if (real != null) {
            real.close();
            real.driver().tasks().forEach(task -> real.driver().forget(task.allocationId()));
            assertThat(groups.present()).isEmpty();
            groups.close();
            RealProcesses.await(
                    "sandboxes deleted",
                    () -> Objects.requireNonNullElse(
                                            data.resolve("sandboxes").toFile().list(), new String[0])
                                    .length
                            == 0);
        }
    }

    private DesiredTask.Builder task(int number, String principal) {
        DesiredTask.Builder task = Tasks.shell(number, UNTIL_TOLD).toBuilder()
                .setPrincipal(principal)
                .setJobName("train-" + number);
        task.getAllocationBuilder().getTaskBuilder().setJobUid("job-" + number);
        task.getAllocationBuilder()
                .getClaimBuilder()
                .addCores(CoreShare.newBuilder().setCoreId(0).setMilli(1_000))
                .setMemoryBytes(128 << 20)
                .addDevices(DeviceShare.newBuilder().setOrdinal(0).setMilli(1_000));
        return task;
    }

    private DesiredTask.Builder task(String kind) throws IOException {
        DesiredTask.Builder task = task(1, kind.equals("anonymous") ? "" : "alice");
        task.getGroupBuilder().setUser("nobody");
        if (kind.equals("container")) {
            assumeTrue(Containers.find(List.of("runc")).isPresent(), "runc is not installed");
            task.getGroupBuilder()
                    .setImage(Files.createDirectory(root.resolve("image")).toString());
            Stream.of("/usr", "/bin", "/lib", "/lib64")
                    .filter(path -> Files.exists(Path.of(path)))
                    .forEach(path -> task.getGroupBuilder()
                            .addMountsBuilder()
                            .setSource(path)
                            .setReadOnly(true));
        }
        return task;
    }

    private void start(DesiredTask.Builder task) {
        real.driver().start(task.build());
        real.await(driver -> real.output(task.getAllocation().getId(), "stdout").endsWith("ready\n"));
    }

    private void tellToEnd(String id) throws IOException {
        Files.createFile(data.resolve("tasks/" + id + "/work/end"));
    }

    /** What ssh printed, and then its exit code. */
    private String ssh(String account, String... words) throws Exception {
        Process ssh = sshd.ssh(account, words);
        ssh.getOutputStream().close();
        return new String(ssh.getInputStream().readAllBytes(), UTF_8) + ssh.waitFor();
    }

    @Test
    @Tag("smoke")
    void admitsOnlyAccountsWithARunningTask() throws Exception {
        start(task(1, "alice"));
        assertThat(ssh(ALICE, "id -u")).isEqualTo("65534\n0");
        assertThat(ssh(CAROL, "echo inside"))
                .contains(CAROL + " " + NO_JOB)
                .doesNotContain("inside")
                .endsWith("254");
        assertThat(ssh(CAROL, "-oLogLevel=INFO", "-W", "127.0.0.1:1")).contains("administratively prohibited");
        assertThat(ssh(ALICE, "-oLogLevel=INFO", "-W", "127.0.0.1:1")).contains("connect failed");

        tellToEnd("a-1");
        real.awaitState("a-1", TaskState.TASK_STATE_SUCCEEDED);
        assertThat(ssh(ALICE, "true")).contains(NO_JOB);
    }

    @ParameterizedTest
    @ValueSource(strings = {"publickey", "keyboard-interactive"})
    void aSessionHasTheCgroupsCoresAndDevicesOfItsTask(String method) throws Exception {
        start(task(1, "alice"));
        String cgroups = Files.readString(
                Path.of("/proc/" + real.record("a-1").leader().orElseThrow().pid() + "/cgroup"));
        String script =
                "cat /proc/self/cgroup; nproc; head -c3 /dev/zero | wc -c; head -c3 /dev/full 2>/dev/null | wc -c";
        assertThat(ssh(ALICE, "-oPreferredAuthentications=" + method, script)).isEqualTo(cgroups + "1\n3\n0\n0");
    }

    @Test
    void aSessionOfAContainerHasOnlyTheContainersDevices() throws Exception {
        start(task("container"));
        // FUSE stands for a GPU here, since every container may open /dev/full.
        Path device = root.resolve("fuse");
        assertThat(new ProcessBuilder("mknod", "-m", "666", device.toString(), "c", "10", "229")
                        .start()
                        .waitFor())
                .isZero();
        String script = "true 2>/dev/null <" + device + " && echo opened; tty";
        assumeTrue(ssh(OPERATOR, script).startsWith("opened"), "this machine has no FUSE, or no devices in its /tmp");
        assertThat(ssh(ALICE, "-tt", script)).startsWith("/dev/pts/").endsWith("\n0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"authenticated", "anonymous", "container"})
    void aTaskSucceedsBesideASessionAndEndsOnlyOnceThatIsGone(String kind) throws Exception {
        start(task(kind));
        Process ssh = sshd.ssh(ALICE, "trap '' TERM HUP; setsid sleep 600 & echo $!; wait");
        long detached = Long.parseLong(ssh.inputReader().readLine());
        real.restart("two");
        assertThat(ssh(ALICE, "exit 3")).isEqualTo("3");
        real.awaitState("a-1", TaskState.TASK_STATE_RUNNING);
        assertThat(RealProcesses.lives(detached)).isTrue();

        tellToEnd("a-1");
        real.await(driver -> driver.tasks().get(0).ended());
        assertThat(RealProcesses.lives(detached)).isFalse();
        assertThat(real.report("a-1").getState()).isEqualTo(TaskState.TASK_STATE_SUCCEEDED);
        assertThat(ssh.waitFor()).isEqualTo(255);
    }

    @Test
    void aStopEndsAConnectionWithoutACommandAndAdmitsNoOther() throws Exception {
        DesiredTask.Builder task = task(1, "alice");
        task.getGroupBuilder().setCommand(2, "trap '' TERM; " + UNTIL_TOLD);
        start(task);
        Process idle = sshd.ssh(ALICE, "-N");
        RealProcesses.await("adopted", () -> idle.descendants().anyMatch(this::isInTask));
        real.driver().stop("a-1", 600_000);
        real.await(driver -> !idle.isAlive());
        assertThat(ssh(ALICE, "true")).contains(NO_JOB);
        tellToEnd("a-1");
    }

    private boolean isInTask(ProcessHandle process) {
        try {
            return groups.of("a-1").processes().contains(process.pid());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aSessionCountsTowardsTheMemoryOfItsTask() throws Exception {
        start(task(1, "alice"));
        assertThat(ssh(ALICE, "head -c 512m /dev/zero | tail >/dev/null && echo survived"))
                .doesNotContain("survived");
        real.awaitState("a-1", TaskState.TASK_STATE_FAILED);
        assertThat(real.report("a-1").getEndCode()).isEqualTo(EndCode.END_CODE_OUT_OF_MEMORY);
    }

    @Test
    void choosesTheAccountsNewestTaskAndNamesItsJobAtALogin() throws Exception {
        start(task(2, "alice"));
        start(task(1, "alice"));
        start(task(3, "carol"));
        assertThat(ssh(ALICE, "cat /proc/self/cgroup")).contains("/a-1").doesNotContain("/a-2", "/a-3");
        assertThat(ssh(CAROL, "cat /proc/self/cgroup")).contains("/a-3");
        tellToEnd("a-1");
        real.awaitState("a-1", TaskState.TASK_STATE_SUCCEEDED);

        Process login = sshd.ssh(ALICE, "-tt");
        login.outputWriter().append("exit\n").flush();
        assertThat(new String(login.getInputStream().readAllBytes(), UTF_8)).contains("belongs to job train-2");
    }

    @Test
    void admitsNobodyDuringAnInitContainer() throws Exception {
        DesiredTask.Builder task = task("container");
        task.getGroupBuilder()
                .addInitContainersBuilder()
                .setName("first")
                .setImage(task.getGroup().getImage())
                .addAllMounts(task.getGroup().getMountsList())
                .addAllCommand(List.of("sh", "-c", UNTIL_TOLD + "; rm end"));
        start(task);
        assertThat(ssh(ALICE, "true")).contains(NO_JOB);
        tellToEnd("a-1");
        real.await(driver -> real.output("a-1", "stdout").equals("ready\nready\n"));
        assertThat(ssh(ALICE, "true")).isEqualTo("0");
    }

    @Test
    void operatorsGetInWithoutAnAgentAndDespiteAWrongArgument() throws Exception {
        sshd.configure(sshd.adoptLine("session", root.resolve("absent")) + " --wrong");
        String cgroups = Files.readString(Path.of("/proc/self/cgroup"));
        assertThat(ssh("root", "cat /proc/self/cgroup")).isEqualTo(cgroups + "0");
        assertThat(ssh(OPERATOR, "cat /proc/self/cgroup")).isEqualTo(cgroups + "0");
        assertThat(ssh(ALICE, "true")).contains("argument --wrong").endsWith("254");
    }

    @Test
    void theAccountPhaseRefusesBeforeASessionOpens() throws Exception {
        sshd.configure(sshd.adoptLine("account", data), sshd.adoptLine("session", data));
        start(task(1, "alice"));
        assertThat(ssh(CAROL, "-oLogLevel=INFO", "true")).contains(NO_JOB).endsWith("255");
        assertThat(ssh(ALICE, "cat /proc/self/cgroup")).contains("/a-1").endsWith("\n0");
    }

    @Test
    void refusesToFollowTheUsersOwnVariables() throws Exception {
        String variables = "session optional pam_env.so user_readenv=1";
        start(task(1, "alice"));
        sshd.configure(variables, sshd.adoptLine("session", data));
        assertThat(ssh(ALICE, "true")).contains("user_readenv=1 (expected: before it)");
        sshd.configure(sshd.adoptLine("session", data), variables);
        assertThat(ssh(ALICE, "true")).isEqualTo("0");
    }

    @Test
    void findsTheUsersOwnVariablesInIncludedFilesAndAuthRules() throws Exception {
        String adopt = sshd.adoptLine("session", data);
        String refusal = "user_readenv=1 (expected: before it)";
        start(task(1, "alice"));
        sshd.configureIncluded("outer", "session substack inner");
        sshd.configureIncluded("inner", "session optional pam_env.so \\\n user_readenv=1");
        sshd.configure("@include outer", adopt);
        assertThat(ssh(ALICE, "true")).contains(refusal);
        sshd.configure(adopt, "auth optional pam_env.so user_readenv=1");
        assertThat(ssh(ALICE, "true")).contains(refusal);
        sshd.configure("account include inner", "auth optional pam_env.so # user_readenv=1", adopt, "@include outer");
        assertThat(ssh(ALICE, "true")).isEqualTo("0");
    }

    /** An account without rights stands in for root under SELinux. */
    @Test
    void namesADirectoryThatItMayNotRead() throws Exception {
        Path hidden = Files.createDirectories(root.resolve("hidden/tasks/a-1"));
        Files.setPosixFilePermissions(hidden, PosixFilePermissions.fromString("rwx------"));
        ProcessBuilder adopt = new ProcessBuilder(
                        "setpriv", "--reuid=1", "perl", "-", "--data-dir=" + root.resolve("hidden"))
                .redirectInput(root.resolve("ssh/surestate-pam-adopt").toFile());
        adopt.environment().putAll(Map.of("PAM_USER", "nobody", "PAM_TYPE", "account"));

        assertThat(new String(adopt.start().getInputStream().readAllBytes(), UTF_8))
                .contains(hidden + "/task.journal: permission denied", "SELinux");
    }
}
