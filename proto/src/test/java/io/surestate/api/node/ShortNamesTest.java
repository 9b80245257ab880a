package io.surestate.api.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShortNamesTest {
    private static String id(int rack) {
        return "00000000-0000-0000-0000-%012d.32766".formatted(rack);
    }

    /** A bar separates NVLink domains. A node is written as {@code NAME}, {@code NAME:LABEL} or {@code NAME@RACK}. */
    private static List<Node> nodes(String text) {
        List<Node> nodes = new ArrayList<>();
        String[] domains = text.split("\\|", -1);
        for (int domain = 0; domain < domains.length; domain++) {
            for (String word : domains[domain].strip().split(" ", -1)) {
                String[] parts = word.split("[:@]", -1);
                Node.Builder node = Node.newBuilder().setName(parts[0]);
                if (word.contains(":")) {
                    node.getSpecBuilder()
                            .addLabelsBuilder()
                            .setKey(NvlinkNames.LABEL)
                            .setValue(parts[1]);
                } else if (word.contains("@")) {
                    node.getSpecBuilder().addDomainsBuilder().setLevel("rack").setName(parts[1]);
                }
                node.getSpecBuilder().addDomainsBuilder().setLevel("nvlink").setName(id(domain));
                nodes.add(node.build());
            }
        }
        return nodes;
    }

    @ParameterizedTest
    @CsvSource({
        "n1:nvl-n3 n2 | n3 n4,                      nvl-n1 nvl-n3",
        "n9 n10 | n11 n12,                          nvl-n9 nvl-n11",
        "r07-t01 r07-t02 spare | r08t1.example.org, r07 r08",
        "gb200-01 gb200-02 | gb200-03,              nvl-gb200-01 nvl-gb200-03",
        "a1 a2:left | b1:right b2:right b3:left,    left right",
        "a1:same | b1:same,                         nvl-a1 nvl-b1",
        "a1:$(x) | b1@nvl-c1 | c1.x | d.y | d.z,    nvl-a1 nvlink=nvl-c1 nvl-c1.x nvl-d.y nvl-d.z",
        "a1@r7 a2@r7 | b1@r8 | b2@r8,               nvlink=r7 nvl-b1 nvl-b2",
    })
    void eachDomainHasANameOfItsOwnThatFindsItsNodes(String cluster, String expected) {
        List<Node> nodes = nodes(cluster);
        DomainNames domains = new DomainNames(nodes);

        assertThat(nodes.stream()
                        .map(node -> domains.shortNames().of(node.getSpec().getDomainsList()))
                        .distinct())
                .containsExactly(expected.split(" ", -1));
        for (Node node : nodes) {
            String path = DomainNames.text(node.getSpec().getDomainsList());
            assertThat(List.of(
                            path,
                            domains.shortNames().in(path),
                            domains.shortNames().of(path)))
                    .allSatisfy(name -> assertThat(domains.nodes(name)).isEqualTo(domains.beside(node.getName())));
        }
    }

    @Test
    void aDeclaredDomainKeepsItsNameAndItsNodes() {
        DomainNames domains = new DomainNames(nodes("a1@r7 | b1:r7"));

        assertThat(domains.shortNames().of("rack=r7")).isEqualTo("r7");
        assertThat(domains.nodes("r7")).extracting(Node::getName).containsExactly("a1");
        assertThat(domains.nodes("nvlink=r7")).extracting(Node::getName).containsExactly("b1");
    }

    @Test
    void aClientRestoresTheNamesFromAReply() {
        ShortNames names = ShortNames.ofPaths(Map.of("rack=r7/nvlink=" + id(0), "nvlink=r7", "nvlink=" + id(1), ""));

        assertThat(names.in(id(0) + " " + id(1) + " " + id(0).replace(".32766", "")))
                .isEqualTo("r7 " + id(1) + " r7");
        assertThat(names.idOf("r7")).isEqualTo(id(0));
    }

    @Test
    void replacesOnlyKnownIdsInAText() {
        assertThat(new DomainNames(nodes("a1")).shortNames().in("from " + id(0) + " to " + id(1) + "."))
                .isEqualTo("from nvl-a1 to " + id(1) + ".");
    }
}
