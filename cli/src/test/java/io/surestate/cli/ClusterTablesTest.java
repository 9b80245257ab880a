package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.CountableUse;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.RuleWeight;
import io.surestate.api.v1.SetCountableRequest;
import io.surestate.api.v1.SetRulesRequest;
import io.surestate.api.v1.TypeRules;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What the operator says about the cluster as a whole: consumables and rules of placement. */
class ClusterTablesTest {
    private final FakeCluster cluster = new FakeCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    private CommandRun run(String... args) {
        return CommandRun.of(cluster, args);
    }

    private <M extends Message> M requested(Class<M> kind) {
        return cluster.requests.stream()
                .filter(kind::isInstance)
                .map(kind::cast)
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    /** That the first job asks for. */
    private Resources resources() {
        return cluster.submitted.get(0).getJob().getSpec().getGroups(0).getResources();
    }

    @Test
    void managesConsumableResources() {
        cluster.alsoInStatus = GetStatusResponse.newBuilder()
                .addCountables(CountableUse.newBuilder()
                        .setName("licenses/ansys")
                        .setTotal(20)
                        .setHeld(25))
                .build();
        assertThat(run("consumables", "set", "licenses/ansys", "20").out()).startsWith("licenses/ansys set");
        assertThat(requested(SetCountableRequest.class).getCountable().getAmount())
                .isEqualTo(20);
        assertThat(run("consumables", "list").out()).containsPattern("licenses/ansys +20 +25 \\(oversubscribed\\) +0");
        assertThat(run("consumables", "list", "-o", "json").out()).contains("\"held\" : 25", "\"free\" : 0");
        assertThat(run("consumables", "remove", "licenses/ansys").code()).isZero();
        assertThat(requested(SetCountableRequest.class).getRemove()).isTrue();
        assertThat(run("consumables", "remove", "other").err()).contains("one that ssctl consumables list shows");
        assertThat(run("consumables", "set", "licenses/ansys").code()).isEqualTo(2);
    }

    @Test
    void requestsConsumablesByOption() {
        assertThat(run("job", "run", "--consumable", "licenses/ansys=2", "--", "true")
                        .code())
                .isZero();
        assertThat(resources().getCountables(0).getAmount()).isEqualTo(2);
    }

    @Test
    void aJobAsksForGpusThatAreJoinedByAnOption() {
        assertThat(run("job", "run", "--gpus", "2", "--gpu-link", "400Gbps", "--", "true")
                        .code())
                .isZero();
        assertThat(resources().getDeviceLinkBitsPerSecond()).isEqualTo(400_000_000_000L);
    }

    @Test
    void listsTheRulesOfEveryType() {
        assertThat(run("rules", "list", "-o", "json").out()).contains("SERVICE", "INFERENCE");
    }

    @Test
    void saysWhatRulesCountForATypeOfJob() {
        cluster.alsoInStatus = GetStatusResponse.newBuilder()
                .setMeta(ClusterMeta.newBuilder()
                        .addRules(TypeRules.newBuilder()
                                .setType(JobType.JOB_TYPE_BATCH)
                                .addWeights(
                                        RuleWeight.newBuilder().setRule("load").setWeight(7))))
                .build();
        assertThat(run("rules", "list").out())
                .containsPattern("near +1 +1 +0 +0 ")
                .containsPattern("load +1 +1 +7 +1 ");
        assertThat(run("rules", "set", "AI_TRAINING", "uplink=2", "network=3").out())
                .startsWith("AI_TRAINING set");
        TypeRules rules = requested(SetRulesRequest.class).getRules();
        assertThat(rules.getType()).isEqualTo(JobType.JOB_TYPE_AI_TRAINING);
        assertThat(rules.getWeightsList())
                .extracting(RuleWeight::getRule, RuleWeight::getWeight)
                .containsExactlyInAnyOrder(
                        org.assertj.core.groups.Tuple.tuple("uplink", 2),
                        org.assertj.core.groups.Tuple.tuple("network", 3));
        assertThat(run("rules", "set", "HPC", "--reset").code()).isZero();
        assertThat(requested(SetRulesRequest.class).getReset()).isTrue();
        assertThat(run("rules", "set", "HPC").code()).isEqualTo(2);
        assertThat(run("rules", "set", "GAMES", "load=1").code()).isEqualTo(2);
    }
}
