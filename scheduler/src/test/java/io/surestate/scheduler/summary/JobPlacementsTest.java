package io.surestate.scheduler.summary;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.JobDomain;
import io.surestate.api.v1.JobPlacement;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.statemachine.state.JobEntry;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobPlacementsTest {
    private final TestCluster cluster = Racks.of(4, "a", "b");
    private final JobPlacements placements = new JobPlacements();

    private Optional<JobPlacement> placement() {
        JobEntry entry = cluster.state().job(cluster.live("gang").getUid()).orElseThrow();
        return placements.of(cluster.state(), entry.job(), entry.tasks());
    }

    @ParameterizedTest
    @CsvSource({"3, 1, false", "4, 2, true", "6, 2, false"})
    void isSplitOnlyOnMoreDomainsThanItNeeds(int tasks, int domains, boolean split) {
        Racks.occupy(cluster, 4, "a0", "b0");
        cluster.run(job("t", "gang", tasks, 4, HOUR));

        JobPlacement placement = placement().orElseThrow();

        assertThat(placement.getDomainsList())
                .hasSize(domains)
                .allMatch(domain -> domain.getPath().startsWith("hall=h/rack="));
        assertThat(placement.getDomainsList().stream()
                        .mapToInt(JobDomain::getNodes)
                        .sum())
                .isEqualTo(tasks);
        assertThat(placement.getSplit()).isEqualTo(split);
    }

    @Test
    void judgesAnElasticGangByItsPresentSizeAndTheNodesInService() {
        Racks.occupy(cluster, 4, "a0", "a1", "b0", "b1");
        cluster.run(Racks.gang("gang", 8, 4, group -> group.setMinCount(2)));
        assertThat(placement().orElseThrow().getSplit()).isTrue();

        Racks.cordon(cluster, "a0");
        Racks.cordon(cluster, "b0");

        assertThat(placement().orElseThrow().getSplit()).isFalse();
    }

    @Test
    void aGangThatAsksToBeSpreadIsNotSplit() {
        cluster.run(Racks.gang("gang", 2, 4, group -> group.getTopologyBuilder().setSpread("rack")));

        assertThat(placement().orElseThrow().getSplit()).isFalse();
    }

    @Test
    void aWaitingJobHasNone() {
        cluster.run(job("t", "gang", 9, 4, HOUR));

        assertThat(placement()).isEmpty();
    }

    @Test
    void namesTheSliceWhoseNodeHasChangedItsDomain() {
        cluster.run(Racks.gang(
                "gang",
                8,
                4,
                group -> group.getTopologyBuilder()
                        .setWithin("hall")
                        .setSliceTasks(4)
                        .setSliceLevel("rack")));
        assertThat(placement().orElseThrow().getViolationsList()).isEmpty();

        cluster.cluster.register("b3", Racks.node("c", 4));

        assertThat(placement().orElseThrow().getViolationsList())
                .containsExactly(
                        "slice 1 of group g needs one rack domain, but now has b[0-2] in hall=h/rack=b, b3 in hall=h/rack=c");
    }
}
