package io.surestate.api.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LostDomainTest {
    /** The letter says whether the node is ready, suspected, lost, fenced or planned. */
    private static Node node(int letter) {
        Node.Builder node = Node.newBuilder();
        node.getSpecBuilder().addDomainsBuilder().setLevel("rack").setName("r7");
        node.getStatusBuilder()
                .setFencedMillis(letter == 'f' ? 1 : 0)
                .setState(
                        switch (letter) {
                            case 'r' -> NodeState.NODE_STATE_READY;
                            case 's' -> NodeState.NODE_STATE_SUSPECTED;
                            case 'p' -> NodeState.NODE_STATE_PLANNED;
                            default -> NodeState.NODE_STATE_LOST;
                        });
        return node.build();
    }

    @ParameterizedTest
    @CsvSource({"llll, 4 of 4", "llrr, 2 of 4", "llrrr, ''", "lr, ''", "ssss, ''", "ffff, ''", "llrfffppp, 2 of 3"})
    void needsSeveralLostNodesThatAreHalfOfTheDomain(String states, String expected) {
        List<Node> nodes = states.chars().mapToObj(LostDomainTest::node).toList();

        assertThat(LostDomain.among(nodes).stream()
                        .map(domain -> domain.lost().size() + " of " + domain.nodes())
                        .collect(Collectors.joining()))
                .isEqualTo(expected);
    }
}
