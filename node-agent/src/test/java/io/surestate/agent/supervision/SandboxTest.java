package io.surestate.agent.supervision;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.agent.cgroup.ControlGroups;
import io.surestate.agent.cgroup.KernelGroups;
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
import io.surestate.agent.launch.TaskArchive;
import io.surestate.agent.launch.TaskExec;
import io.surestate.agent.oci.AllowedDirectories;
import io.surestate.agent.oci.CdiSpecs;
import io.surestate.agent.oci.ContainerDrivers;
import io.surestate.agent.stage.Launch;
import io.surestate.agent.stage.TaskStage;
import io.surestate.api.SubmitterIds;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.ExecStart;
import io.surestate.api.v1.NetworkMode;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Authenticated jobs as real processes. Alice and Bob are of different tenants but share an account, so file modes protect nothing. */
@Tag("safety")
class SandboxTest {
    private static final String STAY = "; echo ready; exec sleep 600";
    private static final Map<String, String> ACCOUNTS =
            Map.of("alice", "nobody", "bob", "nobody", "carol", "daemon", "admin", "root");

    @TempDir
    Path root;

    private Path data;
    private RealDriver real;
    private DriverSettings settings;
    private boolean isolate = true;
    private Optional<ControlGroups> groups = Optional.empty();
    private int tasks;

    @BeforeEach
    void open() throws IOException {
        assumeTrue(Tools.find().privileged(), "only root can run tasks as others");
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.writeString(root.resolve("key.pem"), "the key");
        data = root.resolve("agent");
        real = new RealDriver(data, this::settings);
    }

    /** The test's directory is shared with all jobs, so that a private /tmp alone hides nothing in it. */
    private DriverSettings settings(String nodeId, String incarnation) {
        AllowedDirectories all = new AllowedDirectories(List.of(Path.of("/")));
        settings = RealProcesses.settings(
                data,
                nodeId,
                incarnation,
                new Accounts("", List.of("daemon")),
                new SandboxPolicy(
                        new AccountMapping(ACCOUNTS, Map.of(), ""),
                        isolate,
                        List.of(root.resolve("key.pem")),
                        List.of(root),
                        Optional.empty()),
                new Isolation(groups, NodeSpec::getDefaultInstance, 100),
                Containers.find(List.of("runc")).map(runtime -> TestContainers.in(data, runtime, all, all)),
                Optional.empty());
        return settings;
    }

    @AfterEach
    void leavesNothing() {
        if (real != null) {
            real.close();
            real.driver().tasks().forEach(task -> real.driver().forget(task.allocationId()));
            groups.ifPresent(ControlGroups::close);
            RealProcesses.await(
                    "sandboxes deleted",
                    () -> Objects.requireNonNullElse(
                                            data.resolve("sandboxes").toFile().list(), new String[0])
                                    .length
                            == 0);
        }
    }

    private DesiredTask.Builder task(String principal, String script) {
        DesiredTask.Builder task = Tasks.withCheckpoints(Tasks.shell(++tasks, script), 0).toBuilder()
                .setPrincipal(principal)
                .setTenant("of-" + principal);
        task.getAllocationBuilder()
                .getTaskBuilder()
                .setJobUid("job-" + principal)
                .setIndex(0);
        return task;
    }

    private TaskReport start(DesiredTask.Builder task) {
        String id = task.getAllocation().getId();
        real.driver().start(task.build());
        real.await(driver -> TaskStates.isFinal(real.report(id).getState())
                || real.output(id, "stdout").endsWith("ready\n"));
        return real.report(id);
    }

    private List<String> run(DesiredTask.Builder task) {
        TaskReport report = start(task);
        assertThat(report.getReason())
                .as(real.output(report.getAllocationId(), "stderr"))
                .isEmpty();
        return real.output(report.getAllocationId(), "stdout").lines().toList();
    }

    private List<String> exec(String script, boolean terminal) throws Exception {
        ExecStart.Builder start = ExecStart.newBuilder().addAllCommand(List.of("sh", "-c", script + "; exit 5"));
        if (terminal) {
            start.getTerminalBuilder().setType("dumb");
        }
        TaskExec exec = new TaskExec(
                new StepImages(settings, new ContainerDrivers(new CdiSpecs(List.of()), Path.of("/")), 0),
                RealProcesses.TABLE);
        Process process = exec.enter("a-1", start.build());
        List<String> lines = process.inputReader().lines().toList();
        assertThat(exec.exitCode("a-1", start.build(), process.waitFor()))
                .as(process.errorReader().lines().toList().toString())
                .isEqualTo(5);
        return lines;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void tasksAndExecSessionsRunAsTheMappedAccountWithoutPrivileges(boolean isolated) throws Exception {
        isolate = isolated;
        real.restart("two");
        String script = "id -un; id -Gn; echo $HOME; : >$PWD/mine; grep -E 'CapPrm|NoNewPrivs' /proc/self/status";
        String[] expected = {"nobody", "nogroup", "/nonexistent", "CapPrm:\t0000000000000000", "NoNewPrivs:\t1"};
        assertThat(run(task("alice", script + STAY))).startsWith(expected);
        assertThat(exec(script, false)).containsExactly(expected);
        assertThat(exec(script, true)).containsExactly(expected);
        assertThat(run(task("admin", "id -u"))).containsExactly("0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"authenticated", "anonymous", "container"})
    void theAccountOpensItsStreamsAndItsTerminalByName(String kind) throws Exception {
        String streams = ": </dev/stdin && echo out >/dev/stdout && echo err >/dev/stderr";
        DesiredTask.Builder task = task("alice", streams + STAY);
        if (kind.equals("anonymous")) {
            task.clearPrincipal().getGroupBuilder().setUser("daemon");
        } else if (kind.equals("container")) {
            assumeTrue(settings.containers().isPresent(), "runc is not installed");
            groups = Optional.of(KernelGroups.orSkip(real.nodeId()));
            real.restart("two");
            task = container(streams + STAY, directory("image", "rwxr-xr-x"));
            task.getAllocationBuilder().setId("a-1");
        }
        assertThat(run(task)).containsExactly("out", "ready");
        real.await(driver -> real.output("a-1", "stderr").endsWith("\n"));
        assertThat(real.output("a-1", "stderr")).isEqualTo("err\n");
        assertThat(exec(streams + " && echo done", false)).containsExactly("out", "done");
        assertThat(exec(streams + "; echo own >/dev/tty; test -O $(tty) && echo named >$(tty)", true))
                .containsExactly("out", "err", "own", "named");
    }

    @Test
    void warnsOfAGroupThatTheAccountIsNotIn() {
        DesiredTask.Builder task = task("alice", "id -G; printenv " + SubmitterIds.VARIABLE + "; true");
        new SubmitterIds(65_534, 0).addTo(task.getGroupBuilder());
        assertThat(run(task)).containsExactly("65534");
        assertThat(real.output("a-1", "stderr")).contains("account nobody cannot have group 0");
    }

    @Test
    void aGangSharesWhatAnotherTenantCannotSeeAlsoAfterAnAgentRestart() throws Exception {
        String files = "/tmp/$M /var/tmp/$M /dev/shm/$M ".replace("$M", real.nodeId()) + data
                + "/checkpoints/tenants/of-alice/job-alice/worker/0/state";
        run(task("alice", "echo secret | tee mine " + files + "; ipcmk -M 4096" + STAY));
        real.restart("two");
        String look = "cat " + files
                + " | wc -l; tail -n +2 /proc/sysvipc/shm | wc -l; grep -x sleep /proc/[0-9]*/comm | wc -l; cat /proc/[0-9]*/cwd/mine | uniq | wc -l";

        assertThat(run(task("bob", look))).containsExactly("0", "0", "0", "0");
        assertThat(run(task("alice", look))).containsExactly("4", "1", "1", "1");
        assertThat(exec(look, false)).containsExactly("4", "1", "1", "1");
        assertThat(run(task(
                        "bob",
                        "cd '" + data + "'; cat ../key.pem; ls /proc/1/root/; echo * tasks/*/* checkpoints/*/*")))
                .containsExactly("checkpoints lib tasks tasks/a-4/work checkpoints/tenants/of-bob");
        assertThat(Path.of("/tmp", real.nodeId())).doesNotExist();
    }

    @Test
    void reportsHostPidsAndSignalsAndReusesTheLauncherForAnonymousJobs() throws IOException {
        assertThat(start(task("bob", "kill -USR1 $$")).getSignal()).isEqualTo(10);
        assertThat(run(task("", "readlink /proc/self/ns/pid")))
                .containsExactly(
                        Files.readSymbolicLink(Path.of("/proc/self/ns/pid")).toString());
        run(task("alice", "trap 'exit 7' TERM; echo ready; while :; do sleep 1; done"));
        real.awaitState("a-3", TaskState.TASK_STATE_RUNNING);
        assertThat(Files.getOwner(Path.of("/proc/" + real.report("a-3").getPid()))
                        .getName())
                .isEqualTo("nobody");
        real.driver().stop("a-3", 20_000);
        real.awaitState("a-3", TaskState.TASK_STATE_CANCELLED);
        assertThat(real.report("a-3").getExitCode()).isEqualTo(7);
    }

    @Test
    void manyTasksOfOneJobStartInOneSandbox() {
        IntStream.range(0, 12)
                .forEach(i -> real.driver()
                        .start(task("alice", "readlink /proc/self/ns/pid /proc/self/ns/ipc; stat -c %d /dev/shm" + STAY)
                                .clearCheckpoint()
                                .build()));
        real.await(driver -> driver.tasks().stream()
                .allMatch(task -> real.output(task.allocationId(), "stdout").endsWith("ready\n")));
        assertThat(real.driver().tasks())
                .map(task -> real.output(task.allocationId(), "stdout"))
                .containsOnly(real.output("a-1", "stdout"));
    }

    @Test
    void theJobsVariablesReachItsProgramOnly() throws Exception {
        DesiredTask.Builder task = task("alice", "echo ready; kill -STOP $$");
        task.getGroupBuilder().setNetwork(NetworkMode.NETWORK_MODE_NONE);
        task.getGroupBuilder().addEnvBuilder().setName("LD_PRELOAD").setValue("/absent.so");
        task.getGroupBuilder().addEnvBuilder().setName("PERL5OPT").setValue("-MAbsent");
        task.getAllocationBuilder().getClaimBuilder().addCoresBuilder().setCoreId(0);
        run(task);
        real.await(driver -> real.output("a-1", "stderr").endsWith("\n"));
        assertThat(real.output("a-1", "stderr"))
                .as("the loader warns once per program")
                .containsOnlyOnce("/absent.so");
        assertThat(exec("nproc; readlink /proc/self/ns/net", false))
                .startsWith("1")
                .hasSize(2)
                .doesNotContain(
                        Files.readSymbolicLink(Path.of("/proc/self/ns/net")).toString());
    }

    @Test
    void deniesUnmappedPrincipalsAndOtherUsers() {
        DesiredTask.Builder other = task("alice", "true");
        other.getGroupBuilder().setUser("daemon");
        assertDenied(other, "user: \"daemon\"");
        assertDenied(task("root", "true"), "drivers.accounts");
    }

    private void assertDenied(DesiredTask.Builder task, String reason) {
        TaskReport report = start(task);
        assertThat(report.getReason()).contains(reason);
        assertThat(report.getDenied()).isTrue();
    }

    private Path directory(String name, String mode) throws IOException {
        return Files.setPosixFilePermissions(
                Files.createDirectories(root.resolve(name)), PosixFilePermissions.fromString(mode));
    }

    private DesiredTask.Builder checkpointsAt(Path where) {
        DesiredTask.Builder task =
                task("alice", "ls -A \"$SURESTATE_CHECKPOINT_DIR\"; : >\"$SURESTATE_CHECKPOINT_DIR/3\"");
        task.getCheckpointBuilder().setWhere(where.toString());
        return task;
    }

    @Test
    void usesPathsThatTheJobNamesWithItsAccountsRights() throws IOException {
        directory("closed", "rwx------");
        Path inner = directory("closed/inner", "rwxrwxrwx");
        DesiredTask.Builder task = task("alice", "true");
        task.getGroupBuilder().setWorkingDir(inner.toString());
        assertThat(start(task).getExitCode()).isEqualTo(126);
        assertThat(start(checkpointsAt(inner)).getReason()).contains("Permission denied", "account nobody");
        assertThat(inner).isEmptyDirectory();
        assertDenied(checkpointsAt(data.resolve("checkpoints/tenants/of-bob")), "checkpoint.where");
        assertDenied(checkpointsAt(Path.of("/tmp")), "checkpoint.where");

        Path open = directory("open", "rwxrwxrwx");
        assertThat(start(checkpointsAt(open)).getCheckpointStep()).isEqualTo(3);
        assertThat(run(checkpointsAt(open))).containsExactly(".stale-3-before-attempt-1");
        assertThat(run(task("carol", "mkfifo " + open + "/pipe; ls " + open + "/job-alice || echo denied")))
                .containsExactly("denied");
        assertThat(start(checkpointsAt(open.resolve("pipe"))).getReason()).contains("pipe is not a directory");
    }

    @Test
    void followsNoLinkThatATaskLeft() throws IOException {
        Path other = directory("other", "rwxr-xr-x");
        Path file = Files.createFile(other.resolve("5"));
        run(task(
                "alice",
                "d=$SURESTATE_CHECKPOINT_DIR; rmdir $d; ln -s " + other + " $d; ln -s " + other + " .surestate"));
        real.driver().forget("a-1");
        assertThat(data.resolve("tasks/a-1/work")).doesNotExist();
        assertThat(start(task("alice", "true")).getReason()).contains("checkpoint directory");
        assertThat(file).exists();
        assertThat(Files.getOwner(other).getName()).isEqualTo("root");
    }

    @Test
    void failsClosedWhereTheKernelRefusesNamespaces() throws IOException {
        // The launcher loses CAP_SYS_ADMIN, as in an unprivileged container.
        Path launcher = data.resolve("lib/launcher.pl");
        Files.writeString(
                launcher,
                "exec 'setpriv', '--bounding-set=-sys_admin', $^X, $0, @ARGV if !$ENV{DROPPED}++;\n"
                        + Files.readString(launcher));
        assertThat(start(task("alice", "echo ran")).getReason())
                .contains("unshare: Operation not permitted", "drivers.isolateJobs: false");
        assertThat(real.output("a-1", "stdout")).isEmpty();
    }

    private DesiredTask.Builder container(String script, Path source) {
        DesiredTask.Builder task = task("alice", script);
        task.getGroupBuilder().setImage(root.resolve("image").toString());
        Stream.of("/usr", "/bin", "/lib", "/lib64")
                .filter(path -> Files.exists(Path.of(path)))
                .forEach(path -> task.getGroupBuilder()
                        .addMountsBuilder()
                        .setSource(path)
                        .setReadOnly(true));
        task.getGroupBuilder().addMountsBuilder().setSource(source.toString()).setTarget("/data");
        return task;
    }

    @Test
    void containersRunAsTheAccountAndMountOnlyWhatItCanReach() throws Exception {
        assumeTrue(settings.containers().isPresent(), "runc is not installed");
        groups = Optional.of(KernelGroups.orSkip(real.nodeId()));
        real.restart("two");
        directory("image", "rwxr-xr-x");
        directory("closed", "rwx------");
        Path file = Files.writeString(root.resolve("input"), "input\n");

        assertThat(run(container("id -u; cat /data; : >mine; : >$SURESTATE_CHECKPOINT_DIR/1" + STAY, file)))
                .containsExactly("65534", "input", "ready");
        assertThat(exec("id -u; ls", false)).containsExactly("65534", "mine");
        assertThat(data.resolve("checkpoints/tenants/of-alice/job-alice/worker/0/1"))
                .exists();
        assertThat(start(container("true", directory("closed/inner", "rwxr-xr-x")))
                        .getReason())
                .contains("Permission denied");
        assertDenied(container("true", root), "mounts.source");
        assertDenied(container("true", data.resolve("tasks")), "mounts.source");

        Files.createFile(root.resolve("closed/oci-layout"));
        Files.createFile(root.resolve("closed/index.json"));
        DesiredTask.Builder unreadable = container("true", file);
        unreadable.getGroupBuilder().setImage(root.resolve("closed").toString());
        assertDenied(unreadable, "readable by account nobody");
    }

    @Test
    void outputFilesOfAContainerHaveTheAccountsRightsAndView() throws IOException {
        assumeTrue(settings.containers().isPresent(), "runc is not installed");
        groups = Optional.of(KernelGroups.orSkip(real.nodeId()));
        real.restart("two");
        directory("image", "rwxr-xr-x");
        Path project = directory("project", "rwxrwxrwx");
        DesiredTask.Builder task = container("id -un", project);
        task.getGroupBuilder().setSubmitDir(project.toString()).setOutput("log");
        assertThat(run(task)).containsExactly("nobody");
        assertThat(project.resolve("log")).hasContent("nobody");
        assertThat(Files.getOwner(project.resolve("log")).getName()).isEqualTo("nobody");

        DesiredTask.Builder hidden = container("true", project);
        hidden.getGroupBuilder().setOutput(data.resolve("lib/launcher.pl").toString());
        assertThat(start(hidden).getReason()).contains("output file", "Permission denied");
    }

    @Test
    void submitDirectoryAndOutputFilesHaveTheTasksRightsAndView() throws IOException {
        Path project = Files.setAttribute(Files.createDirectory(root.resolve("project")), "unix:mode", 0777);
        DesiredTask.Builder task = task("alice", "pwd");
        task.getGroupBuilder().setSubmitDir(project.toString()).setOutput("out/%u.log");
        assertThat(run(task)).containsExactly(project.toString());
        assertThat(project.resolve("out/nobody.log")).hasContent(project.toString());
        assertThat(Files.getOwner(project.resolve("out/nobody.log")).getName()).isEqualTo("nobody");

        Path alices = data.resolve("checkpoints/tenants/of-alice/job-alice/log");
        DesiredTask.Builder other = task("bob", "true");
        other.getGroupBuilder().setOutput(alices.toString());
        assertThat(start(other).getReason()).contains("output file");
        assertThat(alices).doesNotExist();

        DesiredTask.Builder temporary = task("alice", "pwd");
        temporary.getGroupBuilder().setSubmitDir("/tmp");
        assertThat(run(temporary))
                .containsExactly(data.resolve("tasks/a-3/work").toString());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aVolumeInTheDataDirectoryIsVisibleOnlyToItsTask(boolean inContainer) throws IOException {
        Path volume = directory("agent/volumes/a-1", "rwxrwxrwx");
        String script = "echo mine >" + volume + "/file" + STAY;
        if (inContainer) {
            assumeTrue(settings.containers().isPresent(), "runc is not installed");
            groups = Optional.of(KernelGroups.orSkip(real.nodeId()));
        }
        real.restart("two", new VolumeOfFirstTask(volume));

        run(inContainer ? container(script, directory("image", "rwxr-xr-x")) : task("alice", script));

        assertThat(volume.resolve("file")).hasContent("mine");
        assertThat(run(task("bob", "cat " + volume + "/file || echo hidden"))).containsExactly("hidden");
    }

    private record VolumeOfFirstTask(Path volume) implements TaskStage {
        @Override
        public String name() {
            return "attach";
        }

        @Override
        public EndCode failureCode() {
            return EndCode.END_CODE_ATTACH_FAILED;
        }

        @Override
        public void prestart(Launch launch) {
            if (launch.allocationId().equals("a-1")) {
                launch.addVolume(volume);
            }
        }
    }

    @Test
    void keptFilesAreReadAsTheAccountAndHiddenFromOtherJobs() throws Exception {
        run(task("alice", "echo a result >result; ln -s " + root + "/key.pem key"));
        real.driver().forget("a-1");
        Path work = data.resolve("tasks/a-1/work");
        Files.writeString(Files.createTempFile(work, "root", ""), "only for root");
        Process tar = new TaskArchive(settings).open("a-1", ".").orElseThrow();
        assertThat(new String(tar.getInputStream().readAllBytes(), UTF_8))
                .contains("a result")
                .doesNotContain("the key", "only for root");
        assertThat(tar.waitFor()).isEqualTo(2);
        assertThat(run(task("bob", "cat " + work + "/result; true"))).isEmpty();
    }
}
