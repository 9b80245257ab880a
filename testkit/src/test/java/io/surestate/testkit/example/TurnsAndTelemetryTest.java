package io.surestate.testkit.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.ClaimTurnsRequest;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.HoldState;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListHoldsRequest;
import io.surestate.api.v1.NodeReading;
import io.surestate.api.v1.SchedulersGrpc;
import io.surestate.api.v1.WatchTelemetryRequest;
import io.surestate.api.v1.WatchTelemetryResponse;
import io.surestate.client.AnswerStream;
import io.surestate.testkit.cluster.JvmCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Both scheduler libraries beside the built-in queue, and with telemetry, on real servers. */
@Tag("scheduling")
class TurnsAndTelemetryTest extends SchedulerFixture {
    private static final long GIGA = 1_000_000_000;

    private String submitBuiltin(String name, String jobFields, String groupFields) {
        String own = scheduler;
        scheduler = "default";
        String uid = submit(name, jobFields, groupFields);
        scheduler = own;
        return uid;
    }

    /** Submits jobs of one node each to the built-in scheduler. */
    private List<String> submitNodes(String name, int count, String timeLimit) {
        return IntStream.range(0, count)
                .mapToObj(
                        number -> submitBuiltin(name + number, "timeLimit: " + timeLimit, WHOLE_NODE + ", " + FOREVER))
                .toList();
    }

    private JobStatus status(String uid) {
        return job(uid).getJob().getStatus();
    }

    private void awaitClaim(String uid, boolean claimed) {
        await().atMost(SOON).until(() -> status(uid).hasTurn() == claimed);
    }

    private void cancel(String uid) {
        api.cancel(uid);
        awaitPhase(uid, JobPhase.JOB_PHASE_CANCELLED);
    }

    private static void changeLeader(JvmCluster servers) {
        servers.stop(
                await().atMost(SOON).until(servers::leader, Optional::isPresent).orElseThrow());
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA", "DEBIAN_PYTHON"})
    void aGangGetsItsRackBeforeTheBuiltInQueueThroughAChangeOfLeader(Library library) throws Exception {
        List<String> command = library.bestFit();
        JvmCluster servers = startServers(3);
        startNodes(4);
        List<String> running = submitNodes("running", 4, "1h");
        running.forEach(uid -> awaitPhase(uid, JobPhase.JOB_PHASE_RUNNING));
        List<String> waiting = submitNodes("waiting", 4, "2h");
        String gang =
                submit("gang", "priority: 100, topology: {within: rack}", "count: 4, " + WHOLE_NODE + ", " + FOREVER);
        SchedulerCopy copy = start(command, Map.of());
        awaitClaim(gang, true);
        await().atMost(SOON).until(() -> ssctl("queue").contains("gang"));

        running.subList(0, 3).forEach(this::cancel);
        changeLeader(servers);
        cancel(running.get(3));

        awaitPhase(gang, JobPhase.JOB_PHASE_RUNNING);
        assertThat(waiting).allMatch(uid -> status(uid).getPhase() == JobPhase.JOB_PHASE_PENDING);
        assertThat(copy.log()).doesNotContain("has failed");
    }

    @Test
    @Tag("smoke")
    void aClaimEndsWithTheLease() throws Exception {
        List<String> command = Library.JAVA.bestFit();
        startServers(1);
        startNodes(2);
        awaitPhase(submitNodes("running", 1, "1h").get(0), JobPhase.JOB_PHASE_RUNNING);
        String gang = submit("gang", "priority: 1, topology: {within: rack}", "count: 2, " + WHOLE_NODE);
        SchedulerCopy copy = start(command, Map.of());
        awaitClaim(gang, true);
        String behind = submitNodes("behind", 1, "2h").get(0);
        await().atMost(SOON).until(() -> job(behind).getPendingReason().contains("gang"));
        ClaimTurnsRequest stranger = ClaimTurnsRequest.newBuilder()
                .setScheduler(scheduler)
                .setHolder("stranger")
                .addWithdraw(gang)
                .build();
        assertThatThrownBy(() -> api.client().call(SchedulersGrpc.getClaimTurnsMethod(), stranger, SOON))
                .hasMessageContaining("the copy that has the lease");

        copy.close();

        awaitPhase(behind, JobPhase.JOB_PHASE_RUNNING);
        assertThat(status(gang).hasTurn()).isFalse();
    }

    @Test
    void aFunctionThatGivesThePlacerItsOwnOrderKeepsIt() throws Exception {
        Path program = Files.writeString(directory.resolve("youngest.py"), """
                from surestate.scheduler import run
                run("best-fit", lambda round: [round.place_builtin(job) for job in reversed(round.jobs)])
                """);
        List<String> command = Library.DEBIAN_PYTHON.python(program.toString());
        startServers(1);
        startNodes(2);
        List<String> running = submitNodes("running", 2, "1h");
        running.forEach(uid -> awaitPhase(uid, JobPhase.JOB_PHASE_RUNNING));
        List<String> waiting = List.of(
                submit("older", "", WHOLE_NODE + ", " + FOREVER), submit("younger", "", WHOLE_NODE + ", " + FOREVER));
        start(command, Map.of());
        waiting.forEach(uid -> awaitReason(uid, "0 of 1 tasks fit"));
        assertThat(waiting).noneMatch(uid -> status(uid).hasTurn());

        cancel(running.get(0));

        awaitPhase(waiting.get(1), JobPhase.JOB_PHASE_RUNNING);
        assertThat(status(waiting.get(0)).getPhase()).isEqualTo(JobPhase.JOB_PHASE_PENDING);
    }

    @Test
    void aTurnThatTheFunctionDeclinesGoesToTheNextJob() throws Exception {
        Path program = Files.writeString(directory.resolve("declines.py"), """
                from surestate.scheduler import run
                run("best-fit", lambda round: [round.claim_turn(job) for job in round.jobs])
                """);
        List<String> command = Library.DEBIAN_PYTHON.python(program.toString());
        startServers(1);
        startNodes(1);
        String running = submitNodes("running", 1, "1h").get(0);
        awaitPhase(running, JobPhase.JOB_PHASE_RUNNING);
        String declined = submit("declined", "priority: 1", WHOLE_NODE);
        String next = submitNodes("next", 1, "1h").get(0);
        start(command, Map.of());
        awaitClaim(declined, true);

        cancel(running);

        awaitPhase(next, JobPhase.JOB_PHASE_RUNNING);
        assertThat(job(declined).getPendingReason()).contains("has let 1 turn pass");
        assertThat(api.client()
                        .call(LedgerGrpc.getListHoldsMethod(), ListHoldsRequest.getDefaultInstance(), SOON)
                        .getHoldsList())
                .map(Hold::getState)
                .containsExactly(HoldState.HOLD_STATE_RELEASED);
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA", "DEBIAN_PYTHON"})
    void aTurnKeepsToQuotasAndAdvanceReservationsAndIsExplained(Library library) throws Exception {
        List<String> command = library.byTelemetry("bandwidth");
        scheduler = "bandwidth";
        startServers(1);
        List<String> nodes = startNodes(6);
        ssctl("tenant create small --max gpu=8");
        ssctl("reservation create firmware --duration 1d --nodes " + String.join(",", nodes.subList(0, 4)));
        start(command, Map.of());

        String elastic = submit("elastic", "tenant: small", "count: 4, minCount: 1, " + WHOLE_NODE + ", " + FOREVER);
        assertThat(await().atMost(SOON).until(() -> nodesOf(elastic), on -> !on.isEmpty()))
                .hasSize(1)
                .isSubsetOf(nodes.subList(4, 6));

        String wide = submit("wide", "timeLimit: 1h", "count: 3, " + WHOLE_NODE);
        await().atMost(SOON).until(() -> job(wide).getPendingReason().contains("firmware"));
        assertThat(ssctl("job explain wide")).contains("firmware", "Queue position");
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA", "DEBIAN_PYTHON"})
    void trainingGetsTheMostFreeBandwidthAndBatchTheLeast(Library library) throws Exception {
        List<String> command = library.byTelemetry("bandwidth");
        scheduler = "bandwidth";
        startServers(1);
        List<String> nodes = startNodes(3);
        String on = "nodeSelector: ['name=%s'], env: {FAKE_RUN_MILLIS: '3600000', FAKE_NETWORK_USE: '%d'}%s";
        submitBuiltin("traffic", "", on.formatted(nodes.get(0), 40, ""));
        submitBuiltin("allocated", "", on.formatted(nodes.get(2), 0, ", resources: {network: 350Gbps}"));
        awaitReading(nodes.get(0), reading -> reading.getFreeBitsPerSecond() <= 240 * GIGA);
        awaitReading(nodes.get(2), reading -> reading.getFreeBitsPerSecond() == 50 * GIGA);
        start(command, Map.of());

        String gpu = "resources: {devices: [{kind: GPU, count: 1}]}, " + FOREVER;
        String training = submit("training", "type: AI_TRAINING", gpu);
        String batch = submit("batch", "type: BATCH, tenant: physics", gpu);

        await().atMost(SOON).untilAsserted(() -> assertThat(nodesOf(training)).containsExactly(nodes.get(1)));
        await().atMost(SOON).untilAsserted(() -> assertThat(nodesOf(batch)).containsExactly(nodes.get(2)));
    }

    private void awaitReading(String node, Predicate<NodeReading> wanted) {
        try (AnswerStream<WatchTelemetryResponse> stream = api.client().stream(
                SchedulersGrpc.getWatchTelemetryMethod(), WatchTelemetryRequest.getDefaultInstance(), SOON)) {
            await().atMost(SOON)
                    .until(() -> stream.next().getReadingsList().stream()
                            .anyMatch(reading -> reading.getNode().equals(node) && wanted.test(reading)));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA", "DEBIAN_PYTHON"})
    void anUnimportantJobLeavesAHotNodeAlsoUnderANewLeader(Library library) throws Exception {
        List<String> command = library.byTelemetry("cooling");
        scheduler = "cooling";
        JvmCluster servers = startServers(3);
        startNodes(2);
        start(command, Map.of());
        String minor = submit("minor", "", "resources: {cpu: 1}, " + FOREVER);
        String node = await().atMost(SOON)
                .until(() -> nodesOf(minor), on -> !on.isEmpty())
                .get(0);
        changeLeader(servers);

        String important = submit(
                "important",
                "priority: 1",
                "nodeSelector: ['name=" + node + "'], env: {FAKE_RUN_MILLIS: '3600000', FAKE_TEMPERATURE: '90'}");

        await().atMost(SOON).until(() -> nodesOf(minor), on -> !on.isEmpty() && !on.contains(node));
        assertThat(ssctl("job events minor")).contains("its node is hot");
        assertThat(nodesOf(important)).containsExactly(node);
        assertThat(status(important).getPreemptions()).isZero();
    }
}
