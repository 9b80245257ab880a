package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Plan;
import io.surestate.log.v1.CancelJob;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.queue.Backfill;
import io.surestate.scheduler.queue.JobQueue;
import io.surestate.scheduler.queue.ProcessorCapacity;
import io.surestate.scheduler.queue.QueueOrder;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.view.NodeSignals;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BackfillTest {
    private final TestCluster cluster = new TestCluster();

    @Test
    void aJobThatWasInfeasibleGetsTheReservationOnceThereAreEnoughNodes() {
        cluster.nodes(1, "h", 8).run(job("t", "running", 1, 8, HOUR));
        cluster.run(job("t", "wide", 2, 8, MINUTE));
        assertThat(cluster.waitReason("wide")).isEqualTo("INFEASIBLE");
        cluster.nodes(1, "a", 8).settle();
        assertThat(cluster.waitReason("wide")).isEqualTo("RESOURCES");
        assertThat(cluster.queue.reservations().all()).hasSize(1);
    }

    @Test
    void lendsReservedNodesOnlyToJobsThatEndBeforeTheHeadStarts() {
        cluster.nodes(2, "h", 8).run(job("t", "running", 1, 8, HOUR));
        cluster.run(job("t", "head", 2, 8, 10 * MINUTE));
        cluster.run(job("t", "long", 1, 8, 2 * HOUR));
        cluster.run(job("t", "short", 1, 8, 50 * MINUTE));
        assertThat(cluster.runningNames()).containsExactly("running", "short");
        cluster.pass(55 * MINUTE);
        assertThat(cluster.reason("long")).endsWith("reserved for job head, which comes before it: 2 nodes");
        assertThat(cluster.reason("head")).doesNotContain("reserved");
        cluster.pass(HOUR);
        assertThat(cluster.startOf("head")).isEqualTo(HOUR);
    }

    @ParameterizedTest
    @CsvSource({"30, 30", "600, 135"})
    void anOverdueJobTakesItsDrainingNodeOrTheOneThatLimitsFreeWhicheverIsFirst(long drains, long starts) {
        cluster.nodes(1, "h", 8).starvationLimit(10 * MINUTE);
        cluster.submit(job("t", "first", 1, 4, 0), 15 * MINUTE);
        cluster.submit(job("t", "second", 1, 4, 0), 20 * MINUTE);
        cluster.settle();
        cluster.nodes(1, "a", 8);
        cluster.submit(job("t", "on-the-draining-node", 1, 4, 0), drains * MINUTE);
        cluster.settle();
        cluster.submit(job("t", "head", 1, 8, 0), MINUTE);
        cluster.pass(12 * MINUTE);
        cluster.submit(job("t", "limited", 1, 4, 2 * HOUR));
        cluster.submit(job("t", "endless", 1, 4, 0));
        cluster.pass(3 * HOUR);
        assertThat(cluster.startOf("limited")).isEqualTo(15 * MINUTE);
        assertThat(cluster.startOf("head")).isEqualTo(starts * MINUTE);
    }

    @ParameterizedTest
    @CsvSource({"1000, head", "60000, short"})
    void backfillWaitsBrieflyForTheOtherTasksOfACompletingJob(long lastTaskAfter, String next) {
        cluster.nodes(2, "h", 8).run(job("t", "running", 2, 8, HOUR));
        cluster.run(job("t", "head", 2, 8, 10 * MINUTE));
        cluster.run(job("t", "short", 1, 8, 30 * MINUTE));
        cluster.pass(MINUTE);
        String running = cluster.live("running").getUid();
        cluster.cluster.finish(running, task -> task.getNode().equals("h-0"));
        cluster.pass(lastTaskAfter);
        cluster.cluster.finish(running);
        cluster.settle();
        assertThat(cluster.runningNames()).containsExactly(next);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theReservationKeepsItsFreeNodesWhileAJobIsBeingStopped(int otherJobs) {
        cluster.nodes(3 + otherJobs, "h", 8).run(job("t", "running", 2, 8, HOUR));
        IntStream.range(0, otherJobs).forEach(other -> cluster.run(job("t", "other", 1, 8, 20 * HOUR)));
        cluster.run(job("t", "head", 2, 8, 10 * MINUTE));
        cluster.run(job("t", "second", 3, 8, 10 * MINUTE));
        cluster.run(job("t", "long", 1, 8, 10 * HOUR));
        assertThat(cluster.runningNames()).hasSize(1 + otherJobs);

        String running = cluster.live("running").getUid();
        cluster.cluster.apply(Envelope.newBuilder()
                .setCancelJob(CancelJob.newBuilder().setTenant("t").setJob("running")));
        cluster.pass(1_000);
        cluster.cluster.stop(running);
        cluster.pass(HOUR);

        assertThat(cluster.startOf("head")).isEqualTo(1_000);
        assertThat(cluster.startOf("second")).isEqualTo(1_000 + 10 * MINUTE);
    }

    @Test
    void aReasonFollowsLaterStarts() {
        cluster.nodes(2, "h", 8).run(job("t", "running", 1, 8, 0));
        cluster.run(job("t", "waits", 2, 8, 0));
        cluster.run(job("t", "later", 1, 4, 0));
        cluster.pass(1_000);
        assertThat(cluster.reason("waits")).contains("0 of 2 tasks fit");
    }

    @Test
    void aBlockedHeadDoesNotHoldBackAnotherPool() {
        cluster.nodes(2, "h", 8).nodes(1, "a", 4).run(job("t", "running", 1, 8, HOUR));
        cluster.run(job("t", "head", 2, 8, MINUTE));
        cluster.run(job("t", "other", 1, 4, 0));
        assertThat(cluster.runningNames()).containsExactly("running", "other");
    }

    @Test
    void ordersByLearnedRunTimeAndKeepsThePrediction() {
        cluster.nodes(1, "h", 8);
        for (int i = 0; i < 3; i++) {
            cluster.submit(job("t", "past-" + i, 1, 8, 10 * HOUR).setPrincipal("quick"), MINUTE);
        }
        cluster.pass(HOUR);
        cluster.submit(job("t", "honest", 1, 8, HOUR).setPrincipal("honest"));
        cluster.run(job("t", "quick", 1, 8, 10 * HOUR).setPrincipal("quick"));
        assertThat(cluster.runningNames()).containsExactly("quick");
        assertThat(cluster.live("quick").getStatus().getPredictedRunMillis()).isBetween(MINUTE - 1, MINUTE);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 20 * MINUTE})
    void aGangOf64DevicesStartsWithinTheBoundUnderAStreamOfSmallJobs(long limit) {
        cluster.nodes(8, "h", 8).starvationLimit(HOUR);
        for (int minute = 0; minute < 100; minute++) {
            if (minute == 10) {
                cluster.submit(job("t", "gang", 8, 8, limit * 10), MINUTE);
            }
            cluster.submit(job("t", "small-" + minute, 1, 1, limit), 20 * MINUTE);
            cluster.pass(MINUTE);
        }
        long first = limit == 0 ? cluster.state().meta().getSettings().getKeepRoomAfterMillis() : HOUR;
        assertThat(cluster.startOf("gang") - 10 * MINUTE).isBetween(first, first + 20 * MINUTE);
    }

    @Test
    void aPossibleJobStartsBehindManyDifferentImpossibleOnesAndThenTheQueueIsIdle() {
        cluster.nodes(1, "h", 8);
        IntStream.range(0, 500).forEach(i -> cluster.submit(job("t", "never-" + i, 1, 9 + i, 0)));
        cluster.run(job("t", "possible", 1, 8, 0));
        assertThat(cluster.runningNames()).containsExactly("possible");
        assertThat(cluster.reason("never-499")).contains("508 devices more");
        cluster.pass(1_000);
        assertThat(cluster.queue.nextPlanMillis()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aJobThatTheLedgerKeepsRefusingIsTriedEverLessOften() {
        cluster.nodes(1, "h", 8).submit(job("t", "refused", 1, 1, 0));
        cluster.queue.follow(cluster.state(), cluster.now());
        cluster.queue.update(cluster.live("refused"));
        assertThat(refuseForAHundredSeconds("refused")).isBetween(5, 15);
        assertThat(cluster.reason("refused")).isEqualTo("conflict");
    }

    @Test
    void soIsAGangThatWantsMore() {
        Job.Builder elastic = job("t", "elastic", 2, 8, 0);
        elastic.getSpecBuilder().getGroupsBuilder(0).setMinCount(1);
        cluster.nodes(1, "h", 8).run(elastic);
        cluster.nodes(1, "a", 8);
        assertThat(refuseForAHundredSeconds("elastic")).isBetween(5, 15);
    }

    private int refuseForAHundredSeconds(String name) {
        int plans = 0;
        for (long elapsed = 0; elapsed < 100_000; elapsed += 10) {
            cluster.queue.follow(cluster.state(), cluster.now() + elapsed);
            Optional<Plan> plan = cluster.queue.plan(NodeSignals.NONE);
            plan.ifPresent(some ->
                    cluster.queue.planned(some, Map.of(cluster.live(name).getUid(), "conflict")));
            plans += plan.isPresent() ? 1 : 0;
        }
        return plans;
    }

    /** On nodes of one device each, placement adds nothing to counting. */
    @Property(tries = 25, seed = "20261226")
    void startsEachJobWhenTheSimulatorsProcessorCapacityDoes(@ForAll long seed) {
        Random random = new Random(seed);
        TestCluster live = new TestCluster().nodes(8, "h", 1);
        JobQueue simulated = new JobQueue(QueueOrder.AREA_LEARNED, Backfill.EASY);
        live.starvationLimit(10 * MINUTE);
        simulated.setStarvationLimit(10 * MINUTE);
        ProcessorCapacity capacity = new ProcessorCapacity(8, false);
        Map<Long, Long> runTimes = new HashMap<>();
        Map<QueuedJob, Long> ends = new LinkedHashMap<>();
        for (long minute = 0; minute < 40; minute++) {
            long now = minute * MINUTE;
            for (QueuedJob job : ends.keySet().stream()
                    .filter(job -> ends.get(job) == now)
                    .sorted(Comparator.comparingLong(QueuedJob::id))
                    .toList()) {
                capacity.release(job.id());
                simulated.ended(job, runTimes.get(job.id()));
                live.cluster.finish(live.live("j" + job.id()).getUid());
            }
            int size = 1 + random.nextInt(8);
            // Distinct limits: no two jobs free their nodes at the same instant.
            long limit = (2 + random.nextInt(8)) * MINUTE + minute;
            runTimes.put(minute, (1 + random.nextInt((int) (limit / MINUTE))) * MINUTE);
            simulated.add(QueuedJob.requesting(minute, 1, now, limit, size));
            live.cluster.submit(job("t", "j" + minute, size, 1, limit).build());
            live.settle();
            for (List<QueuedJob> started = simulated.pass(now, capacity);
                    !started.isEmpty();
                    started = simulated.pass(now, capacity)) {
                started.forEach(job -> ends.put(job, now + runTimes.get(job.id())));
            }
            assertThat(live.runningNames())
                    .as("minute %d", minute)
                    .containsExactlyInAnyOrderElementsOf(ends.keySet().stream()
                            .filter(job -> ends.get(job) > now)
                            .map(job -> "j" + job.id())
                            .toList());
            live.cluster.advance(live.now() + MINUTE);
        }
    }

    @Test
    void aNewJobDoesNotWaitUntilEveryEarlierRequestIsFoundImpossible() {
        TestCluster large = new TestCluster().nodes(200, "h", 8);
        IntStream.range(0, 400).forEach(i -> large.submit(job("t", "never" + i, 1, 9 + i, 0)));
        large.submit(job("t", "possible", 1, 1, 0));
        large.queue.follow(large.state(), large.cluster.timeMillis());
        large.state().jobs().forEach(entry -> large.queue.update(entry.job()));
        assertThat(large.queue.plan(NodeSignals.NONE).orElseThrow().getGangsList())
                .extracting(GangPlacement::getJobUid)
                .containsExactly(large.live("possible").getUid());
    }
}
