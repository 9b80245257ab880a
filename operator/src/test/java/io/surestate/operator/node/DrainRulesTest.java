package io.surestate.operator.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.node.Closures;
import io.surestate.api.v1.Closure;
import io.surestate.api.v1.ClosureKind;
import io.surestate.api.v1.NodeStatus;
import io.surestate.operator.access.RegisteredNodes.RegisteredNode;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DrainRulesTest {
    private static final Closure OWN = closure(Closures.KUBERNETES, true);

    @Test
    void neverEndsTheDrainOfSomebodyElse() {
        DrainRules rules = new DrainRules(false, false, false, node(0, closure("", true)));

        assertThat(rules.endDrain()).isFalse();
        assertThat(rules.cordonInKubernetes()).isTrue();
    }

    @Test
    void neverUncordonsWhatSomebodyElseCordonedInKubernetes() {
        DrainRules rules = new DrainRules(true, false, false, node(0));

        assertThat(rules.uncordonInKubernetes()).isFalse();
        assertThat(rules.startDrain()).isTrue();
    }

    @Test
    void itsOwnCordonStartsNoDrain() {
        DrainRules rules = new DrainRules(true, true, false, node(0));

        assertThat(rules.startDrain()).isFalse();
        assertThat(rules.uncordonInKubernetes()).isTrue();
    }

    @Test
    void drainsBesideTheClosuresOfOthersAndEndsOnlyItsOwn() {
        assertThat(new DrainRules(true, false, false, node(1, closure("", true))).startDrain())
                .isTrue();

        DrainRules uncordoned = new DrainRules(false, false, false, node(0, closure("", true), OWN));
        assertThat(uncordoned.endDrain()).isTrue();
        assertThat(uncordoned.cordonInKubernetes()).isTrue();
        assertThat(new DrainRules(false, false, false, node(0, closure("", false), OWN)).cordonInKubernetes())
                .isFalse();
    }

    @Test
    void belowLevel14ItLeavesTheCordonOfSomebodyElseAlone() {
        assertThat(new DrainRules(true, false, false, single("fan", false)).startDrain())
                .isFalse();
        assertThat(new DrainRules(false, false, false, single("drained in Kubernetes; was cordoned: fan", true))
                        .endDrain())
                .isFalse();
        assertThat(new DrainRules(false, false, false, single("drained in Kubernetes", true)).endDrain())
                .isTrue();
    }

    @Test
    void aNodeIsDrainedOnlyWhenItIsEmptyAndClosed() {

        assertThat(new DrainRules(true, false, false, node(0, OWN)).drained()).isTrue();
        assertThat(new DrainRules(true, false, false, node(1, OWN)).drained()).isFalse();
        assertThat(new DrainRules(true, false, false, node(0)).drained()).isFalse();
        assertThat(new DrainRules(false, false, false, node(0, OWN)).drained()).isFalse();
    }

    private static Closure closure(String owner, boolean drain) {
        return Closure.newBuilder()
                .setKind(ClosureKind.CLOSURE_KIND_OPERATOR)
                .setOwner(owner)
                .setDrain(drain)
                .build();
    }

    private static Optional<RegisteredNode> single(String reason, boolean drain) {
        NodeStatus.Builder status = NodeStatus.newBuilder();
        status.getCordonBuilder().setReason(reason).setDrain(drain);
        return Optional.of(new RegisteredNode(true, 0, status.build()));
    }

    private static Optional<RegisteredNode> node(int allocations, Closure... closures) {
        NodeStatus.Builder status = NodeStatus.newBuilder();
        Closures.set(status, Stream.of(closures));
        return Optional.of(new RegisteredNode(true, allocations, status.build()));
    }
}
