package io.surestate.scheduler.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.task.DataSets;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Telemetry;
import io.surestate.scheduler.rule.Rule;
import io.surestate.scheduler.view.NodeSignals;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Jobs go to the nodes that have their data sets, unless that costs closeness, size or much work. */
class DataSetLocalityTest extends RackFixture {
    private final Map<String, Set<String>> holders = new HashMap<>();
    private final Map<String, Set<Rule>> pressure = new HashMap<>();

    @BeforeEach
    void observeTheNodes() {
        cluster.observe(new NodeSignals() {
            @Override
            public Set<Rule> pressure(String node) {
                return pressure.getOrDefault(node, Set.of());
            }

            @Override
            public Telemetry of(String node) {
                return Telemetry.getDefaultInstance();
            }

            @Override
            public Set<String> holdersOf(String id) {
                return holders.getOrDefault(id, Set.of());
            }
        });
    }

    /** Gives the job a further data set, which these nodes have. */
    private Job.Builder held(Job.Builder job, String nodes) {
        int number = group(job).getDataSetsCount();
        group(job)
                .addDataSetsBuilder()
                .setName("d" + number)
                .setPath("/data/" + number)
                .setVersion("1");
        holders.put(DataSets.idsOf(job.build()).get(number), Set.of(nodes.split(" ")));
        return job;
    }

    private List<String> nodes(Job.Builder job) {
        cluster.run(job);
        return cluster.nodesOf(job.getName());
    }

    @Test
    void aTaskGoesToTheNodeThatHasAllItsDataSets() {
        racks("28");
        pressure.put("b5", Set.of(Rule.LOAD, Rule.NETWORK));

        assertThat(nodes(held(held(gang(1), "a0 b3 b5"), "a1 b5"))).containsExactly("b5");
    }

    @Test
    void anotherVersionOrSubmitterHasNoCopyThere() {
        racks("28");
        Job.Builder newer = held(gang(1), "b5").setName("newer");
        Job.Builder colleagues = newer.clone().setName("colleagues").setPrincipal("bob");
        group(newer).getDataSetsBuilder(0).setVersion("2");

        assertThat(run(newer) + run(colleagues)).isEqualTo("aa");
    }

    @Test
    void aNodeThatIsBusyOrHotMakesNobodyWait() {
        racks("25");
        pressure.put("b1", Set.of(Rule.TEMPERATURE));

        assertThat(run(held(gang(1), "b1 b7"))).isEqualTo("a");
    }

    @Test
    void aGangTakesItsHoldersInOneRackInsteadOfATighterRack() {
        racks("38");

        assertThat(nodes(held(gang(3), "b1 b4 b6"))).containsExactlyInAnyOrder("b1", "b4", "b6");
    }

    @Test
    void aGangThatNeedNotBeCloseTakesItsHoldersInSeveralHalls() {
        for (char rack = 'a'; rack <= 'c'; rack++) {
            for (int slot = 0; slot < 2; slot++) {
                NodeSpec.Builder spec = spec(rack, slot).toBuilder();
                spec.addDomainsBuilder(0).setLevel("hall").setName("hall-" + rack);
                cluster.cluster.register(rack + "" + slot, spec.build());
            }
        }
        Job.Builder job = TestCluster.job("t", "gang", 2, 0, 0);
        group(job).getResourcesBuilder().setCpuMillicores(4_000);

        assertThat(nodes(held(job, "b1 c1"))).containsExactlyInAnyOrder("b1", "c1");
    }

    @Test
    void aJobThatPreemptsOnlyForQuotaGoesToItsCopy() {
        racks("4");
        cluster.tenant("lab", tenant -> tenant.setPreemptLowerPriority(true).setMax(TestCluster.devices("gpu", 4)));
        Job.Builder low = TestCluster.job("lab", "low", 1, 4, 0);
        assertThat(nodes(low)).containsExactly("a0");
        Job.Builder urgent = held(TestCluster.job("lab", "urgent", 1, 4, 0), "a3");
        urgent.getSpecBuilder().setPriority(1);
        cluster.run(urgent);
        cluster.pass(TestCluster.MINUTE);
        assertThat(cluster.nodesOf("urgent")).containsExactly("a3");
    }

    @Test
    void aJobThatPassesABorrowerWithAMinimumRunTimeGoesToItsCopy() {
        racks("4");
        cluster.minimumRunTime(TestCluster.HOUR);
        guarantee("t", 20);
        Job.Builder borrower = TestCluster.job("guest", "borrower", 4, 4, 0);
        borrower.getSpecBuilder().setPriority(1);
        cluster.submit(borrower);

        assertThat(nodes(held(gang(1), "a2"))).containsExactly("a2");
    }

    @Test
    void aCopyIsWorthAFurtherSmallVictim() {
        racks("2");
        guarantee("owner", 4);
        guarantee("t", 24);
        cluster.run(TestCluster.job("guest", "wide", 3, 2, 0));
        cluster.run(TestCluster.job("guest", "small", 1, 1, 0));
        String shared = cluster.nodesOf("small").getFirst();

        cluster.run(held(TestCluster.job("owner", "claimant", 1, 4, 0), shared));
        cluster.pass(TestCluster.MINUTE);

        assertThat(cluster.nodesOf("claimant")).containsExactly(shared);
    }

    @Test
    void closenessCountsMoreThanCopies() {
        racks("488");

        assertThat(run(held(gang(4), "b0 b1 c0 c1"))).isEqualTo("aaaa");
    }

    @Test
    void aGangThatNeedsTwoRacksAnywayTakesThoseWithCopies() {
        racks("8888");

        assertThat(run(held(gang(10), "c0 c1 c2 c3 c4 d0 d1 d2 d3 d4"))).matches("[cd]{10}");
    }

    @Test
    void anElasticGangTakesItsHoldersOnlyAtItsFullSize() {
        racks("48");

        assertThat(run(held(elastic(1, gang(3)), "b0 b1"))).isEqualTo("aaa");
        assertThat(run(held(elastic(1, gang(2)), "b6 b7").setName("small"))).isEqualTo("bb");
    }

    private List<List<String>> victims(long holderStartedMillisEarlier, int holderPriority) {
        racks("2");
        cluster.tenant("t", update -> update.setPreemptLowerPriority(true));
        Job.Builder holder = TestCluster.job("t", "holder", 1, 4, 0);
        holder.getSpecBuilder().setPriority(holderPriority);
        group(holder).addNodeSelector("name=a0");
        cluster.run(holder);
        cluster.pass(holderStartedMillisEarlier);
        cluster.run(TestCluster.job("t", "youngest", 1, 4, 0));
        cluster.pass(TestCluster.MINUTE);
        Job.Builder urgent = held(gang(1), "a0");
        urgent.getSpecBuilder().setPriority(9);
        cluster.run(urgent);
        cluster.pass(TestCluster.MINUTE);
        return cluster.preemptions;
    }

    @Test
    void aPreemptionTakesTheHolderIfThatLosesLessThanACopy() {
        assertThat(victims(5 * TestCluster.MINUTE, 0)).containsExactly(List.of("gang", "holder"));
    }

    @Test
    void aCopyIsNotWorthAnHourOfWork() {
        assertThat(victims(TestCluster.HOUR, 0)).containsExactly(List.of("gang", "youngest"));
    }

    @Test
    void aCopyIsNotWorthAJobOfHigherPriority() {
        assertThat(victims(TestCluster.MINUTE, 1)).containsExactly(List.of("gang", "youngest"));
    }
}
