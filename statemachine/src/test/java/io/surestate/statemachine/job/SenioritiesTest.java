package io.surestate.statemachine.job;

import static io.surestate.statemachine.fixture.WholeNodes.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.JobSpec;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.fixture.WholeNodes;
import io.surestate.statemachine.state.value.AllocationStates;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SenioritiesTest {
    private final WholeNodes site = new WholeNodes();
    private final TestCluster cluster = site.cluster;

    @AfterEach
    void close() {
        site.close();
    }

    /** Returns the seniority of the youngest allocation of each node. */
    private List<String> places(String... nodes) {
        return Stream.of(nodes)
                .map(site::on)
                .map(all -> AllocationStates.seniority(all.get(all.size() - 1)))
                .toList();
    }

    private void assertNew(String... nodes) {
        assertThat(Stream.of(nodes).map(node -> site.on(node).get(0).getSeniority()))
                .containsOnly("");
    }

    private static GangPlacement.Builder move(WholeNodes site, String uid, String from, String... to) {
        return site.gang(uid, 0, to)
                .setMove("drained")
                .addEvictions(Plans.evict(site.on(from).get(0)));
    }

    @Test
    void tasksAndSparesKeepTheirPlacesThroughTwoMigrations() {
        String uid = site.run("train", spec(2, 2, 1), "n1", "n2", "n3");
        List<String> first = places("n1", "n2", "n3");

        site.commit(move(site, uid, "n1", "n4", "n5", "n6"));
        assertThat(places("n4", "n5", "n6")).isEqualTo(first);
        site.stopped(uid);
        site.commit(move(site, uid, "n4", "n7", "n8", "n1"));
        site.stopped(uid);

        assertThat(site.nodes(uid)).containsExactly("n7", "n8");
        assertThat(places("n7", "n8", "n1")).isEqualTo(first);
    }

    @Test
    void belowItsLevelNothingIsInherited() {
        try (WholeNodes old = new WholeNodes(FeatureLevels.SENIORITY - 1)) {
            String uid = old.run("train", "n1");

            old.commit(move(old, uid, "n1", "n2"));

            assertThat(old.on("n2").get(0).getSeniority()).isEmpty();
        }
    }

    @Test
    void aRestartInPlaceHandsThePlacesToSurvivorsSparesAndReplacements() {
        String uid = site.run("train", spec(3, 3, 1), "n1", "n2", "n3", "n4");
        List<String> first = places("n1", "n2", "n3");

        cluster.loseNode("n2");
        cluster.loseNode("n3");
        site.stopped(uid);
        site.commit(site.gang(uid, 2, "n5"));

        assertThat(places("n1", "n4", "n5")).isEqualTo(first);
    }

    @Test
    void aReplacementWithAnotherIndexInheritsThePlaceThatIsLeft() {
        String uid = site.run("train", spec(2, 3, 0), "n1", "n2");
        List<String> first = places("n1", "n2");

        cluster.loseNode("n2");
        site.stopped(uid);
        site.commit(site.gang(uid, 2, "n3"));

        assertThat(places("n1", "n3")).isEqualTo(first);
    }

    @Test
    void aSpareThatJoinsARunningGangGetsThePlaceOfTheLostTask() {
        site.run("train", spec(1, 2, 1), "n1", "n2", "n3");
        List<String> lost = places("n2");

        cluster.loseNode("n2");

        assertThat(places("n3")).isEqualTo(lost);
    }

    @Test
    void growthIsNewUnlessItCompletesASlice() {
        JobSpec.Builder sliced = spec(2, 4, 0);
        sliced.getGroupsBuilder(0).getTopologyBuilder().setSliceTasks(2);
        String slices = site.run("slices", sliced, "n1", "n2", "n3", "n4");
        String loose = site.run("loose", spec(1, 2, 0), "n5", "n6");
        List<String> lost = places("n4");

        cluster.loseNode("n4");
        cluster.loseNode("n6");
        site.commit(site.gang(slices, 3, "n7"));
        site.commit(site.gang(loose, 1, "n8"));

        assertThat(places("n7")).isEqualTo(lost);
        assertNew("n8");
    }

    @Test
    void aJobThatReturnsToTheQueueStartsAnew() {
        String uid = site.run("train", spec(2, 2, 0), "n1", "n2");
        cluster.loseNode("n2");
        site.stopped(uid);
        cluster.run(Commands.cordon("n1", "repair"));
        site.run("other", "n3");

        site.commit(site.preempting(uid, 0, "n3", "n4"));
        site.commit(site.gang(uid, 0, "n5", "n6").setSupersede(true));

        assertNew("n5", "n6");
    }

    @Test
    void aMovedJobThatIsPlacedElsewhereWhileItWaitsKeepsItsPlace() {
        String uid = site.run("train", "n1");
        String other = site.run("other", "n2");
        List<String> first = places("n1");
        cluster.run(Commands.cancel(other));
        site.commit(move(site, uid, "n1", "n2"));
        site.stopped(uid);

        site.commit(site.gang(uid, 0, "n3").setSupersede(true));

        assertThat(places("n3")).isEqualTo(first);
    }
}
