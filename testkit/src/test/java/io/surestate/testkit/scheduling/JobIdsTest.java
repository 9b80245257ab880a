package io.surestate.testkit.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.surestate.api.Dependency;
import io.surestate.api.JobNumbers;
import io.surestate.api.v1.ExplainJobRequest;
import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.UpdateJobRequest;
import io.surestate.api.v1.WatchFilter;
import io.surestate.api.v1.WatchGrpc;
import io.surestate.api.v1.WatchRequest;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.JvmCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever id a command prints names its job in every call. The caller is an admin who names no tenant. */
@Tag("slow")
class JobIdsTest {
    private static final Duration SOON = Duration.ofMinutes(1);
    private static JvmCluster cluster;
    private static Api api;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = JvmCluster.start(ClusterLayout.of(directory, 1));
        api = Api.of(cluster.layout());
        await().atMost(SOON).until(() -> cluster.leader().isPresent());
    }

    @AfterAll
    static void stop() {
        api.close();
        cluster.close();
    }

    private static Job submit(String tenant, String name, Consumer<JobSpec.Builder> more) {
        Job.Builder job = Api.shellJob(name, 1, "true").toBuilder().setTenant(tenant);
        more.accept(job.getSpecBuilder());
        return api.submit(job.build()).getJob();
    }

    private static Job submit(String tenant, String name) {
        return submit(tenant, name, spec -> {});
    }

    private static String number(Job job) {
        return JobNumbers.of(job.getUid());
    }

    private static String uidOf(String id) {
        return api.job(id).getJob().getUid();
    }

    @ParameterizedTest
    @ValueSource(strings = {"number", "uid", "name"})
    void everyCallTakesItWhileTheJobLivesAndEveryReadAfterwards(String kind) {
        Job job = submit("vision", "by-" + kind);
        String id = Map.of("number", number(job), "uid", job.getUid(), "name", job.getName())
                .get(kind);
        UpdateJobRequest hold = UpdateJobRequest.newBuilder()
                .setHeader(RequestHeader.newBuilder().setRequestId("hold-" + kind))
                .setJob(id)
                .setHeld(true)
                .build();
        assertThat(api.client()
                        .call(JobsGrpc.getUpdateJobMethod(), hold, SOON)
                        .getJob()
                        .getSpec()
                        .getHeld())
                .isTrue();
        assertThat(api.client()
                        .call(
                                SchedulingGrpc.getExplainJobMethod(),
                                ExplainJobRequest.newBuilder().setJob(id).build(),
                                SOON)
                        .getName())
                .isEqualTo(job.getName());
        assertThatThrownBy(() -> api.client()
                        .call(
                                JobsGrpc.getGetJobMethod(),
                                GetJobRequest.newBuilder()
                                        .setTenant("speech")
                                        .setJob(id)
                                        .build(),
                                SOON))
                .hasMessageContaining("NOT_FOUND");
        assertThat(api.cancel(id).getJob().getUid()).isEqualTo(job.getUid());
        assertThat(uidOf(id)).isEqualTo(job.getUid());
        assertThat(api.events(id))
                .isNotEmpty()
                .allMatch(event -> event.getJobUid().equals(job.getUid()));
        assertThat(api.client()
                        .call(JobsGrpc.getUpdateJobMethod(), hold, SOON)
                        .getJob()
                        .getUid())
                .as("a repeated request")
                .isEqualTo(job.getUid());
    }

    @Test
    void arraysTheirElementsAndDependenciesGoByNumber() {
        Job array = submit(
                "vision", "sweep", spec -> spec.setHeld(true).getArrayBuilder().setIndices("0-9"));
        assertThat(api.job(number(array) + "_7").getJob().getName()).isEqualTo("sweep_7");
        assertThat(api.job(number(array) + "_007").getJob().getName()).isEqualTo("sweep_7");
        assertThat(api.cancel("sweep_000").getJob().getName()).isEqualTo("sweep_0");
        assertThatThrownBy(() -> api.job(number(array) + "_070")).hasMessageContaining("name, uid or number");
        assertThat(uidOf(number(array) + "_[0-9%2]")).isEqualTo(array.getUid());
        assertThatThrownBy(() -> api.cancel(number(array) + "_[0-3]")).hasMessageContaining("one element");
        assertThat(api.cancel(number(array) + "_7").getJob().getName()).isEqualTo("sweep_7");
        Job after = submit(
                "vision",
                "after",
                spec -> spec.getDependenciesBuilder().addAfterAny(number(array)).addAfterOk(number(array) + "_2"));
        assertThat(Dependency.listOf(after.getStatus().getWaitingFor()))
                .extracting(Dependency::job)
                .containsExactlyInAnyOrder(array.getUid(), array.getUid() + "_2");
        assertThatThrownBy(() -> submit(
                        "speech", "after", spec -> spec.getDependenciesBuilder().addAfterAny(number(array))))
                .hasMessageContaining("NOT_FOUND");
    }

    @Test
    void aUidGoesBeforeANameAndANameBeforeANumber() {
        Job first = submit("default", "first");
        submit("default", first.getUid());
        Job digits = submit("default", number(first));
        assertThat(uidOf(first.getUid())).isEqualTo(first.getUid());
        assertThat(api.cancel(number(first)).getJob().getUid()).isEqualTo(digits.getUid());
        assertThatThrownBy(() -> api.cancel(number(first))).hasMessageContaining("NOT_FOUND");
        assertThat(uidOf(number(first))).isEqualTo(digits.getUid());
    }

    @Test
    void aNameThatSeveralTenantsUseIsNotGuessed() {
        submit("vision", "twin");
        submit("speech", "twin");
        assertThatThrownBy(() -> api.cancel("twin")).hasMessageContaining("speech, vision");
        Job own = submit("default", "twin");
        assertThat(api.cancel("twin").getJob().getUid()).isEqualTo(own.getUid());
        assertThatThrownBy(() -> api.cancel("twin")).hasMessageContaining("a live job of tenant default");
    }

    @Test
    void aWatchTakesANumber() {
        Job job = submit("vision", "watched");
        WatchRequest request = WatchRequest.newBuilder()
                .setInitialList(true)
                .setFilter(WatchFilter.newBuilder().setJobUid(number(job)))
                .build();
        try (var watch = api.client().stream(WatchGrpc.getWatchChangesMethod(), request, SOON)) {
            assertThat(watch.next().toString()).contains("watched");
        }
    }
}
