package io.surestate.agent;

import static io.surestate.agent.supervision.RealProcesses.await;
import static io.surestate.agent.supervision.RealProcesses.lives;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.agent.discovery.SysfsFiles;
import io.surestate.agent.driver.TaskStates;
import io.surestate.agent.driver.Tasks;
import io.surestate.agent.files.FileHelpers;
import io.surestate.agent.host.Scripts;
import io.surestate.agent.host.Tools;
import io.surestate.agent.launch.LauncherScripts;
import io.surestate.agent.oci.Layouts;
import io.surestate.agent.proc.ProcessSnapshot;
import io.surestate.agent.supervision.RealProcesses;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.ExecOrder;
import io.surestate.api.v1.ExecStart;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.StageWait;
import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs a whole agent beside a file server that squashes root and can hang. The lab does the same on real NFS. */
@Tag("safety")
class SharedFileSystemTest {
    private static final int NOBODY = 65_534;
    private static final String READY = "; echo ready; exec sleep 600";
    private static final String UNTIL_GO = "echo ready; until [ -e go ]; do sleep 0.05; done; ";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path root;

    private final Map<String, DesiredTask> wanted = new LinkedHashMap<>();
    private FileServer share;
    private AgentProgram program;
    private FakeLeader leader;
    private int tasks;
    private String moreDriverKeys = "";

    @BeforeEach
    void export() throws IOException {
        Files.setAttribute(root, "unix:mode", 0755);
        share = new FileServer(root);
        share.directory("checkpoints", 0, 01777);
        share.directory("home", NOBODY, 0700);
        share.directory("home/project", NOBODY, 0700);
        program = new AgentProgram(root);
        leader = program.leader();
    }

    @AfterEach
    void endEverything() throws IOException {
        if (share != null) {
            share.close();
            program.close();
        }
    }

    /** Bob and Carol share an account. */
    private void startAgent(String cgroups) {
        int hellos = leader.hellos.size();
        program.start("""
    checkpointDir: /mnt/checkpoints
    stopGrace: 1s
    drivers: {controlGroups: "%s", users: [nobody], accounts: {alice: nobody, bob: daemon, carol: daemon}, images: [/mnt], mounts: [/]%s}
    """.formatted(cgroups, moreDriverKeys), share.enter());
        await("hello", () -> leader.hellos.size() > hellos);
    }

    private DesiredTask.Builder task(String principal, String script) {
        DesiredTask.Builder task =
                Tasks.shell(++tasks, script).toBuilder().setPrincipal(principal).setTenant("of-" + principal);
        task.getAllocationBuilder().getTaskBuilder().setJobUid("job-" + tasks).setIndex(0);
        task.getGroupBuilder().setUser(principal.isEmpty() ? "nobody" : "");
        return task;
    }

    private static DesiredTask.Builder checkpointsAt(String where, DesiredTask.Builder task) {
        task.getCheckpointBuilder().setWhere(where).setIntervalMillis(1_000);
        return task;
    }

    private String want(DesiredTask.Builder task) {
        wanted.put(task.getAllocation().getId(), task.build());
        leader.want(wanted.values().toArray(DesiredTask[]::new));
        return task.getAllocation().getId();
    }

    /** Waits until the task has succeeded or printed "ready". */
    private String run(DesiredTask.Builder task) {
        String id = want(task);
        await(
                id,
                () -> TaskStates.isFinal(leader.state(id))
                        || (leader.state(id) == TaskState.TASK_STATE_RUNNING
                                && printed(id, "stdout").endsWith("ready")));
        assertThat(leader.report(id).getReason()).as(printed(id, "stderr")).isEmpty();
        return id;
    }

    private String printed(String id, String stream) {
        return SysfsFiles.text(root.resolve("data/tasks/" + id + "/out/" + stream + ".000000000"));
    }

    private void proceed(String id) throws IOException {
        Files.createFile(root.resolve("data/tasks/" + id + "/work/go"));
    }

    private Map<String, String> conditions() {
        return leader.conditions.stream().reduce((older, newer) -> newer).stream()
                .flatMap(list -> list.getConditionsList().stream())
                .collect(Collectors.toMap(NodeCondition::getName, NodeCondition::getReason));
    }

    private void assertResumes(String principal, String where, UnaryOperator<DesiredTask.Builder> more) {
        DesiredTask.Builder first = more.apply(
                checkpointsAt(where, task(principal, "cd $SURESTATE_CHECKPOINT_DIR; echo weights >1; echo half >2")));
        assertThat(leader.report(run(first)).getCheckpointStep())
                .as("%s at %s", principal, where)
                .isEqualTo(2);
        DesiredTask.Builder retry = more.apply(checkpointsAt(
                        where, task(principal, "cat $SURESTATE_CHECKPOINT; ls -A $SURESTATE_CHECKPOINT_DIR")))
                .setResumeStep(1);
        retry.getAllocationBuilder()
                .setEpoch(first.getAllocation().getEpoch() + 1)
                .setTask(first.getAllocation().getTask().toBuilder().setAttempt(2));
        assertThat(printed(run(retry), "stdout").lines())
                .containsExactlyInAnyOrder("weights", "1", ".stale-2-before-attempt-2");
    }

    @Test
    void retriesResumeAlthoughRootIsSquashed() throws IOException {
        startAgent("OFF");
        for (String principal : List.of("alice", "")) {
            assertResumes(principal, "/mnt/home/project", task -> task);
            assertResumes(principal, "", task -> task);
            DesiredTask.Builder inHome = task(principal, "pwd");
            inHome.getGroupBuilder().setWorkingDir("/mnt/home/project").setOutput("log");
            run(inHome);
            assertThat(share.onServer("home/project/log")).hasContent("/mnt/home/project");
        }
        assertThat(printed(run(task("bob", "ls /mnt/checkpoints/tenants")), "stdout"))
                .isEqualTo("of-bob");

        String stranger =
                want(checkpointsAt("/mnt/home/project", task("bob", "true")).setResumeStep(1));
        program.awaitState(stranger, TaskState.TASK_STATE_FAILED);
        assertThat(leader.report(stranger).getReason())
                .contains("Permission denied")
                .doesNotContain("not visible");

        String adopted =
                run(checkpointsAt("/mnt/home", task("alice", UNTIL_GO + ": >$SURESTATE_CHECKPOINT_DIR/7" + READY)));
        program.kill();
        startAgent("OFF");
        proceed(adopted);
        await("the step of an adopted task", () -> leader.report(adopted).getCheckpointStep() == 7);
    }

    private static DesiredTask.Builder inContainer(String image, DesiredTask.Builder task) {
        task.getGroupBuilder().setImage("/mnt/home/" + image);
        Stream.of("/usr", "/bin", "/lib", "/lib64")
                .filter(path -> Files.exists(Path.of(path)))
                .forEach(path -> task.getGroupBuilder()
                        .addMountsBuilder()
                        .setSource(path)
                        .setReadOnly(true));
        return task;
    }

    @Test
    void containersUseAClosedHomeAndSeeLaterMounts() throws Exception {
        assumeTrue(Tools.path("runc").isPresent(), "runc is not installed");
        new Layouts(share.onServer("home/layout")).with(new Layouts.Layer()).tagged("v1");
        Files.writeString(
                share.directory("home/plain/etc", NOBODY, 0755).resolve("passwd"), "builder:x:5:5::/:/bin/sh\n");
        Scripts.makeExecutable(Files.writeString(share.onServer("home/project/train"), "#!/bin/sh\npwd; id -un 5\n"));
        startAgent("AUTO");
        for (String principal : List.of("alice", "")) {
            assertResumes(
                    principal, principal.isEmpty() ? "/mnt/home/project" : "", task -> inContainer("layout:v1", task));
            DesiredTask.Builder inHome = inContainer("plain", task(principal, ""));
            inHome.getGroupBuilder()
                    .clearCommand()
                    .addCommand("./train")
                    .setWorkingDir("/home/project")
                    .addMountsBuilder()
                    .setSource("/mnt/home")
                    .setTarget("/home");
            assertThat(printed(run(inHome), "stdout")).isEqualTo("/home/project\nbuilder");

            Path map = Files.createDirectories(root.resolve("map-" + principal + "/key"))
                    .getParent();
            DesiredTask.Builder automounted = inContainer("layout:v1", task(principal, UNTIL_GO + "cat /map/key/file"));
            automounted
                    .getGroupBuilder()
                    .addMountsBuilder()
                    .setSource(map.toString())
                    .setTarget("/map");
            String id = run(automounted);
            share.run("cd " + map + "; mount -t tmpfs late key; echo mounted >key/file");
            proceed(id);
            await("its end", () -> TaskStates.isFinal(leader.state(id)));
            assertThat(printed(id, "stdout")).endsWith("mounted");
        }
        leader.want();
        await(
                "no container left",
                () -> Objects.requireNonNull(
                                        root.resolve("data/containers").toFile().list())
                                .length
                        == 0);
    }

    @Test
    void aTaskOfASharedAccountWaitsForItsViewOfTheCheckpoints() throws IOException {
        startAgent("OFF");
        share.stop();
        String bob = want(task("bob", "ls /mnt/checkpoints/tenants"));
        run(task("alice", "true"));
        await(
                "its wait",
                () -> leader.waits.stream().anyMatch(wait -> wait.getMessage().equals("the file system of /mnt")));

        share.resume();

        program.awaitState(bob, TaskState.TASK_STATE_SUCCEEDED);
        assertThat(printed(bob, "stdout")).isEqualTo("of-bob");
    }

    @Test
    void anOutageHoldsUpOnlyTheTasksThatNeedTheShare() throws IOException {
        moreDriverKeys = ", waitForCheckpointDir: false";
        startAgent("OFF");
        String trainer = run(checkpointsAt("", task("alice", UNTIL_GO + ": >$SURESTATE_CHECKPOINT_DIR/5")));
        DesiredTask.Builder printing = task("alice", UNTIL_GO + "echo result");
        printing.getGroupBuilder().setOutput("/mnt/home/log");
        String printer = run(printing);
        DesiredTask.Builder holding = task("alice", "exec 3>/mnt/home/open" + READY);
        String unkillable = run(holding);
        String bystander = run(task("alice", "true" + READY));

        share.stop();
        proceed(trainer);
        proceed(printer);
        want(holding.setStop(true));
        String waiting = want(checkpointsAt("/mnt/home", task("alice", "true")));
        run(task("", "true"));
        run(task("alice", "true"));
        assertThat(printed(run(task("bob", "! ls /mnt/checkpoints/tenants/of-carol")), "stderr"))
                .contains("/mnt does not answer", "Permission denied");
        leader.ask(ExecOrder.newBuilder()
                .setStreamId("e")
                .setAllocationId(bystander)
                .setStart(ExecStart.newBuilder().addCommand("touch").addCommand("entered"))
                .build());
        await(
                "a command in a running task",
                () -> Files.exists(root.resolve("data/tasks/" + bystander + "/work/entered")));
        await(
                "the conditions",
                () -> conditions()
                        .keySet()
                        .containsAll(List.of("filesystem:/mnt", "filesystem:checkpointDir", "unkillable")));
        assertThat(conditions().get("unkillable"))
                .contains("job-3", "(sleep", "does not exit after SIGKILL")
                .doesNotContain("other task");
        assertThat(leader.state(unkillable)).isEqualTo(TaskState.TASK_STATE_STOPPING);
        assertThat(leader.waits).extracting(StageWait::getMessage).containsExactly("the file system of /mnt");

        share.resume();
        List.of(trainer, printer, waiting).forEach(id -> program.awaitState(id, TaskState.TASK_STATE_SUCCEEDED));
        program.awaitState(unkillable, TaskState.TASK_STATE_CANCELLED);
        assertThat(leader.report(trainer).getCheckpointStep()).isEqualTo(5);
        assertThat(share.onServer("home/log")).hasContent("ready\nresult");
        await("the end of the condition", () -> !conditions().containsKey("filesystem:/mnt"));
    }

    /** A pipe without a writer stands in for each file whose read takes a lock of the process. */
    private void hang(long pid) throws Exception {
        share.run("cd " + root
                + "; mkfifo $$; for file in environ cmdline stat smaps_rollup io; do mount --bind $$ /proc/" + pid
                + "/$file; done");
    }

    @Test
    void hungProcessesDelayNeitherTheAgentNorItsRestartNorTheWatchdog() throws Exception {
        startAgent("OFF");
        String brief = run(task("", UNTIL_GO + "true"));
        DesiredTask.Builder stopped = task("", "trap '' TERM" + READY);
        hang(leader.report(run(stopped)).getPid());
        long bystander = leader.report(run(task("", "true" + READY))).getPid();
        hang(bystander);
        proceed(brief);
        program.awaitState(brief, TaskState.TASK_STATE_SUCCEEDED);
        program.kill();
        startAgent("OFF");
        program.awaitState(want(stopped.setStop(true)), TaskState.TASK_STATE_CANCELLED);

        // These are its leader, a child in another session, and a daemon that only its token gives away.
        String guarded = run(task("", "echo $$; setsid sleep 600 & echo $!; (setsid sleep 600 & echo $!)" + READY)
                .setOnLeaseEnd(LeaseEnd.LEASE_END_STOP));
        List<Long> processes =
                printed(guarded, "stdout").lines().limit(3).map(Long::valueOf).toList();
        String unkillable = run(task("", "exec 3>/mnt/home/open" + READY).setOnLeaseEnd(LeaseEnd.LEASE_END_STOP));
        hang(processes.get(0));
        hang(processes.get(1));
        share.stop();
        program.kill();
        expireLease();
        await("the end of the guarded task", () -> processes.stream().noneMatch(RealProcesses::lives));
        assertThat(lives(bystander)).isTrue();
        Path beat = root.resolve("data/keeper/beat");
        long before = AgentProgram.firstNumber(beat);
        await("a watchdog that goes on", () -> AgentProgram.firstNumber(beat) > before);
        assertThat(lives(leader.report(unkillable).getPid())).isTrue();
    }

    private void expireLease() throws IOException {
        Path state = root.resolve("data/keeper/state");
        Files.writeString(state, Files.readString(state).replaceFirst("\\d+", "1"));
        Files.delete(root.resolve("data/keeper/deadline"));
    }

    @Test
    void aStartThatIsGivenUpInAnOutageLeavesTheStepsOfTheNextAttempt() throws IOException {
        Path step = share.directory("checkpoints/job/main/0", 0, 0777).resolve("9");
        Files.createFile(step);
        try (FileHelpers helpers = new FileHelpers(LauncherScripts.install(root.resolve("lib")), true)) {
            CompletableFuture<Void> givenUp = new CompletableFuture<>();
            share.stop();
            CompletableFuture<Void> start =
                    CompletableFuture.runAsync(() -> setAside(helpers, givenUp), RealProcesses.THREADS);
            await("a helper with the task's token", () -> {
                ProcessSnapshot all = RealProcesses.TABLE.scan();
                return all.tokens(all.all()).containsValue(root.toString());
            });
            givenUp.complete(null);
            await("the end of the start", start::isCompletedExceptionally);
            share.resume();
            assertThat(step).exists();
            setAside(helpers, new CompletableFuture<>());
            assertThat(step).doesNotExist();
        }
    }

    private void setAside(FileHelpers helpers, CompletableFuture<Void> givenUp) {
        try {
            helpers.changeForTask(
                    root.toString(),
                    givenUp,
                    "checkpoints",
                    share.mountPoint().resolve("checkpoints"),
                    List.of("job/main/0", "anonymous", "", "0", "1", root.toString()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
