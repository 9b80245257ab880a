package io.surestate.agent.environment;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Domain;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DomainVariablesTest {
    @ParameterizedTest
    @CsvSource({
        "hall=h/nvlink=ab.7, ab.7, ab-7.n1",
        "block=b2/nvlink=ab.7, ab.7, b2.n1",
        "supernode=s, s, s.n1",
        "rack=r, r,"
    })
    void namesTheDomainsAndTheBlock(String path, String innermost, String address) {
        DesiredTask.Builder task = DesiredTask.newBuilder();
        task.getAllocationBuilder().setNode("n1");
        List<Domain> domains = Stream.of(path.split("/", -1))
                .map(step -> step.split("=", -1))
                .map(step ->
                        Domain.newBuilder().setLevel(step[0]).setName(step[1]).build())
                .toList();

        Map<String, String> env = DomainVariables.of(task.build(), domains);

        assertThat(env).containsEntry("SURESTATE_DOMAIN", innermost).containsEntry("SURESTATE_DOMAIN_PATH", path);
        assertThat(env.get("SLURM_TOPOLOGY_ADDR")).isEqualTo(address);
        assertThat(env.get("SLURM_TOPOLOGY_ADDR_PATTERN")).isEqualTo(address == null ? null : "block.node");
    }

    @Test
    void aNodeWithoutDomainsAddsNothing() {
        assertThat(DomainVariables.of(DesiredTask.getDefaultInstance(), List.of()))
                .isEmpty();
    }
}
