package io.surestate.testkit.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.surestate.api.JobNumbers;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ListJobEventsRequest;
import io.surestate.api.v1.PageRequest;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.WatchGrpc;
import io.surestate.api.v1.WatchRequest;
import io.surestate.api.v1.WatchResponse;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ProcessCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a user of one tenant learns of a running job of another: nothing. */
@Tag("safety")
class TenantsTest {
    private static SecuredCluster cluster;
    private static ProcessCluster agents;
    private static String alice;
    private static String bob;
    private static String uid;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = new SecuredCluster(directory);
        agents = ProcessCluster.of(cluster.layout);
        agents.addAgentConfig(
                "n1", "drivers: {accounts: {alice: " + System.getProperty("user.name") + "}, isolateJobs: false}");
        agents.startAgent("n1", "0", "1Gi");
        alice = cluster.token("alice --role user --tenant robotics");
        bob = cluster.token("bob --role user --tenant speech");
        Api api = cluster.api(alice);
        await().atMost(SecuredCluster.PATIENCE).until(() -> api.readyNodes() == 1);
        uid = api.submit(Api.shellJob("classified", 1, "echo classified output; sleep 600"), "same-id")
                .getJob()
                .getUid();
        await().atMost(SecuredCluster.PATIENCE)
                .until(() -> api.job(uid).getTasks(0).getState() == TaskState.TASK_STATE_RUNNING);
        cluster.api(cluster.bootstrapToken).drain("n1", 0);
    }

    @AfterAll
    static void stop() {
        agents.close();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "job list --all",
                "alloc list",
                "node get n1",
                "ledger history n1",
                "job get UID",
                "job get NUMBER",
                "job logs UID",
                "job logs NUMBER",
                "job exec UID -- echo classified",
                "request get same-id"
            })
    void onlyTheOwnTenantSeesTheJob(String template) {
        String line = template.replace("UID", uid).replace("NUMBER", JobNumbers.of(uid));
        assertThat(cluster.ssctl(alice, line).toString()).contains("exitCode=0", "classified");
        assertThat(cluster.ssctl(bob, line).toString()).doesNotContain("classified", "robotics", "INTERNAL");
        assertThat(cluster.ssctl(bob, "--tenant robotics " + line).toString()).doesNotContain("classified");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "job get ID",
                "job logs ID",
                "job events ID",
                "job explain ID",
                "job exec ID -- true",
                "alloc list --job ID",
                "ledger history ID"
            })
    void anAdminNeedsNoTenant(String template) {
        for (String id : List.of(uid, JobNumbers.of(uid), "classified")) {
            assertThat(cluster.ssctl(cluster.bootstrapToken, template.replace("ID", id))
                            .toString())
                    .contains("exitCode=0");
        }
    }

    @Test
    void anAdminCancelsTheElementsThatSqueueLists() {
        Job.Builder array = Api.shellJob("sweep", 1, "true").toBuilder();
        array.getSpecBuilder().setHeld(true).getArrayBuilder().setIndices("0-5");
        String number =
                JobNumbers.of(cluster.api(alice).submit(array.build()).getJob().getUid());
        assertThat(cluster.ssctl(cluster.bootstrapToken, "job cancel " + number + "_[1-2,4%2]")
                        .out()
                        .lines())
                .containsExactly("sweep_1 cancelled", "sweep_2 cancelled", "sweep_4 cancelled");
        assertThat(cluster.api(alice)
                        .job(number)
                        .getJob()
                        .getStatus()
                        .getArray()
                        .getQueued())
                .isEqualTo("0,3,5");
    }

    @Test
    void anotherTenantCannotChangeIt() {
        assertThat(cluster.ssctl(bob, "job cancel " + JobNumbers.of(uid)).err()).contains("NOT_FOUND");
        assertThat(cluster.ssctl(bob, "job cancel classified").err()).contains("NOT_FOUND");
        assertThat(cluster.ssctl(bob, "job cancel --yes " + uid).err()).contains("NOT_FOUND");
        assertThatThrownBy(() -> cluster.api(bob).cancel(uid)).hasMessageContaining("NOT_FOUND");
        assertThat(cluster.ssctl(bob, "--tenant robotics job cancel --yes classified")
                        .err())
                .contains("PERMISSION_DENIED");
        assertThatThrownBy(() -> cluster.api(bob)
                        .submit(Api.shellJob("planted", 1, "true").toBuilder()
                                .setTenant("robotics")
                                .build()))
                .hasMessageContaining("the tenant of bob");
        assertThat(cluster.ssctl(alice, "job list").out()).containsPattern("robotics +classified +alice +RUNNING");
    }

    @Test
    void aColleagueReadsItButCannotEnterIt() {
        String colleague = cluster.token("carol --role user --tenant robotics");
        assertThat(cluster.ssctl(colleague, "job get classified").out()).containsPattern("Owner: +alice");
        assertThat(cluster.ssctl(colleague, "job exec classified -- id").err()).contains("belongs to alice");
    }

    @Test
    void aWatchShowsNodesAndOnlyTheOwnTenant() {
        assertThat(initialList(alice)).contains("classified", "n1");
        assertThat(initialList(bob)).contains("n1").doesNotContain("classified", uid);
    }

    private static String initialList(String token) {
        Iterator<WatchResponse> watch = WatchGrpc.newBlockingStub(cluster.withToken(0, token))
                .watchChanges(WatchRequest.newBuilder().setInitialList(true).build());
        List<WatchResponse> parts = new ArrayList<>();
        do {
            parts.add(watch.next());
        } while (!parts.get(parts.size() - 1).getLastInRevision());
        return parts.toString();
    }

    @Test
    void aPageTokenOfAnotherTenantShowsNothing() {
        ListJobEventsRequest.Builder request = ListJobEventsRequest.newBuilder()
                .setJob(uid)
                .setPage(PageRequest.newBuilder().setSize(1));
        JobsGrpc.JobsBlockingStub owner = JobsGrpc.newBlockingStub(cluster.withToken(0, alice));
        request.getPageBuilder()
                .setToken(owner.listJobEvents(request.build()).getPage().getNextPageToken());
        assertThat(request.getPage().getToken()).isNotEmpty();
        assertThat(owner.listJobEvents(request.build()).getEventsList()).hasSize(1);
        assertThatThrownBy(() ->
                        JobsGrpc.newBlockingStub(cluster.withToken(0, bob)).listJobEvents(request.build()))
                .hasMessageContaining("NOT_FOUND");
    }
}
