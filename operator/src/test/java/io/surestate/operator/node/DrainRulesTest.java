package io.surestate.operator.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Cordon;
import io.surestate.operator.access.RegisteredNodes.RegisteredNode;
import io.surestate.operator.kube.Metadata;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DrainRulesTest {
    @Test
    void neverEndsTheDrainOfSomebodyElse() {
        DrainRules rules = new DrainRules(false, false, false, node(0, cordon("alice", "fan", true)));

        assertThat(rules.endDrain()).isFalse();
        assertThat(rules.cordonInKubernetes()).isTrue();
    }

    @Test
    void neverUncordonsWhatSomebodyElseCordonedInKubernetes() {
        DrainRules rules = new DrainRules(true, false, false, node(0, Optional.empty()));

        assertThat(rules.uncordonInKubernetes()).isFalse();
        assertThat(rules.startDrain()).isTrue();
    }

    @Test
    void itsOwnCordonStartsNoDrain() {
        DrainRules rules = new DrainRules(true, true, false, node(0, Optional.empty()));

        assertThat(rules.startDrain()).isFalse();
        assertThat(rules.uncordonInKubernetes()).isTrue();
    }

    @Test
    void bringsBackTheCordonThatItsDrainReplaced() {
        String reason = new DrainRules(true, false, false, node(1, cordon("alice", "fan", false))).drainReason();

        DrainRules uncordoned = new DrainRules(false, false, false, node(0, cordon(Metadata.OPERATOR, reason, true)));

        assertThat(uncordoned.endDrain()).isTrue();
        assertThat(uncordoned.replacedCordon()).contains("fan");
        assertThat(new DrainRules(false, false, false, node(0, cordon(Metadata.OPERATOR, "fan", false))).endDrain())
                .isFalse();
    }

    @Test
    void aNodeIsDrainedOnlyWhenItIsEmptyAndClosed() {
        Optional<Cordon> drain = cordon(Metadata.OPERATOR, "", true);

        assertThat(new DrainRules(true, false, false, node(0, drain)).drained()).isTrue();
        assertThat(new DrainRules(true, false, false, node(1, drain)).drained()).isFalse();
        assertThat(new DrainRules(true, false, false, node(0, Optional.empty())).drained())
                .isFalse();
        assertThat(new DrainRules(false, false, false, node(0, drain)).drained())
                .isFalse();
    }

    private static Optional<Cordon> cordon(String principal, String reason, boolean drain) {
        return Optional.of(Cordon.newBuilder()
                .setPrincipal(principal)
                .setReason(reason)
                .setDrain(drain)
                .build());
    }

    private static Optional<RegisteredNode> node(int allocations, Optional<Cordon> cordon) {
        return Optional.of(new RegisteredNode(true, allocations, cordon));
    }
}
