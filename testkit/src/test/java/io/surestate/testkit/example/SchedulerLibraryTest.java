package io.surestate.testkit.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.Tokens;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListHistoryRequest;
import io.surestate.api.v1.Task;
import io.surestate.daemon.ServiceManager;
import io.surestate.manifest.config.ConfigFile;
import io.surestate.server.ServerAssembly;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.server.config.ServerConfig;
import io.surestate.server.datadir.FirstStart;
import io.surestate.server.datadir.RestoreAssembly;
import io.surestate.server.replication.disk.Directories;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.JvmCluster;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.tls.TlsFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Both scheduler libraries, mostly with the manual's example, on real servers. */
@Tag("scheduling")
class SchedulerLibraryTest extends SchedulerFixture {
    @ParameterizedTest
    @EnumSource(names = {"JAVA", "DEBIAN_PYTHON"})
    void packsByRack(Library library) throws Exception {
        List<String> command = library.rackPack();
        scheduler = "rack-pack";
        startServers(1);
        closing(ProcessCluster.of(layout)).startFakeNodes("fakes", "4xnvl72");
        await().atMost(SOON).ignoreExceptions().until(() -> api.readyNodes() == 72);
        String tray = FOREVER + ", resources: {cpu: 1, memory: 1Gi, devices: [{kind: GPU, count: 4}]}, count: ";
        String wide = submit("wide", "topology: {within: nvlink}", tray + 19);
        String apart = submit("apart", "", tray + "2, topology: {spread: nvlink}");
        String sliced = submit("sliced", "", tray + "32, topology: {sliceTasks: 16, sliceLevel: nvlink}");
        String pair = submit("pair", "", tray + 2);
        String split = submit("split", "", tray + 21);
        String whole = submit("whole", "", tray + "16, topology: {pack: nvlink, required: true}");
        String spread = submit("spread", "", FOREVER + ", count: 3, topology: {spread: node}");

        start(command, Map.of());

        awaitRacks(sliced, "0".repeat(16) + "1".repeat(16));
        awaitRacks(pair, "00");
        awaitRacks(split, "2".repeat(18) + "333");
        awaitRacks(spread, "000");
        assertThat(nodesOf(spread)).doesNotHaveDuplicates();
        List.of(wide, whole).forEach(uid -> awaitReason(uid, "no nvlink has room"));
        awaitReason(apart, "spreads only over nodes");
        ssctl("job cancel sliced");
        awaitPhase(whole, JobPhase.JOB_PHASE_RUNNING);
    }

    /** Each digit is the rack of one rank. */
    private void awaitRacks(String uid, String racks) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(nodesOf(uid))
                        .map(node -> "" + Integer.parseInt(node.replaceAll("\\D", "")) / 18)
                        .containsExactly(racks.split("")));
    }

    @ParameterizedTest
    @EnumSource
    void placesEveryKindOfJobWithoutAConflict(Library library) throws Exception {
        List<String> command = library.bestFit();
        startServers(1);
        List<String> nodes = startNodes(4);
        // These meet in the first round, in which the helpers and the built-in placer must not choose the same devices.
        String held = submit("held", "held: true", BRIEFLY);
        List<String> uids = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            uids.add(submit("whole-" + i, "tenant: t" + i, WHOLE_NODE + ", " + BRIEFLY));
            uids.add(submit("spread-" + i, "", "count: 2, topology: {spread: node}, " + WHOLE_NODE + ", " + BRIEFLY));
        }
        uids.add(submit("array", "array: {indices: 0-19, maxRunning: 5}", WHOLE_NODE + ", " + BRIEFLY));
        uids.add(submit("after", "dependencies: {afterOk: [array]}", BRIEFLY));
        uids.add(submit("exclusive", "", "exclusive: true, " + BRIEFLY));
        String shares = submit(
                "shares",
                "priority: 1",
                "count: 3, nodeSelector: ['name=%s|!name', 'name!=%s'], %s, %s"
                        .formatted(
                                nodes.get(2),
                                nodes.get(0),
                                "resources: {cpu: 300m, devices: [{kind: GPU, count: 1, share: 300m}]}",
                                BRIEFLY));
        uids.add(shares);
        String wide = submit("wide", "priority: 2", "count: 5, " + WHOLE_NODE);
        String apart = submit("apart", "priority: 2", "count: 5, topology: {spread: node}");

        SchedulerCopy copy = start(command, Map.of());

        uids.forEach(this::awaitSuccess);
        assertThat(job(shares).getTasksList()).extracting(Task::getNode).containsOnly(nodes.get(1));
        assertThat(api.client()
                        .call(
                                LedgerGrpc.getListHistoryMethod(),
                                ListHistoryRequest.newBuilder()
                                        .setJobUid(shares)
                                        .build(),
                                SOON)
                        .getChangesList())
                .extracting(allocation -> allocation.getClaim().getDevices(0).getOrdinal())
                .containsOnly(0);
        awaitReason(wide, "no node has room");
        assertThat(ssctl("job get wide")).contains("no node has room");
        awaitReason(apart, "node");
        assertThat(job(held).getJob().getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_PENDING);

        String elastic = submit("elastic", "", "count: 5, minCount: 2, " + WHOLE_NODE + ", " + BRIEFLY);
        awaitSuccess(elastic);

        // Three of four nodes: the gang can only move if it keeps two of its own.
        String gang = submit("gang", "tenant: physics, savesState: {}", "count: 3, " + WHOLE_NODE + ", " + FOREVER);
        String drained = await().atMost(SOON)
                .until(() -> nodesOf(gang), on -> on.size() == 3)
                .get(0);
        api.drain(drained, 0);
        await().atMost(SOON).until(() -> nodesOf(gang), on -> on.size() == 3 && !on.contains(drained));
        assertThat(job(gang).getJob().getStatus().getMoves()).isOne();
        // On an overloaded machine, a node may be suspected for a moment.
        assertThat(copy.log().lines().filter(line -> line.contains("is not placed") && !line.contains("SUSPECTED")))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA", "CURRENT_PYTHON"})
    void backsOffFromLimitsAndFindsTheNodeOutsideAReservation(Library library) throws Exception {
        List<String> command = library.bestFit();
        startServers(1);
        List<String> nodes = startNodes(4);
        ssctl("reservation create firmware --duration 1d --nodes " + String.join(",", nodes.subList(0, 3)));
        ssctl("tenant create small --max gpu=4");
        String over = submit("over", "tenant: small", WHOLE_NODE + ", " + BRIEFLY);
        String outside = submit("outside", "priority: 1", "resources: {cpu: 1}, " + FOREVER);
        String builtin = submit("builtin", "", "topology: {spread: node}, resources: {cpu: 1}, " + FOREVER);

        SchedulerCopy copy = start(command, Map.of());

        await().atMost(SOON).until(() -> nodesOf(outside).equals(nodes.subList(3, 4)));
        await().atMost(SOON).until(() -> nodesOf(builtin).equals(nodes.subList(3, 4)));
        assertThat(copy.log()).doesNotContain("job builtin is not placed");
        awaitReason(over, "quota");
        ssctl("tenant set small --max gpu=8");
        awaitSuccess(over);
        // Without a backoff, each refusal would cause the next.
        assertThat(copy.log().lines().filter(line -> line.contains("is not placed")))
                .hasSizeLessThan(50);
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA", "DEBIAN_PYTHON"})
    void anotherCopyTakesOver(Library library) throws Exception {
        List<String> command = library.bestFit();
        JvmCluster servers = startServers(3);
        startNodes(1);
        SchedulerCopy first = start(command, Map.of());
        first.awaitLog("is active");
        SchedulerCopy second = start(command, Map.of());
        second.awaitLog("stands by");
        awaitSuccess(submit("before", "", BRIEFLY));

        // The first server has their watches, whoever leads.
        int leader =
                await().atMost(SOON).until(servers::leader, Optional::isPresent).orElseThrow();
        servers.stop(leader);
        awaitSuccess(submit("new-leader", "", BRIEFLY));
        servers.restart(leader);
        servers.stop(0);
        awaitSuccess(submit("new-server", "", BRIEFLY));
        System.out.println("the first copy has kept its lease: " + !second.log().contains("is active"));

        await().atMost(SOON).until(() -> first.isActive() != second.isActive());
        SchedulerCopy active = first.isActive() ? first : second;
        SchedulerCopy standby = first.isActive() ? second : first;
        active.signal("STOP");
        awaitTakeover(library + " after SIGSTOP", "stopped");
        active.signal("CONT");
        await().atMost(SOON).until(() -> !active.isActive());
        standby.close();
        awaitTakeover(library + " after SIGKILL", "killed");
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA", "DEBIAN_PYTHON"})
    void preemptsAnElasticJobOfAnotherTenantAndRemembersItsRunTime(Library library) throws Exception {
        List<String> command = library.tiresias("0.01");
        scheduler = "tiresias";
        startServers(1);
        startNodes(2);
        SchedulerCopy copy = start(command, Map.of());
        String old = submit("old", "tenant: physics", "count: 2, minCount: 1, " + WHOLE_NODE + ", " + FOREVER);
        await().atMost(SOON).until(() -> nodesOf(old).size() == 2);

        awaitSuccess(submit("young", "tenant: biology", "count: 2, " + WHOLE_NODE + ", " + BRIEFLY));

        await().atMost(SOON).until(() -> !nodesOf(old).isEmpty());
        JobStatus status = job(old).getJob().getStatus();
        assertThat(status.getPreemptions()).isOne();
        // 16 GPUs have had a hundredth of a GPU hour after 2,250 ms; the library only estimates cluster time.
        assertThat(status.getEarlierAttemptsMillis()).isGreaterThan(2_000);
        assertThat(ssctl("job events old --tenant physics")).contains("young has had less GPU time");
        assertThat(copy.log()).doesNotContain("is not preempted");
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA", "DEBIAN_PYTHON"})
    void aCopyThatKeepsFailingYieldsToAHealthyOne(Library library) throws Exception {
        List<String> command = library.fifo();
        scheduler = "fifo";
        startServers(1);
        startNodes(1);
        start(command, Map.of()).awaitLog("is active");
        start(command, Map.of("IMMUNE", "1")).awaitLog("stands by");

        awaitSuccess(submit("poison", "", BRIEFLY));
    }

    @Test
    void aRoundThatOutlastsTheLeaseDecidesNothing() throws Exception {
        Path program = Files.writeString(directory.resolve("stops.py"), """
                import os, signal
                from surestate.scheduler import run
                def schedule(round):
                    round.place(round.jobs[0].tasks[0], round.nodes[0])
                    print("stopping", flush=True)
                    os.kill(os.getpid(), signal.SIGSTOP)
                run("best-fit", schedule)
                """);
        List<String> command = Library.DEBIAN_PYTHON.python(program.toString());
        startServers(1);
        startNodes(1);
        String uid = submit("one", "", BRIEFLY);
        SchedulerCopy stopped = start(command, Map.of());
        stopped.awaitLog("stopping");
        start(Library.DEBIAN_PYTHON.bestFit(), Map.of());
        awaitSuccess(uid);

        stopped.signal("CONT");

        stopped.awaitLog("its decisions are dropped");
    }

    private void awaitTakeover(String label, String name) {
        long begun = System.nanoTime();
        String uid = submit(name, "", FOREVER);
        awaitPhase(uid, JobPhase.JOB_PHASE_RUNNING);
        System.out.println(label + ": placed in " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun) + " ms");
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA", "CURRENT_PYTHON"})
    void outlastsAnExceptionAndARestore(Library library) throws Exception {
        List<String> command = library.fifo();
        scheduler = "fifo";
        JvmCluster servers = startServers(1);
        startNodes(1);
        String before = submit("before", "", WHOLE_NODE + ", " + FOREVER);
        String poison = submit("poison", "", BRIEFLY);
        SchedulerCopy copy = start(command, Map.of());
        awaitReason(before, "its scheduler has failed with Arithmetic");
        assertThat(copy.log()).contains("poison");
        api.cancel(poison);
        Path backup = directory.resolve("backup");
        awaitPhase(before, JobPhase.JOB_PHASE_RUNNING);
        ssctl("backup " + backup);
        String lost = submit("lost", "", WHOLE_NODE);
        awaitReason(lost, "first in line");

        servers.stop(0);
        String yaml = ConfigFile.write(layout.config(0)).replaceFirst("clusterId: .*", "clusterId: restored");
        ServerConfig config =
                ConfigFile.read(Files.writeString(directory.resolve("restored.yaml"), yaml), ServerConfig.class);
        Directories.delete(config.dataDir());
        new RestoreAssembly(config).restore(backup);
        closing(new ServerAssembly(config, FirstStart.REFUSED, Throwable::printStackTrace))
                .start(ServiceManager.ofThisProcess());
        use(layout);

        // It is first in line only if the scheduler has forgotten the job that the backup lacks.
        awaitReason(submit("later", "", WHOLE_NODE), "first in line");
        assertThat(copy.log()).contains("listing the cluster again");
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA", "DEBIAN_PYTHON"})
    void needsTheRoleSchedulerAndKeepsToItsTenant(Library library) throws Exception {
        List<String> command = library.bestFit();
        String admin = Tokens.generate();
        use(ClusterLayout.of(directory, 1).withDefaultTiming().secured(AuthConfig.withBootstrapToken(admin)));
        closing(JvmCluster.start(layout));
        closing(ProcessCluster.of(layout)).startAgent("n1", "0", "1Gi");
        String ca = layout.pki().ca().toString();
        variables.putAll(Map.of("SSCTL_CA", ca, "SSCTL_TOKEN", admin));
        Path token = Files.writeString(
                directory.resolve("token"), ssctl("token create mine --role scheduler --tenant physics"));
        String other = submit("other", "tenant: biology, priority: 1", "count: 1");
        String own = submit("own", "tenant: physics", "topology: {spread: node}");

        String viewer = ssctl("token create looks --role viewer").strip();
        SchedulerCopy refused = start(command, Map.of("SSCTL_CA", ca, "SSCTL_TOKEN", viewer));
        assertThat(refused.awaitExit()).isNotZero();
        assertThat(refused.log()).contains("PERMISSION_DENIED");

        SchedulerCopy bound = start(command, Map.of("SSCTL_CA", ca, "SSCTL_TOKEN_FILE", token.toString()));
        awaitSuccess(own);
        assertThat(bound.log()).doesNotContain("job other");
        assertThat(job(other).getJob().getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_PENDING);

        TlsFiles all = layout.pki().issue("CN=all,O=scheduler", TestPki.valid());
        start(
                command,
                Map.of(
                        "SSCTL_CA",
                        ca,
                        "SSCTL_CERT",
                        all.cert().toString(),
                        "SSCTL_KEY",
                        all.key().toString()));
        awaitSuccess(other);
        assertThat(ssctl("audit")).contains("CommitPlan").doesNotContain("PlaceGang");
    }

    @Test
    void aConnectionOfAPortalNamesItsPerson() throws Exception {
        Path program = Files.writeString(directory.resolve("portal.py"), """
                from surestate.scheduler import Connection, message
                print(Connection(on_behalf_of="ann").call("Access/WhoAmI", message("WhoAmIRequest")).identity.principal)
                """);
        List<String> command = Library.DEBIAN_PYTHON.python(program.toString());
        String admin = Tokens.generate();
        use(ClusterLayout.of(directory, 1).withDefaultTiming().secured(AuthConfig.withBootstrapToken(admin)));
        closing(JvmCluster.start(layout));
        String ca = layout.pki().ca().toString();
        variables.putAll(Map.of("SSCTL_CA", ca, "SSCTL_TOKEN", admin));
        String hub = ssctl("token create hub --role portal --tenant physics").strip();

        start(command, Map.of("SSCTL_CA", ca, "SSCTL_TOKEN", hub)).awaitLog("portal:hub:ann");
    }

    @ParameterizedTest
    @EnumSource(names = {"DEBIAN_PYTHON", "CURRENT_PYTHON"})
    void pythonStreamsConcurrentCommands(Library library) throws Exception {
        startServers(1);
        assertCommands(
                library, "stream", "streamed: ['AcknowledgeOutcomesRequest', 'SubmitJobRequest'] acknowledged: True");
    }

    private void assertCommands(Library library, String way, String expected) throws Exception {
        SchedulerCopy program = start(library.python("testkit/src/test/python/concurrent_commands.py", way), Map.of());
        assertThat(program.awaitExit()).as(program.log()).isZero();
        assertThat(program.log()).contains(expected);
    }
}
