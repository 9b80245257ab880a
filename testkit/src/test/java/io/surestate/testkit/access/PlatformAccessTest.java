package io.surestate.testkit.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.surestate.api.Headers;
import io.surestate.api.v1.CommandsGrpc;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListAllocationsRequest;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.PlanNodeRequest;
import io.surestate.api.v1.StreamCommandsRequest;
import io.surestate.api.v1.StreamCommandsResponse;
import io.surestate.api.v1.StreamedResult;
import io.surestate.api.v1.WatchGrpc;
import io.surestate.api.v1.WatchRequest;
import io.surestate.api.v1.WatchResponse;
import io.surestate.cli.setup.SecretKeyFile;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.example.Repository;
import io.surestate.testkit.http.Http;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** What a portal and a holder of leases can do on three secured servers, and what they cannot. All calls go to a follower. */
@Tag("security")
@TestMethodOrder(MethodOrderer.MethodName.class)
class PlatformAccessTest {
    private static final String NODE = "fake-00000";

    private static Path directory;
    private static SecuredCluster cluster;
    private static IdleNodes nodes;
    private static String admin;
    private static String hub;
    private static String notebooks;

    @BeforeAll
    static void start(@TempDir Path temporary) {
        directory = temporary;
        SecretKeyFile.create(directory.resolve("secrets.key"));
        cluster = new SecuredCluster(directory);
        admin = cluster.bootstrapToken;
        hub = cluster.token("hub --role portal --tenant research");
        notebooks = cluster.token("notebooks --role scheduler");
        nodes = new IdleNodes(cluster, 1);
        succeed(admin, "apply" + file("""
    tenant: {name: research}
    ---
    tenant: {name: vision, parent: research}
    ---
    tenant: {name: finance}
    """));
        Api api = cluster.api(admin);
        await().atMost(SecuredCluster.PATIENCE).until(() -> api.readyNodes() == 1);
    }

    @AfterAll
    static void stop() {
        nodes.close();
        cluster.close();
    }

    private static String file(String text) {
        try {
            return " -f " + Files.writeString(Files.createTempFile(directory, "objects", ".yaml"), text);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static String succeed(String token, String line) {
        SecuredCluster.Result result = cluster.ssctl(token, line);
        assertThat(result.exitCode()).as("%s: %s", line, result).isZero();
        return result.out().strip();
    }

    private static String fail(String token, String line) {
        SecuredCluster.Result result = cluster.ssctl(token, line);
        assertThat(result.exitCode()).as("%s: %s", line, result).isNotZero();
        return result.err() + result.out();
    }

    private static String submission(String name, String more) {
        return "job submit"
                + file("{name: %s, command: echo CLASSIFIED, resources: {cpu: 100m}%s}".formatted(name, more));
    }

    /** Returns the uid of a job that is held. */
    private static String submit(String token, String options, String name) {
        return succeed(token, options + " " + submission(name, ", held: true") + " -o json")
                .replaceAll("(?s).*?\"uid\" ?: \"([^\"]+)\".*", "$1");
    }

    private static long epoch() {
        return cluster.api(admin).node(NODE).getNode().getStatus().getEpoch();
    }

    private static String plan(String name, String node, long epoch) {
        return """
    {"scheduler": "mine", "labels": {"app": "%s", "tier": "plan"}, "gangs": [{"name": "%s", "labels": {"tier": "gang"},
    "placements": [{"node": "%s", "nodeEpoch": %d, "claim": {"memory": "64Mi"}}]}]}""".formatted(name, name, node, epoch);
    }

    @Test
    void aPortalActsForEachPersonAndForAllOfThem() {
        String uid = submit(hub, "--on-behalf-of ann --tenant vision", "anns");

        assertThat(succeed(hub, "--on-behalf-of ann job get anns -o json")).contains("CLASSIFIED", "portal:hub:ann");
        assertThat(succeed(hub, "job list -o json")).contains(uid, "CLASSIFIED");
        assertThat(succeed(hub, "--on-behalf-of bob job get " + uid + " -o json"))
                .doesNotContain("CLASSIFIED");
        for (String verb : List.of("cancel UID", "release UID", "update UID --priority 1", "exec UID -- true")) {
            assertThat(fail(hub, "--on-behalf-of bob job " + verb.replace("UID", uid)))
                    .as(verb)
                    .contains("belongs to portal:hub:ann");
        }
        assertThat(new Http(cluster.layout, cluster.follower(), hub)
                        .get("/v1/jobs/" + uid + "/tasks/main/0/output", "Surestate-On-Behalf-Of", "bob")
                        .status())
                .isEqualTo(403);
        succeed(hub, "--on-behalf-of ann job update anns --priority -1");
        succeed(hub, "job cancel " + uid);

        assertThat(succeed(admin, "job events " + uid)).contains("by portal:hub:ann", "by hub");
        assertThat(succeed(admin, "audit --principal hub --person ann"))
                .containsPattern("hub for ann .* SubmitJob +vision +anns +allowed")
                .doesNotContain("for bob");
        assertThat(succeed(admin, "audit --refused --person bob")).contains("hub for bob");
    }

    @Test
    @Tag("smoke")
    void namingAPersonGivesNothingOfWhatThePersonHasElsewhere() {
        String carol = cluster.token("carol --role member --tenant vision");
        String uid = submit(carol, "--tenant vision", "carols");
        succeed(carol, "secret set own --from-env SSCTL_CA");

        for (String acting : List.of("--on-behalf-of carol --tenant vision ", "--tenant vision ")) {
            assertThat(succeed(hub, acting + "job get " + uid + " -o json")).doesNotContain("CLASSIFIED");
            assertThat(fail(hub, acting + "job cancel " + uid)).contains("belongs to carol");
            assertThat(succeed(hub, acting + "secret list -o json")).doesNotContain("own");
        }
        assertThat(fail(carol, "--on-behalf-of ann job list")).contains("has role member (expected: portal)");
        Http http = new Http(cluster.layout, cluster.follower(), hub);
        for (String person : List.of("admin", "root", "a:b", "")) {
            assertThat(http.get("/v1/jobs", "Surestate-On-Behalf-Of", person).status())
                    .as(person)
                    .isEqualTo(400);
        }
        assertThat(http.get("/v1/jobs", "Surestate-On-Behalf-Of", "ann", "Surestate-On-Behalf-Of", "bob")
                        .status())
                .isEqualTo(400);
    }

    @Test
    @Tag("smoke")
    void aPortalSeesNothingOutsideItsSubtreeAndLosesATenantThatIsMoved() {
        succeed(admin, "apply" + file("tenant: {name: moving, parent: vision}"));
        String uid = submit(hub, "--on-behalf-of ann --tenant moving", "outside-moved");
        succeed(admin, "--tenant finance " + submission("outside-placed", ""));
        Api api = cluster.api(admin).inTenant("finance");
        await().atMost(SecuredCluster.PATIENCE)
                .until(() -> api.job("outside-placed").getJob().getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING);
        Iterator<WatchResponse> watch = WatchGrpc.newBlockingStub(cluster.withToken(cluster.follower(), hub))
                .withDeadlineAfter(SecuredCluster.PATIENCE)
                .watchChanges(WatchRequest.newBuilder().setInitialList(true).build());
        assertThat(watch.next().toString()).contains("outside-moved").doesNotContain("finance");

        succeed(admin, "apply" + file("tenant: {name: moving, parent: finance}"));

        assertThatThrownBy(() -> watch.forEachRemaining(any -> {}))
                .hasMessageContaining("tenants below research have changed");
        for (String acting : List.of("", "--on-behalf-of ann ")) {
            assertThat(fail(hub, acting + "--tenant finance " + submission("refused", "")))
                    .contains("research or a tenant below it");
            for (String line : List.of(
                    "job get " + uid,
                    "job get outside-moved",
                    "job cancel " + uid,
                    "job logs " + uid,
                    "job events " + uid)) {
                assertThat(fail(hub, acting + line)).as(line).contains("NOT_FOUND");
            }
            for (String line : List.of(
                    "job list --all",
                    "alloc list",
                    "ledger history " + NODE,
                    "queue",
                    "usage --by job",
                    "usage",
                    "get tenants")) {
                assertThat(succeed(hub, acting + line + " -o json"))
                        .as(line)
                        .doesNotContain("outside-", "finance", "moving");
            }
        }
        assertThat(LedgerGrpc.newBlockingStub(cluster.withToken(cluster.follower(), hub))
                        .listAllocations(ListAllocationsRequest.getDefaultInstance())
                        .getJobNamesList())
                .isEmpty();
    }

    @Test
    void commandsOnAStreamAndTheElementsOfAnArrayKeepTheirPerson() {
        try (Api api = new Api(
                List.of(cluster.layout.endpoint(cluster.follower())),
                cluster.layout.pki().token(hub).onBehalfOf("dora"))) {
            Job.Builder array = Api.shellJob("doras", 1, "true").toBuilder();
            array.getSpecBuilder().setScheduler("nobody").getArrayBuilder().setIndices("0-1");
            api.submit(array.build());
            await().atMost(SecuredCluster.PATIENCE)
                    .until(() -> api.jobs().stream().anyMatch(Job::hasElement));
            assertThat(api.jobs())
                    .filteredOn(Job::hasElement)
                    .allMatch(job -> job.getPrincipal().equals("portal:hub:dora"));
        }
        CompletableFuture<StreamedResult> result = new CompletableFuture<>();
        Channel channel =
                SecuredCluster.withHeader(cluster.withToken(cluster.follower(), hub), Headers.ON_BEHALF_OF, "bob");
        StreamObserver<StreamCommandsRequest> stream = CommandsGrpc.newStub(channel)
                .streamCommands(new StreamObserver<>() {
                    @Override
                    public void onNext(StreamCommandsResponse response) {
                        response.getResultsList().forEach(result::complete);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        result.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                        result.cancel(false);
                    }
                });
        StreamCommandsRequest.Builder cancel = StreamCommandsRequest.newBuilder();
        cancel.addCommandsBuilder()
                .getCancelJobBuilder()
                .setJob("doras")
                .getHeaderBuilder()
                .setRequestId("r");
        stream.onNext(cancel.build());
        stream.onCompleted();
        assertThat(result.join().getError().getMessage()).contains("belongs to portal:hub:dora");

        succeed(admin, "user remove dora --yes");

        assertThat(succeed(admin, "job get doras -o json")).contains("CANCEL");
        assertThat(fail(hub, "--on-behalf-of dora job list")).contains("disabled");
    }

    @Test
    void aPlanForANodeWithoutAnAgentGetsOneAnswer() {
        PlanNodeRequest.Builder node = PlanNodeRequest.newBuilder().setName("planned");
        node.getHeaderBuilder().setRequestId("plan-node");
        node.getSpecBuilder().setMemoryBytes(1 << 30);
        cluster.api(admin).client().call(NodesGrpc.getPlanNodeMethod(), node.build(), SecuredCluster.PATIENCE);

        for (long epoch : new long[] {0, 1}) {
            assertThat(fail(notebooks, "plan commit" + file(plan("early", "planned", epoch))))
                    .contains("node state: \"PLANNED\" (expected: READY)");
        }
        assertThat(fail(notebooks, "plan commit" + file(plan("early", NODE, 0))))
                .contains("INVALID_ARGUMENT", "nodeEpoch");
    }

    @Test
    void pythonActsForAPersonAndKeepsALease() throws IOException, InterruptedException {
        ProcessBuilder python = new ProcessBuilder(
                        "python3",
                        "-B",
                        Repository.file("testkit/src/test/python/platform_client.py")
                                .toString(),
                        "https://" + cluster.layout.config(cluster.follower()).http(),
                        cluster.layout.pki().ca().toString(),
                        hub,
                        notebooks,
                        plan("python", NODE, epoch()))
                .redirectErrorStream(true);
        python.environment()
                .put("PYTHONPATH", Repository.file("client/src/main/python").toString());
        Process process = python.start();

        assertThat(process.getInputStream()).hasContent("");
        assertThat(process.waitFor()).isZero();
    }

    /** It comes last, because the node has a session only with the first leader. */
    @Test
    void theOwnerRenewsALeaseWithANewTokenAndUnderANewLeader() {
        String rival = cluster.token("inference --role scheduler");
        String hold = succeed(notebooks, "plan hold --ttl 10m" + file(plan("lease", NODE, epoch())));
        succeed(notebooks, "plan commit" + file(plan("worker", NODE, epoch())));
        succeed(rival, "plan hold --ttl 10m" + file(plan("rivals", NODE, epoch())));
        long token = Long.parseLong(succeed(notebooks, "hold renew " + hold + " --ttl 20m"));
        int leader = cluster.leader();
        cluster.servers.stop(leader);
        cluster.servers.restart(leader);

        String again = cluster.token("notebooks --role scheduler");
        assertThat(Long.parseLong(succeed(again, "hold renew " + hold + " --ttl 20m --fencing-token " + token)))
                .isGreaterThan(token);
        for (String line : List.of(
                "hold release " + hold,
                "hold confirm " + hold,
                "hold renew --ttl 1m " + hold,
                "alloc release worker")) {
            assertThat(fail(rival, line)).contains("belongs to notebooks");
        }
        assertThat(succeed(rival, "hold list --owner notebooks")).contains(hold).doesNotContain("rivals");
        Http http = new Http(cluster.layout, cluster.follower(), rival);
        assertThat(http.get("/v1/allocations?owner=notebooks&labelSelector=tier=gang,app!=lease")
                        .json(200)
                        .findValuesAsText("name"))
                .containsExactly("worker");
        assertThat(http.get("/v1/holds?owner=inference&labelSelector=tier=plan")
                        .json(200)
                        .findValuesAsText("principal"))
                .containsExactly("inference");
        assertThat(succeed(admin, "usage --leases --by user")).contains("notebooks", "inference");
        assertThat(succeed(admin, "usage --by user")).doesNotContain("notebooks");

        succeed(admin, "alloc release worker");
        assertThat(succeed(admin, "ledger history " + NODE))
                .containsPattern("RELEASED .*worker.* admin +released by admin");
    }
}
