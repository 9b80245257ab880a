package io.surestate.scheduler.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Six jobs on five processors, each schedule worked out by hand. */
class JobQueueTest {
    private static final long A = 0;
    private static final long B = 1;
    private static final long C = 2;
    private static final long D = 3;
    private static final long E = 4;
    private static final long F = 5;

    /** A keeps B from starting until 10; one processor is to spare then. D and E come together. */
    private static final List<Played.Actual> JOBS = List.of(
            job(A, 0, 10, 3), job(B, 1, 10, 4), job(C, 2, 20, 1), job(D, 3, 6, 1), job(E, 3, 4, 1), job(F, 5, 3, 1));

    private static Played.Actual job(long id, long submitted, long seconds, int processors) {
        return new Played.Actual(
                QueuedJob.requesting(id, QueuedJob.USER_UNKNOWN, submitted, seconds, processors), seconds);
    }

    private static Map<Long, Long> starts(QueueOrder order, Backfill backfill) {
        return Played.of(order, backfill, 5, JOBS).starts;
    }

    private static Map<Long, Long> at(long a, long b, long c, long d, long e, long f) {
        return Map.of(A, a, B, b, C, c, D, d, E, e, F, f);
    }

    @Test
    void startsNothingBeforeTheHeadWithoutBackfill() {
        assertThat(starts(QueueOrder.FCFS, Backfill.NONE)).isEqualTo(at(0, 10, 10, 20, 20, 20));
    }

    @Test
    void letsTheHeadStayTheHeadThoughAShorterJobComes() {
        assertThat(starts(QueueOrder.SJF, Backfill.NONE)).isEqualTo(at(0, 10, 20, 17, 13, 10));
    }

    @Test
    void startsWhatEndsBeforeTheHeadsStartUnderStrictBackfill() {
        assertThat(starts(QueueOrder.FCFS, Backfill.STRICT)).isEqualTo(at(0, 10, 10, 3, 3, 20));
    }

    @Test
    void startsWhatTheHeadLeavesOverUnderEasyBackfill() {
        assertThat(starts(QueueOrder.FCFS, Backfill.EASY)).isEqualTo(at(0, 10, 2, 3, 20, 20));
    }

    @Test
    void triesTheShortestFirstUnderShortestJobBackfill() {
        assertThat(starts(QueueOrder.FCFS, Backfill.EASY_SJBF)).isEqualTo(at(0, 10, 2, 20, 3, 7));
    }

    @Test
    void startsTheSmallestAreaFirst() {
        assertThat(starts(QueueOrder.AREA, Backfill.EASY)).isEqualTo(at(0, 16, 2, 10, 3, 7));
    }

    @Test
    void startsWhatWaitedTooLongBeforeSmallerJobs() {
        JobQueue queue = new JobQueue(QueueOrder.AREA, Backfill.EASY);
        ProcessorCapacity capacity = new ProcessorCapacity(2, false);
        long day = QueueOrder.AREA.guardSeconds();
        queue.add(QueuedJob.requesting(0, 1, 0, 1_000, 2));
        queue.add(QueuedJob.requesting(1, 1, 5, 10, 2));
        queue.add(QueuedJob.requesting(2, 1, 6, 10, 2));

        assertThat(queue.pass(day, capacity)).extracting(QueuedJob::id).containsExactly(1L);
        capacity.release(1);
        assertThat(queue.pass(day + 1, capacity)).extracting(QueuedJob::id).containsExactly(0L);
    }

    @Test
    void predictsFromWhatTheUserUsedOfTheTimeAskedFor() {
        JobQueue queue = new JobQueue(QueueOrder.AREA_LEARNED, Backfill.EASY);
        ProcessorCapacity capacity = new ProcessorCapacity(1, false);
        queue.add(QueuedJob.requesting(0, 7, 0, 100, 1));
        queue.add(QueuedJob.requesting(1, 8, 0, 60, 1));
        for (long id = 10; id < 13; id++) {
            queue.ended(QueuedJob.requesting(id, 7, 0, 1_000, 1), 10 * (id - 9));
        }

        List<QueuedJob> started = queue.pass(0, capacity);

        // Ratios 1, 2 and 3 %: the lower median is 2 % of 100.
        assertThat(started).extracting(QueuedJob::id).containsExactly(0L);
        assertThat(started).extracting(QueuedJob::predicted).containsExactly(2L);
        assertThat(queue.size()).isOne();
    }

    @Test
    void predictsTheMeanOfTheUsersLastTwoRunTimesAndCorrectsByTheRequest() {
        JobQueue queue = new JobQueue(QueueOrder.FCFS, Backfill.EASY_PLUS);
        ProcessorCapacity capacity = new ProcessorCapacity(2, true);
        queue.ended(QueuedJob.requesting(10, 7, 0, 1_000, 1), 20);
        queue.ended(QueuedJob.requesting(11, 7, 0, 1_000, 1), 40);
        queue.add(QueuedJob.requesting(0, 7, 0, 100, 1));
        queue.add(QueuedJob.requesting(1, 8, 0, 50, 2));
        assertThat(queue.pass(0, capacity)).extracting(QueuedJob::predicted).containsExactly(30L);

        assertThat(((ProcessorCapacity.Spare) capacity.reserve(QueuedJob.requesting(1, 8, 0, 50, 2), 0, false)
                                .orElseThrow())
                        .at())
                .isEqualTo(30);
        assertThat(((ProcessorCapacity.Spare) capacity.reserve(QueuedJob.requesting(1, 8, 0, 50, 2), 30, false)
                                .orElseThrow())
                        .at())
                .isEqualTo(100);
    }

    @Test
    void backfillsByPredictionsUntilTheHeadIsOverdue() {
        for (long now : new long[] {1, QueueOrder.AREA_LEARNED.guardSeconds() + 1}) {
            JobQueue queue = new JobQueue(QueueOrder.AREA_LEARNED, Backfill.EASY);
            ProcessorCapacity capacity = new ProcessorCapacity(2, false);
            capacity.take(QueuedJob.requesting(0, 1, 0, 100, 1), now);
            IntStream.range(0, 3).forEach(run -> queue.ended(QueuedJob.requesting(9, 7, 0, 1_000, 1), 50));
            queue.add(QueuedJob.requesting(1, 8, 0, 10, 2));
            queue.add(QueuedJob.requesting(2, 7, now, 1_000, 1));

            assertThat(queue.pass(now, capacity)).hasSize(now == 1 ? 1 : 0);
        }
    }

    @Test
    void letsEightSmallJobsPassBetweenTwoOverdueOnes() {
        JobQueue queue = new JobQueue(QueueOrder.AREA, Backfill.EASY);
        ProcessorCapacity capacity = new ProcessorCapacity(1, false);
        long now = QueueOrder.AREA.guardSeconds() + 1;
        LongStream.range(0, 2).forEach(id -> queue.add(QueuedJob.requesting(id, 1, 0, 1_000, 1)));
        LongStream.range(2, 12).forEach(id -> queue.add(QueuedJob.requesting(id, 1, now, 10, 1)));
        List<Long> order = new ArrayList<>();
        while (queue.size() > 0) {
            order.add(queue.pass(now, capacity).get(0).id());
            capacity.release(order.get(order.size() - 1));
        }

        assertThat(order).containsExactly(0L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 1L, 10L, 11L);
    }

    @Test
    void forgetsAJobThatWillNotRun() {
        JobQueue queue = new JobQueue(QueueOrder.FCFS, Backfill.STRICT);
        ProcessorCapacity capacity = new ProcessorCapacity(1, false);
        queue.add(QueuedJob.requesting(0, 1, 0, 10, 1));
        queue.add(QueuedJob.requesting(1, 1, 0, 10, 1));
        queue.add(QueuedJob.requesting(2, 1, 0, 10, 1));
        queue.pass(0, capacity);

        queue.remove(1);
        queue.remove(1);
        capacity.release(0);

        assertThat(queue.pass(1, capacity)).extracting(QueuedJob::id).containsExactly(2L);
        assertThat(queue.size()).isZero();
    }

    @Test
    void aJobThatKeepsItsTurnOrdersOnlyThoseBeforeItAndOnlyWhileItWaits() {
        JobQueue queue = new JobQueue(QueueOrder.AREA, Backfill.EASY);
        for (int id = 0; id < 5; id++) {
            queue.add(QueuedJob.requesting(id, 0, id, 100 - id, 1), JobQueue.NO_GROUP, JobQueue.ONE_PART, id == 2);
        }
        List<Long> order = new ArrayList<>();
        queue.visit(5, Comparator.naturalOrder(), 0, job -> order.add(job.id()));
        queue.remove(2);
        queue.visit(5, Comparator.naturalOrder(), 0, job -> order.add(job.id()));
        assertThat(order).containsExactly(0L, 1L, 2L, 4L, 3L, 4L, 3L, 1L, 0L);
    }
}
