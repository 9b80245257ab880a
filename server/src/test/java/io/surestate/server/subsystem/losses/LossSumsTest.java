package io.surestate.server.subsystem.losses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.HistoryLimits;
import io.surestate.api.v1.HistoryMarks;
import io.surestate.api.v1.Loss;
import io.surestate.api.v1.LossCause;
import io.surestate.api.v1.LossStatement;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.RaiseFeatureLevel;
import io.surestate.log.v1.RequeueJob;
import io.surestate.log.v1.SetHistoryLimits;
import io.surestate.log.v1.UncordonNode;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.subsystem.losses.LossRecords.Budget;
import io.surestate.statemachine.decision.FeatureLevels;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares statements from the sums with those from the records, which {@link LossReportTest} checks against known figures. */
class LossSumsTest {
    private static final long HALF_HOUR = 1_800_000;
    private static final long DAY = 48 * HALF_HOUR;
    private static final Budget NO_RECORDS = new Budget(0, 0);

    private final List<String> names = new ArrayList<>();
    private BatchCluster cluster;

    private record Question(String tenant, long start, long end) {}

    private void start(int level) {
        cluster = new BatchCluster(level).gpuNode("a", 4, "A100").gpuNode("b", 4, "A100");
    }

    private void submit(String tenant, int tasks, int gpus, int priority) {
        String name = "j" + names.size();
        names.add(name);
        cluster.submit(tenant, name, spec -> {
            spec.setPriority(priority).getRetryBuilder().setMaxAttempts(2);
            spec.getGroupsBuilder(0)
                    .setCount(tasks)
                    .getResourcesBuilder()
                    .addDevicesBuilder()
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setCount(gpus);
        });
    }

    /** Runs jobs that wait, fail, are requeued or cancelled, or still run, on nodes that are cordoned at times. */
    private void work(Random random) {
        for (int step = 0; step < 50; step++) {
            List<String> running = cluster.running();
            String some = running.isEmpty() ? "" : running.get(random.nextInt(running.size()));
            switch (some.isEmpty() ? 0 : random.nextInt(11)) {
                case 4 -> cluster.succeed(some);
                case 5, 6 -> cluster.fail(some);
                case 7 -> cluster.cancel(names.get(random.nextInt(names.size())));
                case 8 ->
                    cluster.run(Envelope.newBuilder()
                            .setRequeueJob(RequeueJob.newBuilder()
                                    .setTenant(cluster.job(some).getTenant())
                                    .setJob(some)));
                case 9 ->
                    cluster.run(Envelope.newBuilder()
                            .setCordonNode(CordonNode.newBuilder().setNode("a")));
                case 10 ->
                    cluster.run(Envelope.newBuilder()
                            .setUncordonNode(UncordonNode.newBuilder().setNode("a")));
                default ->
                    submit("t" + random.nextInt(2), 1 + random.nextInt(2), 1 + random.nextInt(3), random.nextInt(3));
            }
            cluster.advanceSeconds(1 + random.nextInt(random.nextBoolean() ? 5 : 700));
        }
    }

    private static LossStatement statement(LoneServer server, Question question, Budget budget) {
        return new LossReport(
                        server.core().applyLoop().views().newest(),
                        server.core().clock().wallMillis(),
                        question.start(),
                        question.end(),
                        uid -> 0)
                .statement(question.tenant(), 1_000, budget);
    }

    private Map<Question, LossStatement> fromRecords(Random random, long began, long unitMillis) {
        Map<Question, LossStatement> statements = new LinkedHashMap<>();
        for (int i = 0; i < 15; i++) {
            long[] ends = random.longs(2, began, cluster.inSeconds(0))
                    .map(time -> time - time % unitMillis)
                    .sorted()
                    .toArray();
            Question question = new Question(
                    List.of("", "t0", "t1").get(i % 3), ends[0], i < 3 && unitMillis == 1 ? Long.MAX_VALUE : ends[1]);
            statements.put(question, statement(cluster.server, question, Budget.LARGE));
        }
        return statements;
    }

    private static void assertTotals(LoneServer server, Map<Question, LossStatement> expected) {
        expected.forEach((question, statement) -> {
            LossStatement summed = statement(server, question, NO_RECORDS);
            assertThat(totals(summed)).as("%s", question).isEqualTo(totals(statement));
            assertThat(summed.getIncomplete() || summed.getApproximate())
                    .as("%s", question)
                    .isFalse();
        });
    }

    private static List<Double> totals(LossStatement statement) {
        return statement.getCausesList().stream().map(Loss::getDeviceHours).toList();
    }

    private static double hours(LossStatement statement, LossCause cause) {
        return statement.getCauses(cause.getNumber() - 1).getDeviceHours();
    }

    private HistoryMarks marks() {
        return cluster.view().state().meta().getHistoryMarks();
    }

    private void limit(HistoryLimits.Builder limits) {
        assertThat(cluster.run(Envelope.newBuilder()
                                .setSetHistoryLimits(
                                        SetHistoryLimits.newBuilder().setLimits(limits)))
                        .hasRejected())
                .isFalse();
    }

    private void purge() {
        limit(HistoryLimits.newBuilder().setAgeMillis(2 * HALF_HOUR));
        cluster.server.stall(2 * DAY);
        cluster.server.advance(60_000);
        assertThat(cluster.view().history().jobsBefore("", 1)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void sumsAgreeWithTheRecordsAlsoAfterAPurgeANewLeaderAndARestore(int seed, @TempDir Path directory) {
        Random random = new Random(seed);
        start(FeatureLevels.NEWEST);
        long began = cluster.inSeconds(0);
        work(random);
        assertThat(marks().getLossesSummedMillis()).isGreaterThan(began + HALF_HOUR);
        assertTotals(cluster.server, fromRecords(random, began, 1));

        names.forEach(cluster::cancel);
        Map<Question, LossStatement> expected = fromRecords(random, began, HALF_HOUR);
        Question wholeDay = new Question("", 0, DAY);
        cluster.server.stall(DAY);
        cluster.server.advance(60_000);
        LossStatement day = statement(cluster.server, wholeDay, Budget.LARGE);
        purge();
        cluster.newLeader();

        assertTotals(cluster.server, expected);
        assertThat(hours(day, LossCause.LOSS_CAUSE_LOST_WORK)).isPositive();
        assertThat(statement(cluster.server, wholeDay, Budget.LARGE)).isEqualTo(day);
        LossStatement cut = statement(cluster.server, new Question("", began + 60_000, DAY), Budget.LARGE);
        assertThat(cut.getApproximate() && cut.getApproximateShares()).isTrue();
        cluster.server.backUp(directory.resolve("backup"));
        assertTotals(cluster.server.restored(directory.resolve("backup")), expected);
    }

    @Test
    void fragmentationOutlastsAPurge() {
        start(FeatureLevels.NEWEST);
        submit("t0", 2, 3, 0);
        submit("t1", 1, 2, 0);
        cluster.advanceSeconds(3_700);
        Question second = new Question("", HALF_HOUR, 2 * HALF_HOUR);
        Loss recorded = statement(cluster.server, second, Budget.LARGE).getFragmentation();
        names.forEach(cluster::cancel);
        purge();

        assertThat(recorded.getDeviceHours()).isEqualTo(1);
        assertThat(recorded.getJobs(0).getName()).isEqualTo("j1");
        LossStatement summed = statement(cluster.server, second, NO_RECORDS);
        assertThat(summed.getFragmentation().getDeviceHours()).isEqualTo(1);
        assertThat(hours(summed, LossCause.LOSS_CAUSE_FREE_WHILE_WAITING)).isEqualTo(1);
    }

    @Test
    void workThatWasSummedBecomesLostWorkWhenItsRunFails() {
        start(FeatureLevels.NEWEST);
        long began = cluster.inSeconds(0);
        submit("t0", 1, 4, 0);
        cluster.advanceSeconds(3_600);
        Question first = new Question("t0", 0, HALF_HOUR);
        double held = 4.0 * (HALF_HOUR - began) / 3_600_000;
        assertThat(marks().getLossesSummedMillis()).isGreaterThanOrEqualTo(HALF_HOUR);
        assertThat(hours(statement(cluster.server, first, NO_RECORDS), LossCause.LOSS_CAUSE_WORK))
                .isCloseTo(held, within(1e-9));

        cluster.fail("j0");
        LossStatement atOnce = statement(cluster.server, first, NO_RECORDS);
        cluster.cancel("j0");
        purge();

        assertThat(hours(atOnce, LossCause.LOSS_CAUSE_WORK)).isZero();
        assertThat(hours(atOnce, LossCause.LOSS_CAUSE_LOST_WORK)).isCloseTo(held, within(1e-9));
        assertThat(totals(statement(cluster.server, first, Budget.LARGE))).isEqualTo(totals(atOnce));
    }

    @Test
    void aClusterOfAnEarlierReleaseGetsItsSumsFromItsHistory() {
        Random random = new Random(4);
        start(FeatureLevels.USAGE_SUMS - 1);
        long began = cluster.inSeconds(0);
        work(random);
        names.forEach(cluster::cancel);
        Map<Question, LossStatement> expected = fromRecords(random, began, HALF_HOUR);

        cluster.run(Envelope.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(FeatureLevels.OLDEST_SERVED)));
        purge();

        assertTotals(cluster.server, expected);
    }

    @Test
    void aClusterInWhichNothingChangesWritesNoSums() {
        start(FeatureLevels.NEWEST);
        cluster.advanceSeconds(2_000);
        long mark = marks().getLossesSummedMillis();

        cluster.advanceSeconds(4_000);

        assertThat(marks().getLossesSummedMillis()).isPositive().isEqualTo(mark);
    }
}
