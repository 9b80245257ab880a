package io.surestate.cli.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ConfigResource;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberWarningsTest {
    private static ConfigResource budget(String name, int nodes) {
        ConfigResource.Builder resource = ConfigResource.newBuilder();
        resource.getBudgetBuilder().setName(name).getStatusBuilder().setNodes(nodes);
        return resource.build();
    }

    private static ConfigResource pool(String name, int nodes) {
        ConfigResource.Builder resource = ConfigResource.newBuilder();
        resource.getFabricpoolBuilder().setName(name).getStatusBuilder().setNodes(nodes);
        return resource.build();
    }

    @Test
    void namesWhatWasAppliedAndHasNoNodes() {
        List<ConfigResource> applied = List.of(budget("a", 0), budget("b", 0), pool("a", 0), pool("b", 0));
        List<ConfigResource> stored =
                List.of(budget("a", 0), budget("b", 2), budget("other", 0), pool("a", 1), pool("b", 0));
        assertThat(MemberWarnings.of(applied, stored))
                .map(warning -> warning.substring(0, warning.indexOf(" has no nodes")))
                .containsExactly("budget/a", "fabricpool/b");
    }
}
