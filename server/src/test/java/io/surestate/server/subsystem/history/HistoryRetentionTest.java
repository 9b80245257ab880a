package io.surestate.server.subsystem.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.LogLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.HistoryLimits;
import io.surestate.api.v1.Job;
import io.surestate.log.v1.CancelJob;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.RaiseFeatureLevel;
import io.surestate.log.v1.SetHistoryLimits;
import io.surestate.server.fixture.LoneServer;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.history.HistoryReader;
import java.util.List;
import org.junit.jupiter.api.Test;

/** On a cluster of the first release, whose jobs ended before history was counted. */
class HistoryRetentionTest {
    private static final long HOUR = 3_600_000;
    private static final int JOB_BYTES = 100_000;

    private final LoneServer server = LoneServer.leading(FeatureLevels.FIRST);

    private void run(Envelope.Builder command) {
        var answer = server.core().commit().submit(command.build());
        server.settle();
        assertThat(answer).isCompletedWithValueMatching(done -> !done.outcome().hasRejected());
    }

    private void submit(String name) {
        Job.Builder job = LoneServer.job(name, 2, 100).toBuilder();
        job.getSpecBuilder().getGroupsBuilder(0).addCommand("x".repeat(JOB_BYTES));
        server.submit(job.build());
        server.settle();
    }

    private void finish(String name) {
        submit(name);
        run(Envelope.newBuilder()
                .setTenant("default")
                .setCancelJob(CancelJob.newBuilder().setTenant("default").setJob(name)));
    }

    private void raiseLevel() {
        run(Envelope.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(FeatureLevels.OLDEST_SERVED)));
        server.settle();
    }

    private void limit(long ageMillis, long bytes) {
        run(Envelope.newBuilder()
                .setSetHistoryLimits(SetHistoryLimits.newBuilder()
                        .setLimits(HistoryLimits.newBuilder()
                                .setAgeMillis(ageMillis)
                                .setBytes(bytes))));
        server.advance(60_000);
    }

    private StateView view() {
        return server.core().applyLoop().views().newest();
    }

    private ClusterMeta meta() {
        return view().state().meta();
    }

    private List<String> finished() {
        return view().history().jobsBefore("", 100).stream().map(Job::getName).toList();
    }

    private void assertCountIsTrue() {
        assertThat(meta().getHistoryBytes())
                .isEqualTo(view().history().records().bytesBefore(Long.MAX_VALUE));
        assertThat(meta().getFinishedJobs()).isEqualTo(finished().size());
    }

    @Test
    void historyOfTheFirstReleaseIsCountedAndKept() {
        finish("a");
        finish("b");
        assertThat(meta().getHistoryBytes()).isZero();
        raiseLevel();
        finish("c");
        server.advance(24 * HOUR / 100);
        assertThat(meta().getHistoryBytes()).isGreaterThan(3 * JOB_BYTES);
        assertCountIsTrue();
        assertThat(finished()).containsExactly("c", "b", "a");
    }

    @Test
    void theOldestAreDeletedWhereHistoryIsTooLarge() {
        finish("before");
        submit("lives");
        raiseLevel();
        for (int i = 1; i <= 20; i++) {
            finish("job-" + i);
        }
        String deleted =
                view().history().latest("default", "before").orElseThrow().getUid();
        limit(0, LogLimits.HISTORY_BYTES_MIN);
        assertThat(meta().getHistoryBytes())
                .isBetween(LogLimits.HISTORY_BYTES_MIN - 2L * JOB_BYTES, LogLimits.HISTORY_BYTES_MIN);
        assertCountIsTrue();
        assertThat(finished()).startsWith("job-20", "job-19").doesNotContain("job-1", "before");
        HistoryReader history = view().history();
        assertThat(history.latest("default", "before")).isEmpty();
        assertThat(history.events(deleted, 0, 100)).isEmpty();
        String live = view().state().jobs().iterator().next().job().getUid();
        assertThat(history.events(live, 0, 100)).isNotEmpty();
    }

    @Test
    void whatEndedLongAgoIsDeleted() {
        raiseLevel();
        finish("old");
        server.advance(HOUR);
        finish("new");
        limit(HOUR, 0);
        assertThat(finished()).containsExactly("new");
        assertCountIsTrue();
    }

    @Test
    void aJobOfMoreRowsThanOneCommandDeletesGoesInParts() {
        raiseLevel();
        server.submit(LoneServer.job("large", JobLimits.TASKS_PER_JOB_MAX, 100));
        server.cancel("large");
        finish("small");
        server.advance(HOUR);
        finish("new");
        limit(HOUR, 0);
        assertThat(finished()).containsExactly("new");
        assertThat(meta().getHistoryDeletions()).isGreaterThan(1);
        assertCountIsTrue();
    }

    @Test
    void anOutageCountsTowardsTheAgeADayAfterIt() {
        raiseLevel();
        finish("old");
        limit(100 * HOUR, 0);
        server.jumpWall(200 * HOUR);
        server.advance(60_000);
        assertThat(meta().getWallOffsetMillis())
                .as("recorded in an idle cluster")
                .isEqualTo(200 * HOUR);
        finish("new");
        assertThat(finished()).containsExactly("new", "old");

        server.stall(24 * HOUR);
        server.advance(60_000);
        assertThat(finished()).containsExactly("new");
    }

    @Test
    void aClockThatIsWrongForAWhileNeitherDeletesHistoryNorBlocksDeletion() {
        raiseLevel();
        finish("before");
        server.jumpWall(100_000 * HOUR);
        finish("misdated");
        limit(HOUR, 0);
        server.jumpWall(-100_000 * HOUR);
        finish("after");
        assertThat(finished()).hasSize(3);

        server.stall(2 * HOUR);
        server.advance(60_000);
        assertThat(finished()).containsExactly("misdated");
    }
}
