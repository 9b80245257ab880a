package io.surestate.scheduler.jobclass;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.jobclass.Site.gpus;
import static io.surestate.scheduler.jobclass.Site.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.QueueSettings;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.UserShare;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.SetQueueSettings;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClassQueueTest {
    private final Site site = new Site(4, 8);
    private final TestCluster test = site.test;

    @Test
    void aWaitingJobFollowsTheNodesOfItsPartition() {
        site.put("name: 'a' nodes: 'h-[0-1]'", "name: 'b' nodes: 'h-[1-9]'");
        site.run(job("x/ann", "first", "a", 2, 8, HOUR));
        site.run(job("x/ann", "second", "a", 1, 8, HOUR));
        site.run(job("x/ann", "other", "b", 1, 8, 2 * HOUR));

        assertThat(test.nodesOf("first")).containsExactlyInAnyOrder("h-0", "h-1");
        assertThat(test.runningNames()).containsExactlyInAnyOrder("first", "other");
        site.put("name: 'a' nodes: 'h-[0-3]'");
        test.settle();
        assertThat(test.runningNames()).contains("second");

        test.nodes(5, "h", 8);
        assertThat(test.state().node("h-4").orElseThrow().node().getSpec().getJobClassesList())
                .containsExactly("b");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            per_user {amounts {devices {name: 'gpu' amount: 8}}}  | a0 a1 b0 c0 | CLASS_USER_LIMIT gpu
            per_user {amounts {devices {name: 'h' amount: 8}}}    | a0 a1 b0 c0 | CLASS_USER_LIMIT h
            per_user {running_jobs: 1}                            | a0 b0 c0    | CLASS_USER_LIMIT jobs
            per_tenant {nodes: 1}                                 | a0 a1 c0    | CLASS_TENANT_LIMIT nodes
            total {running_jobs: 2}                               | a0 a1       | CLASS_LIMIT jobs
            """)
    void aLimitHoldsBackOnlyItsOwnJobs(String limit, String running, String reason) {
        site.put("name: 'p' is_default: true " + limit);
        List.of("a0", "a1", "a2").forEach(name -> site.run(job("x/ann", name, "", 1, 4, HOUR)));
        site.run(job("x/bob", "b0", "", 1, 4, 2 * HOUR));
        site.run(job("y/cy", "c0", "", 1, 4, 2 * HOUR));

        assertThat(test.runningNames()).containsExactlyInAnyOrder(running.split(" "));
        assertThat(test.waitReason("a2")).isEqualTo(reason);
        assertThat(test.reason("a2")).startsWith("limit: ").contains("class p");
        assertThat(test.queue.reservations().all()).isEmpty();
        test.pass(9 * HOUR);
        assertThat(test.state().jobs()).isEmpty();
    }

    @Test
    void anElasticGangGrowsOnlyToItsLimit() {
        site.put("name: 'p' is_default: true per_user {" + gpus(16) + "}");
        Job.Builder elastic = job("x/ann", "elastic", "", 4, 8, HOUR);
        elastic.getSpecBuilder().getGroupsBuilder(0).setMinCount(1);

        site.run(elastic);
        test.pass(10 * MINUTE);

        assertThat(test.gpus("x")).isEqualTo(16);
    }

    @Test
    void aClassOfHigherPriorityGoesFirstAlsoForJobsThatWaitAlready() {
        site.put("name: 'batch' is_default: true", "name: 'debug'");
        site.run(job("x/ann", "full", "", 4, 8, HOUR));
        site.run(job("x/ann", "short", "", 4, 8, MINUTE));
        site.run(job("x/ann", "urgent", "debug", 4, 8, HOUR));

        site.put("name: 'debug' priority: 10");
        test.pass(HOUR);

        assertThat(test.runningNames()).containsExactly("urgent");
    }

    @Test
    void ownersPreemptGuestsOnTheirNodesAndNoGuaranteeTurnsThatAround() {
        test.tenant("guests", tenant -> tenant.setGuaranteed(TestCluster.devices("gpu", 32)));
        site.put(
                "name: 'own' nodes: 'h-[0-1]' priority: 1 allow {tenants: 'lab'}",
                "name: 'scavenge' nodes: 'h-[0-2]' preempted_by: 'own'",
                "name: 'batch' nodes: 'h-2'");
        IntStream.range(0, 3).forEach(i -> site.run(job("guests/gus", "guest" + i, "scavenge", 1, 8, 9 * HOUR)));
        site.run(job("x/ann", "plain", "batch", 1, 8, HOUR));
        test.pass(MINUTE);
        assertThat(test.preemptions).isEmpty();

        site.run(job("lab/lee", "owner", "own", 2, 8, HOUR));
        test.pass(30 * MINUTE);

        assertThat(test.nodesOf("owner")).containsExactlyInAnyOrder("h-0", "h-1");
        assertThat(test.preemptions).hasSize(2).allMatch(pair -> pair.get(0).equals("owner"));
    }

    private void shareAmongUsers() {
        test.cluster.apply(Envelope.newBuilder()
                .setSetQueueSettings(SetQueueSettings.newBuilder()
                        .setSettings(QueueSettings.newBuilder().setUserFairShare(true))));
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 10"})
    void aColleagueDoesNotWaitForAllJobsOfAnother(boolean fair, long hours) {
        IntStream.range(0, 40).forEach(i -> site.submit(job("x/ann", "a" + i, "", 1, 8, HOUR)));
        test.pass(MINUTE);
        site.run(job("x/bob", "late", "", 1, 8, HOUR));
        if (fair) {
            shareAmongUsers();
        }

        test.pass(11 * HOUR);

        assertThat(test.startOf("late")).isEqualTo(hours * HOUR);
    }

    @Test
    void importedUsageCountsAndIsShown() {
        shareAmongUsers();
        Tenant.Builder tenant = Tenant.newBuilder().setName("x");
        tenant.addPastUsageBuilder()
                .setUser("ann")
                .setTimeMillis(test.now() - 24 * HOUR)
                .setAverage(TestCluster.devices("gpu", 32));
        test.cluster.apply(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder()
                        .addResources(ResourceKinds.TENANT.wrap(ResourceKinds.TENANT.admit(tenant.build())))));
        site.submit(job("x/ann", "hers", "", 4, 8, HOUR));
        site.submit(job("x/bob", "his", "", 4, 8, HOUR));
        test.settle();

        assertThat(test.runningNames()).containsExactly("his");
        // Half of her usage of the whole cluster is left, and his counts for one hour of about 35.
        assertThat(test.snapshot("hers").tenants().get(0).getUsersList())
                .containsExactly(
                        UserShare.newBuilder()
                                .setName("ann")
                                .setSharePpm(489_391)
                                .setFairSharePpm(500_000)
                                .setPendingJobs(1)
                                .build(),
                        UserShare.newBuilder()
                                .setName("bob")
                                .setSharePpm(28_268)
                                .setFairSharePpm(500_000)
                                .build());
    }

    /** Counts from the ledger, while jobs come, go and are preempted, and the queue is replaced as by a new leader. */
    @Tag("slurm")
    @Property(tries = 25)
    void noLimitIsEverExceededAndEveryJobRuns(@ForAll long seed) {
        Random random = new Random(seed);
        Site own = new Site(4, 8);
        own.put(
                "name: 'high' priority: 5 nodes: 'h-[0-2]' per_user {" + gpus(12) + "}",
                "name: 'low' preempted_by: 'high' per_user {running_jobs: 2} total {nodes: 3}");
        TestCluster leader = own.test;
        for (int i = 0; i < 40; i++) {
            Job.Builder job = job(
                    "t" + random.nextInt(2) + "/u" + random.nextInt(3),
                    "j" + i,
                    random.nextBoolean() ? "high" : "low",
                    1 + random.nextInt(3),
                    1 + random.nextInt(4),
                    HOUR);
            leader.submit(own.admit(job).toBuilder(), (1 + random.nextInt(50)) * MINUTE);
            leader.pass(random.nextInt(10) * MINUTE);
            assertWithinLimits(leader.state());
        }
        TestCluster next = new TestCluster(leader.cluster);
        for (int round = 0; round < 60 && !next.state().jobs().isEmpty(); round++) {
            next.settle();
            assertWithinLimits(next.state());
            next.running().forEach(job -> next.cluster.finish(job.getUid()));
            next.pass(MINUTE);
        }
        assertThat(next.state().jobs()).isEmpty();
    }

    private static void assertWithinLimits(ClusterState state) {
        Map<String, List<Allocation>> held = state.nodes().stream()
                .flatMap(node -> node.allocations().stream())
                .filter(one -> one.getState() != AllocationState.ALLOCATION_STATE_RELEASING)
                .collect(Collectors.groupingBy(one -> {
                    Job job = state.job(one.getTask().getJobUid()).orElseThrow().job();
                    return job.getSpec().getJobClass() + " " + job.getPrincipal();
                }));
        held.forEach((key, allocations) -> {
            if (key.startsWith("high")) {
                assertThat(allocations.stream()
                                .mapToInt(one -> one.getClaim().getDevicesCount())
                                .sum())
                        .isLessThanOrEqualTo(12);
                assertThat(allocations).noneMatch(one -> one.getNode().equals("h-3"));
            } else {
                assertThat(allocations.stream()
                                .map(one -> one.getTask().getJobUid())
                                .distinct())
                        .hasSizeLessThanOrEqualTo(2);
            }
        });
        assertThat(held.entrySet().stream()
                        .filter(entry -> entry.getKey().startsWith("low"))
                        .flatMap(entry -> entry.getValue().stream())
                        .map(Allocation::getNode)
                        .distinct())
                .hasSizeLessThanOrEqualTo(3);
    }
}
