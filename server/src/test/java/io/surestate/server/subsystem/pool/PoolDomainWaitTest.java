package io.surestate.server.subsystem.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.JobType;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoolDomainWaitTest extends PoolFixture {
    @ParameterizedTest
    @CsvSource({"0, 2", "3600000, 3"})
    void startsAFurtherNodeOnlyForAGangThatWaitsForOneRack(long waitMillis, int started) {
        hardware = (node, spec) -> spec.addDomainsBuilder().setLevel("rack").setName(node.substring(0, 1));
        for (String rack : List.of("a", "b")) {
            put(
                    rack,
                    pool -> pool.setMinimum(1)
                            .getTemplateBuilder()
                            .addDomainsBuilder()
                            .setLevel("rack")
                            .setName(rack));
        }
        pass(5);
        cluster.submit(
                "gang",
                nodes(2).andThen(spec ->
                        spec.setType(JobType.JOB_TYPE_AI_TRAINING).setDomainWaitMillis(waitMillis)));
        pass(5);
        assertThat(cluster.running()).containsExactly("gang");
        assertThat(starts()).hasSize(started);
    }
}
