package io.surestate.scheduler.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.FabricPool;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.api.v1.Job;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AttachConditionsTest extends RackFixture {

    @BeforeEach
    void start() {
        Stream.of('a', 'b')
                .forEach(rack -> cluster.cluster.register(
                        rack + "0",
                        spec(rack, 0).toBuilder().setAttachesPools(true).build()));
        FabricPool pool = FabricPool.newBuilder()
                .setName("cxl")
                .setType(FabricPoolType.FABRIC_POOL_TYPE_MEMORY)
                .setCapacityBytes(100)
                .build();
        cluster.cluster.apply(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder().addResources(ResourceKinds.FABRIC_POOL.wrap(pool))));
    }

    private static Job.Builder pooled(String name) {
        Job.Builder job = TestCluster.job("t", name, 1, 3, 0);
        group(job).getResourcesBuilder().setPooledMemoryBytes(10);
        return job;
    }

    @ParameterizedTest
    @ValueSource(strings = {"attach", "detach"})
    void theNodeGetsOnlyOtherTasksUntilItRecovers(String condition) {
        cluster.conditions("a0", condition);
        assertThat(run(pooled("first"))).isEqualTo("b");
        assertThat(run(pooled("second"))).isEmpty();
        assertThat(cluster.reason("second")).contains("a0", "condition " + condition);
        cluster.pass(TestCluster.HOUR);
        assertThat(run(gang(1))).isEqualTo("a");
        finish("gang");
        cluster.conditions("a0");
        cluster.settle();
        assertThat(where("second")).isEqualTo("a");
    }

    @Test
    void theLedgerRefusesAPlanThatWasMadeBeforeTheCondition() {
        cluster.observer =
                plan -> cluster.conditions(plan.getGangs(0).getPlacements(0).getNode(), "detach");
        assertThatThrownBy(() -> run(pooled("first"))).hasMessageContaining("cannot use a fabric pool");
    }
}
