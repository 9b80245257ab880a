package io.surestate.statemachine.node;

import static io.surestate.statemachine.fixture.TestCluster.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.HookKind;
import io.surestate.api.v1.NodeStatus;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RemediateNode;
import io.surestate.log.v1.UncordonNode;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.TestCluster;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that each owner adds and removes only its own closure, and what the only cordon of an older cluster becomes. */
class ClosuresTest {
    private final TestCluster cluster = TestCluster.with("n1");

    @AfterEach
    void close() {
        cluster.close();
    }

    private void raise(int level) {
        cluster.run(Commands.raiseLevel(level));
    }

    private NodeStatus status() {
        return cluster.state().node("n1").orElseThrow().node().getStatus();
    }

    private List<String> closures() {
        return status().getClosuresList().stream()
                .map(one -> one.getKind().name().replace("CLOSURE_KIND_", "") + ":" + one.getOwner()
                        + (one.getDrain() ? ":drain" : "") + (one.getHandedOver() ? ":handed" : ""))
                .toList();
    }

    private Outcome drain(String owner, long deadline) {
        return cluster.run(Commands.cordon(CordonNode.newBuilder()
                .setNode("n1")
                .setOwner(owner)
                .setReason("for " + owner)
                .setDrain(true)
                .setDeadlineAfterMillis(deadline)));
    }

    private void undrain(String owner) {
        cluster.run(Envelope.newBuilder()
                .setUncordonNode(
                        UncordonNode.newBuilder().setNode("n1").setOwner(owner).setDrain(true))
                .build());
    }

    private void report(HealthReport.Builder health) {
        cluster.run(Commands.register(Commands.hello("n1").setHealth(health.setChecked(true))));
    }

    private static HealthReport.Builder failedCheck() {
        HealthReport.Builder report = HealthReport.newBuilder();
        report.addFailedChecksBuilder()
                .setHook(HookKind.HOOK_KIND_CHECK)
                .setName("ecc")
                .setConfirmed(true)
                .setDrain(true);
        return report;
    }

    @Test
    void theStrictestClosureHoldsAndEachEndsAlone() {
        raise(FeatureLevels.CLOSURES);
        cluster.run(Commands.cordon("n1", "bad GPU"));
        drain("rack=r7", 60_000);
        drain("kubernetes", 9_000);
        cluster.loseNode("n1");
        cluster.run(Commands.register(Commands.hello("n1").setBootId("boot-2")));
        assertThat(status().getCordon().getReason()).isEqualTo("for kubernetes");
        long first = status().getCordon().getDeadlineMillis();

        undrain("kubernetes");
        assertThat(status().getCordon().getDeadlineMillis() - first).isBetween(50_000L, 51_000L);
        undrain("hall=east");
        undrain("rack=r7");

        assertThat(closures()).containsExactly("OPERATOR:");
        assertThat(status().getCordon().getReason()).isEqualTo("bad GPU");
        assertThat(status().getCordon().getDrain()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"bad GPU, true", "'', false", "kernel upgrade, false"})
    void aCordonWithAReasonOfItsOwnOutlastsADrain(String reason, boolean stays) {
        raise(FeatureLevels.CLOSURES);
        List<Envelope> both = List.of(Commands.cordon("n1", reason), Commands.drain("n1", 0));
        for (List<Envelope> commands : List.of(both, both.reversed())) {
            commands.forEach(cluster::run);

            undrain("");

            assertThat(status().hasCordon()).isEqualTo(stays);
            assertThat(status().getCordon().getDrain()).isFalse();
            cluster.run(Commands.uncordon("n1", false));
        }
    }

    @Test
    void aCheckDrainsAndOpensBesideAnOperatorsCordon() {
        raise(FeatureLevels.CLOSURES);
        cluster.run(Commands.cordon("n1", "fan"));
        report(failedCheck());
        cluster.run(Envelope.newBuilder()
                .setRemediateNode(RemediateNode.newBuilder().setNode("n1"))
                .build());
        assertThat(closures()).containsExactly("OPERATOR:", "HEALTH::drain");

        report(HealthReport.newBuilder());

        assertThat(closures()).containsExactly("OPERATOR:");
    }

    @Test
    void onlyAnUncordonByNameClearsAFailedEpilog() {
        raise(FeatureLevels.CLOSURES);
        report(HealthReport.newBuilder().setEpilogId("e1").setEpilogError("exit code 1"));
        for (String owner : List.of("", "rack=r7", "kubernetes")) {
            drain(owner, 0);
            undrain(owner);
            assertThat(closures()).containsExactly("HEALTH:");
        }

        cluster.run(Commands.uncordon("n1", false));

        assertThat(status().hasCordon()).isFalse();
    }

    @Test
    void theClosuresOfANodeAreLimited() {
        raise(FeatureLevels.CLOSURES);
        for (int owner = 0; owner < NodeLimits.CLOSURES_MAX; owner++) {
            drain("program" + owner, 0);
        }

        assertRefused(drain("another", 0), ErrorCode.ERROR_CODE_ILLEGAL_STATE);
        assertThat(drain("program0", 5_000).hasNode()).isTrue();
    }

    @Test
    void belowTheLevelAnOwnerIsIgnoredAsTheLastReleaseDoes() {
        raise(FeatureLevels.CLOSURES - 1);
        cluster.run(Commands.cordon("n1", "bad GPU"));
        drain("rack=r7", 0);
        assertThat(closures()).isEmpty();

        undrain("rack=r7");

        assertThat(status().hasCordon()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ann    | fan                                       | false | OPERATOR: HEALTH:
            ann    | maintenance window                        | true  | OPERATOR::drain HEALTH:
            k8s    | drained in Kubernetes                     | true  | OPERATOR:kubernetes:drain HEALTH:
            k8s    | drained in Kubernetes; was cordoned: fan  | true  | OPERATOR: OPERATOR:kubernetes:drain HEALTH:
            leader | maintenance m-1: not updated              | false | MAINTENANCE:m-1:handed HEALTH:
            leader | pool p is switching it off                | false | POOL::handed HEALTH:
            """)
    void theRaiseOfTheLevelStoresWhatTheCordonStoodForAndHid(
            String principal, String reason, boolean drain, String expected) {
        raise(FeatureLevels.CLOSURES - 1);
        report(failedCheck());
        cluster.run(Commands.cordon(
                        CordonNode.newBuilder().setNode("n1").setReason(reason).setDrain(drain))
                .toBuilder()
                .setPrincipal(principal)
                .build());
        long since = status().getCordon().getSinceMillis();

        raise(FeatureLevels.CLOSURES);

        assertThat(String.join(" ", closures())).isEqualTo(expected);
        assertThat(status().getCordon().getSinceMillis()).isEqualTo(since);
        assertThat(status().getCordon().getDrain()).isEqualTo(drain);
    }
}
