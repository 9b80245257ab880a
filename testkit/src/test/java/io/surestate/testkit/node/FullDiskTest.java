package io.surestate.testkit.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Task;
import io.surestate.client.SurestateException;
import io.surestate.daemon.Program;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server and an agent share a small file system, which jobs fill. */
@Tag("agent")
class FullDiskTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Program SHELL = new Program("sh", Program.Bounds.ofSystem(PATIENCE));
    private static final String DD = "dd if=/dev/zero bs=1M ";
    private static final String ISOLATED = "drivers: {accounts: {admin: nobody}}";
    private static final String OWN_ACCOUNT = "drivers: {accounts: {admin: root}, isolateJobs: false}";

    @TempDir
    Path disk;

    private ProcessCluster cluster;
    private Api admin;

    private void start(String drivers) throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can mount");
        SHELL.execute(List.of("-c", "mount -t tmpfs -o size=600m,nr_inodes=60k,mode=755 tmpfs $0", disk.toString()));
        // The lease outlasts a frozen agent and two restarts of the server, however slow the machine is.
        ClusterLayout layout =
                ClusterLayout.of(disk, 1).withLongLease().secured(new AuthConfig(null, null, null, null, null, false));
        cluster = ProcessCluster.start(layout);
        admin = Api.of(layout);
        Files.writeString(
                disk.resolve("n1.yaml"),
                "clusterId: %s\nnodeName: n1\nservers: [\"%s\"]\ndataDir: %s\n%s%s\n"
                        .formatted(
                                ClusterLayout.CLUSTER_ID,
                                layout.endpoint(0),
                                cluster.agentDirectory("n1"),
                                layout.agentTls("n1"),
                                drivers));
        startAgent();
        await().atMost(PATIENCE.multipliedBy(3)).ignoreExceptions().until(() -> admin.readyNodes() == 1);
    }

    private void startAgent() {
        cluster.startAgentFrom(disk.resolve("n1.yaml"), "n1");
    }

    @AfterEach
    void stop() throws IOException {
        if (cluster != null) {
            admin.close();
            cluster.close();
        }
        SHELL.execute(List.of("-c", "umount -l $0; true", disk.toString()));
    }

    private void submit(String tenant, String name, String script) {
        Job.Builder job = Api.checkpointedJob(name, 1, script, "DISK", disk.toString()).toBuilder();
        job.getSpecBuilder().getRetryBuilder().setMaxAttempts(1);
        // The pages of a tmpfs count as the memory of their writer.
        job.getSpecBuilder()
                .getGroupsBuilder(0)
                .getResourcesBuilder()
                .setMemoryBytes(900 << 20)
                .setCpuMillicores(0);
        admin.inTenant(tenant).submit(job.build());
    }

    private Task run(String tenant, String name, String script) {
        submit(tenant, name, script);
        return await().atMost(PATIENCE)
                .until(
                        () -> admin.inTenant(tenant).job(name),
                        found -> found.getJob().getStatus().getFinishedMillis() != 0)
                .getTasks(0);
    }

    private Path result(String tenant, String name, int mebibytes) {
        Task task = run(tenant, name, DD + "of=result count=" + mebibytes);
        assertThat(task.getEndCode()).as(task.getReason()).isEqualTo(EndCode.END_CODE_COMPLETED);
        return cluster.agentDirectory("n1").resolve("tasks/" + task.getAllocationId() + "/work/result");
    }

    private List<String> deletions(String tenant, String name) {
        return admin.inTenant(tenant).events(name).stream()
                .filter(event -> event.getKind() == JobEventKind.JOB_EVENT_KIND_DATA_DELETED)
                .map(JobEvent::getMessage)
                .toList();
    }

    private void assertEvicted(String name, String script) {
        Task task = run("filler", name, script + "; sleep 600");
        assertThat(task.getEndCode()).as(task.getReason()).isEqualTo(EndCode.END_CODE_STORAGE_EXCEEDED);
        assertThat(task.getReason()).contains("filling the disk");
        assertThat(cluster.serverProcess(0).isAlive()).isTrue();
    }

    private void awaitRoom() {
        await().atMost(PATIENCE).until(() -> disk.toFile().getUsableSpace() > 80 << 20);
    }

    @Test
    @Tag("smoke")
    void theTaskThatFillsItsTmpIsStoppedAndATenantWithMoreKeepsItsResult() throws IOException {
        start(ISOLATED);
        Path result = result("vision", "large", 320);

        assertEvicted("tmp", DD + "of=/tmp/fill");

        awaitRoom();
        assertThat(result).hasSize(320 << 20);
    }

    @Test
    void everyWayToFillTheDiskCostsOnlyTheTaskThatDoesIt() throws IOException {
        start(ISOLATED);
        Path result = result("vision", "large", 320);
        submit("vision", "bystander", "while :; do date; sleep 0.1; done");
        List<String> ways = List.of(
                DD + "of=fill",
                DD + "of=/var/tmp/fill",
                "exec 3>fill; rm fill; " + DD + ">&3",
                "while :; do " + DD + "count=4 of=$(mktemp) 2>/dev/null; done",
                "fallocate -l $(($(stat -f -c '%a * %S' .))) fill",
                "seq 100000 | xargs touch");
        for (int way = 0; way < ways.size(); way++) {
            assertEvicted("way-" + way, ways.get(way));
            awaitRoom();
        }

        awaitDeletion("filler", "way-0", "its files were");
        assertEvicted("checkpoints", DD + "of=$SURESTATE_CHECKPOINT_DIR/fill");
        assertThat(result).hasSize(320 << 20);
        assertThat(admin.inTenant("vision")
                        .job("bystander")
                        .getJob()
                        .getStatus()
                        .getPhase())
                .isEqualTo(JobPhase.JOB_PHASE_RUNNING);
    }

    private Job load(int number) {
        return Api.checkpointedJob("load-" + number, 1, "true", "LOAD", "x".repeat(30_000));
    }

    /** The task has ended before the agent can act, and its file is not the agent's to delete. */
    @Test
    void aServerWorksOnWhenATaskTakesAllSpaceForGoodAndNoFurtherTaskGetsItsBallast() throws IOException {
        start(OWN_ACCOUNT);
        run("filler", "home", "fallocate -l $(($(stat -f -c '%a * %S' .))) $DISK/fill");
        await().atMost(PATIENCE).until(() -> admin.node("n1").toString().contains("bytes are free"));

        // These take more than the log has allocated in advance.
        for (int job = 0; job < 150; job++) {
            admin.submit(load(job));
        }

        assertThat(admin.job("load-0").getJob().getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_PENDING);
    }

    /** The agent is frozen, so that the disk stays full until the server has exited twice. */
    @Test
    void aServerThatLosesItsBallastTooRestartsWithAllItsJobsOnceTheAgentHasMadeRoom() throws IOException {
        start(OWN_ACCOUNT);
        submit(
                "filler",
                "all",
                "touch $DISK/up; until [ -e $DISK/go ]; do sleep 0.1; done; fallocate -l $(($(stat -f -c '%a * %S' .))) fill; touch $DISK/full; sleep 600");
        await().atMost(PATIENCE).until(() -> Files.exists(disk.resolve("up")));
        cluster.freezeAgent("n1");
        Files.createFile(disk.resolve("go"));
        await().atMost(PATIENCE)
                .until(() -> Files.exists(disk.resolve("full")) && disk.toFile().getUsableSpace() > 1 << 20);
        fillFromOutside(0);
        List<String> accepted = new ArrayList<>();
        try (Api impatient =
                new Api(cluster.layout().endpoints(), cluster.layout().admin(), Duration.ofSeconds(5))) {
            assertThatExceptionOfType(SurestateException.class).isThrownBy(() -> {
                while (accepted.size() < 10_000) {
                    Job job = load(accepted.size());
                    impatient.submit(job);
                    accepted.add(job.getName());
                }
            });
        }
        // After this code, systemd starts it again.
        assertThat(cluster.awaitServerEnd(0)).isEqualTo(70);
        fillFromOutside(0);
        cluster.restartServer(0);
        assertThat(cluster.awaitServerEnd(0)).isEqualTo(70);

        cluster.thawAgent("n1");
        awaitRoom();
        cluster.restartServer(0);

        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(
                                admin.inTenant("filler").job("all").getTasks(0).toString())
                        .contains("STORAGE_EXCEEDED"));
        assertThat(accepted).isNotEmpty().allMatch(name -> admin.job(name).hasJob());
    }

    @Test
    void aTaskOfTheAgentsAccountIsStoppedForItsLogsAndForFilesElsewhere() throws IOException {
        start(OWN_ACCOUNT);
        // What remains is less than a log keeps when it loses its start. It lets a task write a tenth of all data
        // before the disk is short.
        Path result = result("vision", "large", 450);

        assertEvicted("logs", "yes");
        awaitRoom();
        assertEvicted(
                "elsewhere", "mkdir $DISK/home; for i in $(seq 999); do " + DD + "count=8 of=$DISK/home/$i; done");

        await().during(Duration.ofSeconds(5))
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(result).hasSize(450 << 20));
    }

    @Test
    void tasksThatFillTheDiskOneAfterTheOtherFromElsewhereCostNobodyElseAResult() throws IOException {
        start(OWN_ACCOUNT);
        Path result = result("vision", "small", 50);

        // The node takes no further task below 16 MiB.
        for (int task = 0; disk.toFile().getUsableSpace() > 20 << 20; task++) {
            run("filler", "elsewhere-" + task, DD + "of=$DISK/big-" + task + "; sleep 3");
        }

        await().during(Duration.ofSeconds(5))
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(result).hasSize(50 << 20));
    }

    @Test
    void logsStayWholeUntilTheDiskFillsAndThenLoseTheirStart() throws IOException {
        start(OWN_ACCOUNT);
        Task whole = run("vision", "whole", DD + "count=150");
        Task endless = run("filler", "long", DD + "count=1500");

        assertThat(endless.getEndCode()).as(endless.getReason()).isEqualTo(EndCode.END_CODE_COMPLETED);
        assertThat(cluster.agentDirectory("n1").resolve("tasks/" + whole.getAllocationId() + "/out/stdout.000000000"))
                .hasSize(16 << 20);
        awaitDeletion("filler", "long", "the start of its logs was");
        assertThat(deletions("filler", "long")).hasSize(1);
    }

    @Test
    void aShortageTakesFromTheTenantThatHoldsTheMostAndItsJobGetsAnEvent() throws IOException {
        start(OWN_ACCOUNT);
        Path small = result("vision", "small", 100);
        Path large = result("speech", "large", 150);
        run("speech", "saved", DD + "of=$SURESTATE_CHECKPOINT_DIR/state count=150");
        cluster.killAgent("n1");
        fillFromOutside(15_000_000);
        startAgent();

        awaitDeletion("speech", "large", "its files were");
        assertThat(large).doesNotExist();
        assertThat(deletions("speech", "saved")).isEmpty();
        fillFromOutside(15_000_000);
        awaitDeletion("speech", "saved", "the job's checkpoints on this node were");
        assertThat(small).hasSize(100 << 20);
    }

    @Test
    void oldLogsLeaveOneEventForAllTasks() throws IOException {
        start(OWN_ACCOUNT + "\nretention: {age: 1s}");
        admin.inTenant("vision").submit(Api.shellJob("gang", 3, "echo text"));
        Path agent = cluster.agentDirectory("n1");

        await().atMost(PATIENCE)
                .until(() -> !deletions("vision", "gang").isEmpty()
                        && agent.resolve("tasks").toFile().list().length == 0
                        && agent.resolve("deletions").toFile().list().length == 0);

        assertThat(deletions("vision", "gang")).containsExactly("its logs were deleted after the node's retention.age");
    }

    private void fillFromOutside(long left) throws IOException {
        long bytes = disk.toFile().getUsableSpace() - left;
        if (bytes > 0) {
            SHELL.execute(List.of("-c", "fallocate -l " + bytes + " $(mktemp -p $0)", disk.toString()));
        }
    }

    private void awaitDeletion(String tenant, String job, String what) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(deletions(tenant, job))
                        .containsOnly(what + " deleted because the node's disk was nearly full"));
    }
}
