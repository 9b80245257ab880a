package io.surestate.api.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Node;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DomainNamesTest {
    private final DomainNames domains = new DomainNames(List.of(
            node("a", "east", "r1"), node("b", "east", "r1"), node("c", "west", "r1"), node("d", "west", "r10")));

    private static Node node(String name, String hall, String rack) {
        Node.Builder node = Node.newBuilder().setName(name);
        node.getSpecBuilder().addDomainsBuilder().setLevel("hall").setName(hall);
        node.getSpecBuilder().addDomainsBuilder().setLevel("rack").setName(rack);
        return node.build();
    }

    @ParameterizedTest
    @CsvSource({"r10, d", "rack=r10, d", "west, cd", "hall=east/rack=r1, ab"})
    void findsTheNodesOfOneDomain(String name, String nodes) {
        assertThat(domains.problem("domain", name)).isEmpty();
        assertThat(domains.nodes(name).stream().map(Node::getName).collect(Collectors.joining()))
                .isEqualTo(nodes);
    }

    @ParameterizedTest
    @CsvSource({
        "r1, hall=east/rack=r1 or hall=west/rack=r1",
        "rack=r1, 2 domains",
        "hall=r10, topology show",
        "'', topology show"
    })
    void refusesANameOfNoneOrOfSeveral(String name, String advice) {
        assertThat(domains.problem("domain", name).orElseThrow()).contains(advice);
        assertThat(domains.nodes(name)).isEmpty();
    }

    @Test
    void findsADomainByOneOfItsNodes() {
        assertThat(domains.beside("b")).extracting(Node::getName).containsExactly("a", "b");
        assertThat(domains.beside("unknown")).isEmpty();
    }
}
