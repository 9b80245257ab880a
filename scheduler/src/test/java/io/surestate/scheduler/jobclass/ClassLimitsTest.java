package io.surestate.scheduler.jobclass;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.jobclass.Site.gpus;
import static io.surestate.scheduler.jobclass.Site.job;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Plan;
import io.surestate.log.v1.AmendJob;
import io.surestate.log.v1.CancelJob;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.scheduler.view.NodeSignals;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The four nodes {@code h-0} to {@code h-3} have eight GPUs each. */
class ClassLimitsTest {
    private final Site site = new Site(4, 8);
    private final TestCluster test = site.test;

    private static Job.Builder exclusive(Job.Builder job) {
        job.getSpecBuilder().getGroupsBuilder(0).setExclusive(true).setAllDevices(true);
        return job;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            max_job {amounts {cpu_millicores: 4000}}                    | cpu: 16
            max_job {amounts {memory_bytes: 1073741824}}                | memory: 64
            max_job {amounts {devices {name: 'gpu' amount: 4}}}         | gpu: 8
            per_user {amounts {devices {name: 'h' amount: 4}}}          | h: 8
            total {amounts {cpu_millicores: 15000}}                     | cpu: 16
            """)
    void aWholeNodeCountsAtSubmission(String limit, String message) {
        site.put("name: 'p' is_default: true " + limit, "name: 'whole' exclusive: true " + limit);

        site.run(job("x/ann", "small", "", 1, 1, HOUR));

        assertThat(test.runningNames()).containsExactly("small");
        Stream.of(exclusive(job("x/ann", "j", "", 1, 1, HOUR)), job("x/ann", "j", "whole", 1, 1, HOUR))
                .forEach(job ->
                        assertThatThrownBy(() -> site.admit(job)).hasMessageContainingAll(message, "whole nodes"));
    }

    @Test
    void anExclusiveJobWaitsForANodeThatIsWithinItsLimit() {
        test.nodes(1, "s", 2);
        site.put("name: 'p' is_default: true max_job {" + gpus(4) + "}");

        site.run(exclusive(job("x/ann", "first", "", 1, 1, HOUR)));
        site.run(exclusive(job("x/ann", "second", "", 1, 1, HOUR)));

        assertThat(test.runningNames()).containsExactly("first");
        assertThat(test.reason("second")).contains("its limits rule out 4 nodes");
        assertThat(test.queue.reservations().reserved().nodes()).containsExactly("s-0");
        test.pass(HOUR);
        assertThat(test.nodesOf("second")).containsExactly("s-0");
    }

    @Test
    void aGangThatIsWithinItsLimitOnlyWithTheSmallestNodeStarts() {
        test.nodes(1, "s", 2);
        site.put("name: 'p' is_default: true per_user {" + gpus(10) + "}");

        site.run(exclusive(job("x/ann", "gang", "", 2, 1, HOUR)));

        assertThat(test.gpus("x")).isEqualTo(10);
    }

    @Test
    void anExclusiveClassGivesWholeNodesUntilTheJobLeavesIt() {
        site.put("name: 'whole' exclusive: true", "name: 'shared'");
        site.run(job("x/ann", "plain", "whole", 1, 0, HOUR));
        assertThat(test.gpus("x")).isEqualTo(8);

        site.submit(job("y/bob", "moved", "whole", 1, 1, HOUR));
        AmendJob.Builder amend = AmendJob.newBuilder().setTenant("y").setJob("moved");
        amend.getChangesBuilder().setJobClass("shared").setQos("");
        test.cluster.apply(Envelope.newBuilder().setAmendJob(amend));
        test.settle();

        assertThat(test.gpus("y")).isEqualTo(1);
    }

    @Test
    void aSharedNodeCountsOnce() {
        site.put("name: 'p' is_default: true per_user {nodes: 1}");
        site.run(job("x/ann", "a0", "", 1, 1, HOUR));
        // The best fit for her next job is the node that this one leaves.
        site.run(job("x/bob", "b0", "", 1, 8, HOUR));
        site.run(job("x/cy", "c0", "", 1, 7, HOUR / 2));
        site.run(job("x/dan", "d0", "", 1, 6, HOUR));
        test.pass(HOUR / 2);

        IntStream.rangeClosed(1, 4).forEach(i -> site.run(job("x/ann", "a" + i, "", 1, 2, HOUR)));

        assertThat(Stream.of("a1", "a2", "a3").map(test::nodesOf)).containsOnly(test.nodesOf("a0"));
        assertThat(test.waitReason("a4")).isEqualTo("CLASS_USER_LIMIT nodes");
    }

    /** Small jobs of uneven lengths arrive faster than they end. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            total {amounts {devices {name: 'gpu' amount: 8}}}      | x/bob
            per_tenant {amounts {devices {name: 'gpu' amount: 8}}} | x/bob
            per_user {amounts {devices {name: 'gpu' amount: 8}}}   | x/ann
            per_user {nodes: 1}                                    | x/ann
            quota                                                  | x/bob
            """)
    void smallJobsDoNotStarveALargeOneUnderALimit(String limit, String owner) {
        site.put("name: 'p' is_default: true " + limit.replace("quota", ""));
        if (limit.equals("quota")) {
            test.tenant("x", tenant -> tenant.setMax(TestCluster.devices("gpu", 8)));
        }
        test.starvationLimit(2 * MINUTE);
        site.run(job("x/ann", "first", "", 1, 1, 7 * MINUTE));
        site.run(job(owner, "large", "", 1, 8, HOUR));

        for (int minute = 0; minute < 60 && test.startOf("large") < 0; minute++) {
            for (int i = 0; i < 2; i++) {
                site.run(job("x/ann", "s" + minute + "-" + i, "", 1, 1, (5 + 2 * i) * MINUTE));
            }
            test.pass(MINUTE);
        }

        assertThat(test.startOf("large")).isBetween(0L, 10 * MINUTE);
    }

    @Test
    void aJobThatWaitsForItsUsersLimitReservesNothingOfThatOfTheClass() {
        site.put("name: 'p' is_default: true per_user {" + gpus(8) + "} total {" + gpus(16) + "}");
        site.run(job("x/ann", "a0", "", 1, 8, 9 * HOUR));
        site.run(job("x/ann", "a1", "", 1, 8, HOUR));
        test.pass(HOUR);

        site.run(job("x/bob", "his", "", 1, 8, 2 * HOUR));

        assertThat(test.runningNames()).containsExactlyInAnyOrder("a0", "his");
    }

    @Test
    void whatWasReservedForACancelledJobIsFreeAtOnce() {
        site.put("name: 'p' is_default: true total {" + gpus(8) + "}");
        test.starvationLimit(MINUTE);
        site.run(job("x/ann", "running", "", 1, 1, 9 * HOUR));
        site.run(job("x/ann", "large", "", 1, 8, HOUR));
        test.pass(2 * MINUTE);
        site.run(job("x/bob", "small", "", 1, 1, HOUR));
        assertThat(test.reason("small")).endsWith("counting jobs ahead of it");

        test.cluster.apply(Envelope.newBuilder()
                .setCancelJob(CancelJob.newBuilder().setTenant("x").setJob("large")));
        test.settle();

        assertThat(test.runningNames()).contains("small");
    }

    @Test
    void aJobPreemptsTheVictimThatFillsTheirCommonLimit() {
        site.put(
                "name: 'high' priority: 1",
                "name: 'low' preempted_by: 'high'",
                "name: 'q' qos: true is_default: true total {" + gpus(8) + "}");
        site.run(job("x/ann", "victim", "low", 1, 8, 9 * HOUR));

        site.run(job("y/bob", "owner", "high", 1, 8, HOUR));
        test.pass(MINUTE);

        assertThat(test.runningNames()).containsExactly("owner");
    }

    @Test
    void aJobStartsInWhicheverOfItsPartitionsCanRunItFirst() {
        site.put(
                "name: 'a' nodes: 'h-0'",
                "name: 'b' nodes: 'h-1' exclusive: true",
                "name: 'brief' nodes: 'h-2' max_time_limit_millis: 60000");
        site.run(job("x/ann", "in-a", "a", 1, 8, 3 * HOUR));
        site.run(job("x/ann", "in-b", "b", 1, 8, HOUR));
        site.run(job("y/bob", "either", "a,brief,b", 1, 1, HOUR));
        assertThat(test.live("either").getSpec().getClassChoicesList()).containsExactly("a", "b");
        assertThat(test.snapshot("either").first()).hasSize(1);

        test.pass(HOUR);

        assertThat(test.nodesOf("either")).containsExactly("h-1");
        assertThat(test.live("either").getSpec().getJobClass()).isEqualTo("b");
        assertThat(test.gpus("y")).isEqualTo(8);
    }

    @Test
    void aJobThatFitsInTwoPartitionsStartsOnceAndInThatOfHigherPriority() {
        site.put("name: 'a' nodes: 'h-0'", "name: 'b' nodes: 'h-1' priority: 1");

        site.run(job("x/ann", "either", "a,b", 1, 1, HOUR));

        assertThat(test.nodesOf("either")).containsExactly("h-1");
        assertThat(test.queue.size()).isZero();
    }

    @Test
    void aFurtherPartitionKeepsItsLimitOnSubmittedJobs() {
        site.put("name: 'a' nodes: 'h-0'", "name: 'few' nodes: 'h-[1-3]' per_user {submitted_jobs: 2}");
        site.run(job("x/bob", "full", "a", 1, 8, HOUR));

        IntStream.range(0, 4).forEach(i -> site.submit(job("x/ann", "j" + i, "a,few", 1, 1, HOUR)));
        test.settle();
        site.run(job("x/ann", "last", "few,a", 1, 1, HOUR));

        assertThat(test.runningNames()).containsExactlyInAnyOrder("full", "j0", "j1");
        assertThat(test.live("last").getSpec().getJobClass()).isEqualTo("a");
    }

    @Test
    void theLedgerRefusesAPartitionThatTheJobDoesNotName() {
        site.put("name: 'a'", "name: 'b'", "name: 'c'");
        site.submit(job("x/ann", "j", "a,b", 1, 1, HOUR));
        test.queue.follow(test.state(), test.now());
        test.queue.update(test.live("j"));
        Plan.Builder plan = test.queue.plan(NodeSignals.NONE).orElseThrow().toBuilder();
        plan.getGangsBuilder(0).setJobClass("c");

        assertThatThrownBy(() -> test.cluster.commit(plan.build())).hasMessageContaining("classChoices");
    }
}
