package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPlacement;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.PlaceGangRequest;
import io.surestate.api.v1.PlaceGangResponse;
import io.surestate.api.v1.Placement;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.RemoveNode;
import io.surestate.log.v1.StallJob;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.estimate.Explainer;
import io.surestate.scheduler.summary.JobPlacements;
import io.surestate.scheduler.virtual.BuiltinPlacer;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs name an IMEX channel. Each node has 8 GPUs, and the fixture fails if the ledger refuses a plan. */
class SharedChannelsTest {
    private final TestCluster cluster = new TestCluster();

    private void nodes(String domain, int channels, String... names) {
        NodeSpec.Builder spec = NodeSpec.newBuilder().setMemoryBytes(64L << 30).setImexChannels(channels);
        spec.addNumaBuilder().addCoreIds(0);
        spec.addDomainsBuilder().setLevel("nvlink").setName(domain);
        IntStream.range(0, 8)
                .forEach(ordinal -> spec.addDevicesBuilder()
                        .setOrdinal(ordinal)
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY));
        List.of(names).forEach(name -> cluster.cluster.register(name, spec.build()));
    }

    private static Job.Builder member(String tenant, String name, int tasks, int gpus, long limit) {
        Job.Builder job = job(tenant, name, tasks, gpus, limit);
        job.getSpecBuilder().setImexChannel("kv").getTopologyBuilder().setWithin("nvlink");
        return job;
    }

    /** Returns each domain and number that the job has, such as {@code a:1}. */
    private List<String> channels(String name) {
        return JobFacts.allocations(
                        cluster.state(),
                        cluster.state().job(cluster.live(name).getUid()).orElseThrow())
                .stream()
                .map(one -> one.getImexChannel().getDomain() + ":"
                        + one.getImexChannel().getNumber())
                .distinct()
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClaimantThatHasTheLastChannelLeavesItsSlowVictim(boolean nodeComesFree) {
        nodes("a", 4, "a1", "a2");
        cluster.tenant("owner", tenant -> tenant.setGuaranteed(TestCluster.devices("gpu", 8)));
        cluster.run(job("guest", "quick", 1, 8, 0));
        cluster.pass(TestCluster.MINUTE);
        cluster.run(job("guest", "slow", 1, 8, 0));
        cluster.hang("slow");
        cluster.run(job("owner", "claimant", 1, 8, 0));
        cluster.pass(1_000);
        assertThat(cluster.preemptions).containsExactly(List.of("claimant", "slow"));

        if (nodeComesFree) {
            nodes("a", 4, "a3");
        }
        cluster.pass(2 * TestCluster.MINUTE);

        assertThat(cluster.nodesOf("claimant")).containsExactly(nodeComesFree ? "a3" : "a1");
    }

    @Test
    void membersOfOnePassGoToTheRoomiestDomainAndAnotherTenantHasItsOwnChannel() {
        nodes("a", 8, "a1");
        nodes("b", 8, "b1", "b2", "b3", "b4");
        cluster.submit(member("t", "prefill", 1, 8, HOUR));
        cluster.submit(member("t", "decode", 1, 8, HOUR));
        cluster.settle();
        cluster.run(member("u", "foreign", 1, 8, HOUR));

        assertThat(channels("prefill")).containsExactly("b:1");
        assertThat(channels("decode")).containsExactly("b:1");
        assertThat(channels("foreign")).containsExactly("b:2");
    }

    @Test
    void aMemberThatWaitsKeepsNoGangFromGrowingInAnotherDomain() {
        nodes("a", 8, "a1");
        cluster.run(member("t", "prefill", 1, 8, 0));
        nodes("b", 8, "b1");
        Job.Builder elastic = job("t", "elastic", 2, 8, 0);
        elastic.getSpecBuilder().getGroupsBuilder(0).setMinCount(1);
        cluster.run(elastic);
        cluster.run(member("t", "decode", 1, 8, 0));

        nodes("b", 8, "b2");
        cluster.pass(TestCluster.MINUTE);

        assertThat(cluster.nodesOf("elastic")).containsExactly("b1", "b2");
    }

    @Test
    void theOnlyMemberTakesItsChannelAlongWhenItLeavesASuspectNode() {
        nodes("a", 8, "a1");
        Job.Builder member = member("t", "member", 1, 8, 0);
        member.getSpecBuilder().getCheckpointBuilder().setIntervalMillis(HOUR);
        member.getSpecBuilder().getStallBuilder().setTimeoutMillis(HOUR);
        member.getSpecBuilder().getRetryBuilder().setMaxAttempts(3);
        cluster.run(member);
        cluster.cluster.start(cluster.live("member").getUid());
        nodes("b", 8, "b1");

        Job job = cluster.live("member");
        StallJob.Builder stall = StallJob.newBuilder()
                .setJobUid(job.getUid())
                .setAttempt(job.getStatus().getAttempt());
        stall.addSuspectsBuilder().setGroup("g");
        cluster.cluster.apply(Envelope.newBuilder().setStallJob(stall));
        cluster.cluster.stop(job.getUid());
        cluster.settle();

        assertThat(cluster.state().nominatedFor(job.getUid()))
                .extracting(Allocation::getNode)
                .containsExactly("b1");
    }

    @Test
    void aMemberIsNotAdvisedToDropItsTopology() {
        nodes("a", 8, "a1");
        nodes("b", 8, "b1");
        Job.Builder member = member("t", "member", 1, 8, 0);
        member.getSpecBuilder()
                .addGroups(member.getSpec().getGroups(0).toBuilder().setName("h"));
        cluster.run(member);

        assertThat(Explainer.explain(cluster.snapshot("member"), cluster.live("member"))
                        .getSuggestion())
                .doesNotContain("topology");
    }

    @Test
    void aGangWithAChannelGrowsAfterANodeWasRemoved() {
        nodes("a", 8, "a1", "a2", "a3");
        Job.Builder elastic = job("t", "elastic", 4, 8, 10 * HOUR);
        elastic.getSpecBuilder().getGroupsBuilder(0).setMinCount(2);
        cluster.run(job("t", "other", 1, 8, HOUR));
        String removed = cluster.nodesOf("other").get(0);
        cluster.run(elastic);
        cluster.cluster.finish(cluster.live("other").getUid());
        cluster.cluster.fence(removed, "no power");
        cluster.cluster.apply(
                Envelope.newBuilder().setRemoveNode(RemoveNode.newBuilder().setNode(removed)));

        nodes("a", 8, "a4", "a5");
        cluster.pass(HOUR);

        assertThat(cluster.nodesOf("elastic")).hasSize(4);
    }

    @Test
    void aMemberWaitsForItsDomainAndSaysSoUntilTheLastHasLeft() {
        nodes("a", 8, "a1");
        cluster.run(member("t", "first", 1, 6, HOUR));
        nodes("b", 8, "b1");
        cluster.run(member("t", "second", 1, 4, HOUR));

        assertThat(cluster.waitReason("second")).isEqualTo("NAMED_CHANNEL kv");
        assertThat(cluster.reason("second"))
                .contains("imexChannel kv", "outside NVLink domain a", "the best being nvlink=a", "more on a1");
        assertThat(Explainer.explain(cluster.snapshot("second"), cluster.live("second"))
                        .getBindingConstraint())
                .isEqualTo("imexChannel");

        cluster.run(job("t", "other", 1, 8, 2 * HOUR));
        assertThat(cluster.nodesOf("other")).containsExactly("b1");
        assertThat(cluster.waitReason("second")).isEqualTo("RESOURCES");
        cluster.pass(HOUR + 1);
        assertThat(cluster.runningNames()).contains("second");
    }

    @Test
    void aMemberThatIsTooLargeForTheDomainStartsElsewhereAfterTheLast() {
        nodes("a", 8, "a1");
        cluster.run(member("t", "first", 1, 1, HOUR));
        nodes("b", 8, "b1", "b2");
        cluster.run(job("t", "other", 1, 8, HOUR / 2));
        cluster.run(member("t", "large", 2, 8, HOUR));
        assertThat(cluster.waitReason("large")).isEqualTo("NAMED_CHANNEL kv");

        cluster.pass(HOUR + 1);

        assertThat(channels("large")).containsExactly("b:1");
    }

    @Test
    void theMembersOfAPartitionedRackAreWarnedAndAJobThatNeedsItWholeSaysSo() {
        String rack = new UUID(0, 1).toString();
        nodes(rack + ".1", 8, "a1", "a2");
        cluster.run(member("t", "prefill", 1, 8, HOUR));
        cluster.run(member("t", "decode", 1, 8, HOUR));
        assertThat(placement("decode").getViolationsList()).isEmpty();

        nodes(rack + ".2", 8, "a2");
        cluster.conditions(cluster.nodesOf("decode").iterator().next(), "nvlink-fabric");
        Job.Builder whole = job("t", "whole", 2, 8, HOUR);
        whole.getSpecBuilder().getTopologyBuilder().setWithin("nvlink");
        cluster.run(whole);

        assertThat(placement("prefill").getViolationsList())
                .singleElement()
                .asString()
                .contains("imexChannel kv");
        assertThat(placement("prefill").getLinkConditionsList()).isEmpty();
        assertThat(placement("decode").getLinkConditionsList())
                .singleElement()
                .asString()
                .startsWith("condition nvlink-fabric on a");
        String partitioned = "1 rack partitioned (nvl-a1 into 2 cliques)";
        assertThat(cluster.reason("whole")).contains(partitioned);
        assertThat(Explainer.explain(cluster.snapshot("whole"), cluster.live("whole"))
                        .getWaitsForList())
                .containsExactly("a change of the NVLink fabric, or else new hardware: " + partitioned);
    }

    private JobPlacement placement(String name) {
        JobEntry entry = cluster.state().job(cluster.live(name).getUid()).orElseThrow();
        return new JobPlacements()
                .of(cluster.state(), entry.job(), entry.tasks())
                .orElseThrow();
    }

    @Test
    void aMemberWaitsForAgentsThatAssignChannels() {
        nodes("a", 0, "a1");
        cluster.run(member("t", "waits", 1, 1, HOUR));

        assertThat(cluster.waitReason("waits")).isEqualTo("NAMED_CHANNEL kv");
        assertThat(cluster.reason("waits")).contains("excludes the nodes that assign no IMEX channels");
    }

    @Test
    void onlyTheFirstMemberNeedsAFreeChannel() {
        nodes("a", 2, "a1");
        cluster.run(member("t", "first", 1, 1, HOUR));
        cluster.run(member("u", "foreign", 1, 1, HOUR));
        cluster.run(member("t", "second", 1, 1, HOUR));

        assertThat(cluster.runningNames()).containsExactlyInAnyOrder("first", "second");
        assertThat(cluster.waitReason("foreign")).isEqualTo("IMEX_CHANNEL a");
    }

    @Test
    void aMemberReservesNodesOfItsDomain() {
        nodes("a", 8, "a1", "a2");
        cluster.run(member("t", "first", 1, 8, 0));
        cluster.run(job("t", "neighbor", 1, 4, 2 * HOUR));
        nodes("b", 8, "b1");
        cluster.run(member("t", "second", 1, 8, HOUR));
        cluster.run(job("t", "elsewhere", 1, 8, 0));
        cluster.run(job("t", "late", 1, 4, 0));

        assertThat(cluster.runningNames()).containsExactlyInAnyOrder("first", "neighbor", "elsewhere");
        cluster.pass(2 * HOUR + 1);
        assertThat(cluster.nodesOf("second")).containsExactly("a2");
    }

    @Test
    void aMemberPreemptsInItsDomain() {
        nodes("a", 8, "a1", "a2");
        cluster.tenant("t", tenant -> tenant.setPreemptLowerPriority(true));
        Job.Builder first = member("t", "first", 1, 8, 0);
        first.getSpecBuilder().setPriority(1);
        cluster.run(first);
        cluster.run(job("t", "near", 1, 8, 0));
        cluster.pass(HOUR);
        nodes("b", 8, "b1");
        cluster.run(job("t", "far", 1, 8, 0));

        cluster.run(first.setName("second"));
        cluster.pass(HOUR);

        assertThat(cluster.preemptions).containsExactly(List.of("second", "near"));
        assertThat(channels("second")).containsExactly("a:1");
    }

    @Test
    void anElasticMemberAndItsSpareGrowOnTheChannel() {
        nodes("a", 8, "a1", "a2");
        cluster.run(member("t", "first", 1, 8, 0));
        nodes("b", 8, "b1", "b2", "b3");
        Job.Builder elastic = member("t", "elastic", 2, 8, 0);
        elastic.getSpecBuilder().getGroupsBuilder(0).setMinCount(1).setSpares(1);
        cluster.run(elastic);
        nodes("a", 8, "a3", "a4");

        cluster.pass(HOUR);

        assertThat(cluster.gpus("t")).isEqualTo(32);
        assertThat(channels("elastic")).containsExactly("a:1");
    }

    @Test
    void aWaitingMemberFollowsARepartition() {
        nodes("a", 8, "a1");
        cluster.run(member("t", "first", 1, 8, 0));
        nodes("b", 8, "b1");
        cluster.run(member("t", "second", 1, 8, 0));

        nodes("b", 8, "a1");
        cluster.settle();

        assertThat(channels("second")).containsExactly("b:1");
    }

    @Test
    void thePlacerOfExternalSchedulersKeepsToTheDomain() {
        nodes("a", 8, "a1", "a2");
        cluster.run(member("t", "first", 1, 8, 0));
        nodes("b", 8, "b1");
        Job.Builder external = member("t", "external", 1, 8, 0);
        external.getSpecBuilder().setScheduler("mine");
        cluster.run(external);
        PlaceGangRequest.Builder request = PlaceGangRequest.newBuilder()
                .setTenant("t")
                .setJobUid(cluster.live("external").getUid());

        PlaceGangResponse anywhere = new BuiltinPlacer().place(cluster.state(), cluster.now(), request.build());
        PlaceGangResponse outside = new BuiltinPlacer()
                .place(cluster.state(), cluster.now(), request.addNodes("b1").build());

        assertThat(anywhere.getGang().getPlacementsList())
                .extracting(Placement::getNode)
                .containsExactly("a2");
        assertThat(outside.getReason()).contains("outside NVLink domain a");
    }
}
