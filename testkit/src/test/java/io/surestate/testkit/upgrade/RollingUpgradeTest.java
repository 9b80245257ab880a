package io.surestate.testkit.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.RaiseFeatureLevelRequest;
import io.surestate.api.v1.RequestHeader;
import io.surestate.client.SurestateException;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.CommandOutput;
import io.surestate.testkit.cluster.Digests;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.SubmitLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The programs of the last release are replaced by those of this version, one after another, while clients submit jobs and a task runs. */
class RollingUpgradeTest {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String AGENT = "n1";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    @Tag("safety")
    @Tag("upgrades")
    void lastReleaseIsReplacedUnderLoad() throws Exception {
        upgradeUnderLoad(false);
    }

    @Test
    @Tag("upgrades")
    void lastReleaseCanReturnUntilTheRaise() throws Exception {
        upgradeUnderLoad(true);
    }

    private void upgradeUnderLoad(boolean returnsOnce) throws Exception {
        String released = Release.newest().classPath();
        ClusterLayout layout = ClusterLayout.of(directory, 3).withShortLog(200);
        try (ProcessCluster cluster = ProcessCluster.start(layout, released);
                Api api = Api.of(layout)) {
            cluster.useClassPath(AGENT, released);
            cluster.startAgent(AGENT, "0-1", "1Gi");
            await().atMost(SOON).ignoreExceptions().until(() -> api.readyNodes() == 1);
            Path end = directory.resolve("end");
            api.submit(Api.shellJob("service", 1, "while [ ! -e " + end + " ]; do sleep 0.1; done"));
            awaitPhase(api, "service", JobPhase.JOB_PHASE_RUNNING);

            SubmitLoad load = new SubmitLoad(layout, 1);
            try (load) {
                load.awaitMore(100);
                int leader = leader(api);
                for (int step = 1; step <= 3; step++) {
                    assertRaiseRefused(api);
                    replaceServer(cluster, (leader + step) % 3, cluster::useOwnClassPath);
                    load.awaitMore(100);
                    assertListsNoRunningJobAsWaiting(layout, (leader + step) % 3);
                    changeTenantsAndReservations(layout, "t" + step);
                    changeResources(layout, "r" + step);
                    changeServicesAndConsumables(layout, "s" + step);
                    changeClassesAndMembers(layout, "c" + step);
                    changeManyJobsAndQueueSettings(layout, "b" + step);
                    changeDomainWaitsAndCordons(layout, "d" + step);
                    Digests.awaitEqual(layout);
                }
                replaceAgent(cluster, cluster::useOwnClassPath);
                awaitJobOnAgent(api, "upgraded");

                if (returnsOnce) {
                    replaceAll(cluster, load, name -> cluster.useClassPath(name, released));
                    awaitJobOnAgent(api, "returned");
                    assertThat(api.status().getMeta().getFeatureLevel()).isEqualTo(FeatureLevels.OLDEST_SERVED);
                    Digests.awaitEqual(layout);

                    replaceAll(cluster, load, cluster::useOwnClassPath);
                }

                assertThat(raise(api)).isEqualTo(FeatureLevels.NEWEST);
                load.awaitMore(100);
            }
            Files.createFile(end);
            awaitPhase(api, "service", JobPhase.JOB_PHASE_SUCCEEDED);
            assertThat(api.job("service").getJob().getStatus().getAttempt()).isEqualTo(1);
            assertThat(load.acknowledged().entrySet().stream().limit(300).toList())
                    .allSatisfy(one ->
                            assertThat(api.job(one.getKey()).getJob().getUid()).isEqualTo(one.getValue()));
            Digests.awaitEqual(layout);
            assertReleasedServerStops(cluster, released, api);
        }
    }

    /** A leader of the last release would ignore this filter. */
    private static void assertListsNoRunningJobAsWaiting(ClusterLayout layout, int server) {
        ListJobsRequest request = ListJobsRequest.newBuilder()
                .setIncludeWaitReasons(true)
                .setFilter(JobFilter.newBuilder().setNamePrefix("service").setWaiting(true))
                .build();
        try (Api api = new Api(List.of(layout.endpoint(server)))) {
            assertThat(api.client()
                            .call(JobsGrpc.getListJobsMethod(), request, SOON)
                            .getJobsList())
                    .isEmpty();
        }
    }

    /** Old and new servers must store the same rows for these, and the same refusals. */
    private static void changeTenantsAndReservations(ClusterLayout layout, String name) {
        Map<String, Integer> codes = new LinkedHashMap<>();
        codes.put("tenant create NAME --guaranteed gpu=2", 0);
        codes.put("tenant create NAME-child --parent NAME --guaranteed gpu=3", 1);
        codes.put("tenant create NAME-child --parent NAME", 0);
        codes.put("tenant set NAME --parent NAME-child", 1);
        codes.put("tenant delete NAME", 1);
        codes.put("tenant delete NAME-child", 0);
        codes.put("reservation create NAME --nodes n1 --start 2099-01-01T00:00:00Z --duration 1h", 0);
        codes.put("reservation create NAME-bad --nodes absent --duration 1h", 1);
        assertExitCodes(layout, name, codes);
    }

    private void changeResources(ClusterLayout layout, String name) throws IOException {
        Path file = Files.writeString(directory.resolve(name + ".yaml"), """
                pool: {name: NAME, nodes: [NAME-node]}
                ---
                budget: {name: NAME, nodeSelector: [hall=NAME], limit: 100kW}
                ---
                fabricpool: {name: NAME, type: STORAGE, capacity: 1Ti, domain: {rack: NAME}}
                """.replace("NAME", name));
        Map<String, Integer> codes = new LinkedHashMap<>();
        codes.put("apply -f " + file, 0);
        codes.put("delete budget NAME", 0);
        assertExitCodes(layout, name, codes);
    }

    private void changeServicesAndConsumables(ClusterLayout layout, String name) throws IOException {
        Path file = Files.writeString(directory.resolve(name + ".yaml"), """
                service: {name: NAME, replicas: 1, template: {command: sleep 3600, ports: [http], resources: {cpu: 100m, memory: 16Mi}}}
                ---
                consumable: {name: licenses/NAME, total: 2}
                """.replace("NAME", name));
        Map<String, Integer> codes = new LinkedHashMap<>();
        codes.put("apply -f " + file, 0);
        codes.put("service scale NAME --replicas 2", 0);
        codes.put("delete service NAME", 0);
        codes.put("delete consumable licenses/NAME", 0);
        assertExitCodes(layout, name, codes);
    }

    private void changeClassesAndMembers(ClusterLayout layout, String name) throws IOException {
        Path file = Files.writeString(directory.resolve(name + ".yaml"), """
                jobclass: {name: NAME, qos: true, perUser: {submittedJobs: 1}}
                ---
                tenant: {name: NAME, members: {groups: [NAME]}}
                """.replace("NAME", name));
        Map<String, Integer> codes = new LinkedHashMap<>();
        codes.put("apply -f " + file, 0);
        codes.put("job run --name NAME --qos NAME --hold -- true", 0);
        codes.put("job run --name NAME-more --qos NAME --hold -- true", 1);
        codes.put("job cancel NAME", 0);
        codes.put("job requeue NAME --finished", 0);
        assertExitCodes(layout, name, codes);
    }

    private static void changeManyJobsAndQueueSettings(ClusterLayout layout, String name) {
        Map<String, Integer> codes = new LinkedHashMap<>();
        codes.put("job run --name NAME --array 1-5 --hold -- true", 0);
        codes.put("slurm scancel NAME_1 NAME_2 NAME_4", 0);
        codes.put("cluster queue --user-fair-share true", 0);
        codes.put("delete queuesettings cluster", 0);
        assertExitCodes(layout, name, codes);
    }

    private static void changeDomainWaitsAndCordons(ClusterLayout layout, String name) {
        Map<String, Integer> codes = new LinkedHashMap<>();
        codes.put("cluster queue --domain-wait 5m", 0);
        codes.put("job run --name NAME --no-requeue --domain-wait 1m --hold -- true", 0);
        codes.put("node cordon n1 --reason NAME", 0);
        codes.put("node uncordon n1", 0);
        codes.put("node cordon n1 absent --owner NAME", 1);
        codes.put("node uncordon n1 --owner NAME", 0);
        codes.put("job cancel NAME", 0);
        codes.put("delete queuesettings cluster", 0);
        assertExitCodes(layout, name, codes);
    }

    private static void assertExitCodes(ClusterLayout layout, String name, Map<String, Integer> codes) {
        String servers = layout.endpoints().stream().map(Object::toString).collect(Collectors.joining(","));
        codes.forEach((line, code) -> {
            CommandOutput done =
                    CommandOutput.of(servers, ("--timeout 2m " + line.replace("NAME", name)).split(" ", -1));
            assertThat(done.code()).as(line + ": " + done.err()).isEqualTo(code);
        });
    }

    private static void replaceServer(ProcessCluster cluster, int server, Consumer<String> install) {
        cluster.stopServer(server);
        install.accept("s" + (server + 1));
        cluster.restartServer(server);
    }

    private static void replaceAgent(ProcessCluster cluster, Consumer<String> install) {
        cluster.stopAgent(AGENT);
        install.accept(AGENT);
        cluster.restartAgent(AGENT);
    }

    private static void replaceAll(ProcessCluster cluster, SubmitLoad load, Consumer<String> install) {
        for (int server = 0; server < 3; server++) {
            replaceServer(cluster, server, install);
            load.awaitMore(20);
            Digests.awaitEqual(cluster.layout());
        }
        replaceAgent(cluster, install);
    }

    private static void awaitJobOnAgent(Api api, String name) {
        Job.Builder job = Api.shellJob(name, 1, "true").toBuilder();
        // It comes before the load, and ends before the reservations begin.
        job.getSpecBuilder().setPriority(100).setTimeLimitMillis(SOON.toMillis());
        api.submit(job.build());
        awaitPhase(api, name, JobPhase.JOB_PHASE_SUCCEEDED);
    }

    /** It stops at the first entry of the new level, which an idle cluster does not write by itself. */
    private static void assertReleasedServerStops(ProcessCluster cluster, String released, Api api) throws Exception {
        cluster.stopServer(0);
        cluster.useClassPath("s1", released);
        cluster.restartServer(0);
        api.submit(Api.shellJob("next-entry", 1, "true"));
        assertThat(cluster.awaitServerEnd(0)).isNotZero();
        assertThat(Files.readString(cluster.log("s1"))).contains("upgrade this server");
    }

    private static int leader(Api api) {
        return Integer.parseInt(api.status().getLeaderId().substring(1)) - 1;
    }

    private static int raise(Api api) {
        return api.client()
                .call(
                        ClusterGrpc.getRaiseFeatureLevelMethod(),
                        RaiseFeatureLevelRequest.newBuilder()
                                .setHeader(RequestHeader.newBuilder()
                                        .setRequestId(UUID.randomUUID().toString()))
                                .setLevel(FeatureLevels.NEWEST)
                                .build(),
                        SOON)
                .getMeta()
                .getFeatureLevel();
    }

    /** The leader refuses because it does not know this level, or because another server does not support it. */
    private static void assertRaiseRefused(Api api) {
        assertThatThrownBy(() -> raise(api))
                .isInstanceOfSatisfying(
                        SurestateException.class,
                        refused -> assertThat(refused.code())
                                .isIn(ErrorCode.ERROR_CODE_INVALID_ARGUMENT, ErrorCode.ERROR_CODE_ILLEGAL_STATE));
    }

    private static void awaitPhase(Api api, String job, JobPhase phase) {
        await().atMost(SOON)
                .ignoreExceptions()
                .until(() -> api.job(job).getJob().getStatus().getPhase() == phase);
    }
}
