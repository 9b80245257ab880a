package io.surestate.statemachine.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.HistoryLimits;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.DeleteHistory;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.RaiseFeatureLevel;
import io.surestate.log.v1.SetHistoryLimits;
import io.surestate.statemachine.StateEngine;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.row.IndexRows;
import io.surestate.statemachine.state.value.Ids;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.InMemoryStateStore;
import io.surestate.statemachine.store.StateStore;
import io.surestate.statemachine.store.StoreBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryRecordsTest {
    private final TestCluster cluster = TestCluster.with("n1");

    @BeforeEach
    void raiseLevel() {
        cluster.run(Envelope.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(2))
                .build());
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private HistoryReader history() {
        return cluster.engine().view().history();
    }

    private Envelope deletionOf(HistoryRecord record, long deletionsBefore) {
        return Envelope.newBuilder()
                .setDeleteHistory(DeleteHistory.newBuilder()
                        .setDeletionsBefore(deletionsBefore)
                        .addAllRows(record.rows())
                        .setBytes(record.bytes())
                        .setJobs(record.isJob() && record.whole() ? 1 : 0))
                .build();
    }

    @Test
    void anAllocationWithoutAJobIsARecordOfItsOwnOnceItIsReleased() {
        String job = cluster.start("a", Commands.gang(1)).getUid();
        cluster.run(Plans.commit(Plans.named("mine", Plans.on(cluster, "n1", Plans.core(3, 1_000)))));
        assertThat(history().records().allocationsAfter("", 100).records()).isEmpty();

        cluster.run(Plans.release("mine"));
        HistoryRecord released =
                history().records().allocationsAfter("", 100).records().get(0);
        assertThat(released.endedMillis()).isPositive();
        assertThat(released.isJob()).isFalse();
        long before = cluster.state().meta().getHistoryBytes();
        cluster.run(deletionOf(released, 0));
        assertThat(cluster.state().meta().getHistoryBytes()).isEqualTo(before - released.bytes());
        assertThat(history().changesOf(released.id(), 100)).isEmpty();
        assertThat(history().allocationsOfNode("n1", "", 100)).hasSize(1);
        assertThat(history().allocationsOfJob(job, "", 100)).hasSize(1);
    }

    @Test
    void allocationsThatAreReadTogetherHaveTheChangesOfEachAlone() {
        for (int i = 0; i < 60; i++) {
            cluster.run(Plans.commit(Plans.named("a-" + i, Plans.on(cluster, "n1", Plans.core(3, 1_000)))));
            cluster.run(Plans.release("a-" + i));
        }
        List<String> ids = new ArrayList<>(history().allocations("", 100));
        assertThat(ids).hasSize(60);
        ids.addAll(List.of(Ids.of(0, 0), Ids.after(ids.get(30)), Ids.last(1_000_000)));

        Random random = new Random(1);
        for (int count = 0; count <= ids.size(); count++) {
            Collections.shuffle(ids, random);
            List<String> some = ids.subList(0, count);
            int limit = 1 + random.nextInt(3);
            assertThat(history().changesOf(some, limit))
                    .isEqualTo(some.stream()
                            .collect(Collectors.toMap(id -> id, id -> history().changesOf(id, limit))));
        }
    }

    @Test
    void theRestOfALongTableIsReadFromWhereTheFirstPartEnded() {
        for (int i = 0; i < 10; i++) {
            cluster.run(Plans.commit(Plans.named("a-" + i, Plans.on(cluster, "n1", Plans.core(3, 1_000)))));
            cluster.run(Plans.release("a-" + i));
        }
        List<String> whole = history().records().allocationsAfter("", 1_000).records().stream()
                .map(HistoryRecord::id)
                .toList();
        HistoryRecords.Page first = history().records().allocationsAfter("", 9);
        HistoryRecords.Page rest = history().records().allocationsAfter(first.reached(), 1_000);
        assertThat(whole).hasSize(10);
        assertThat(rest.reached()).isEmpty();
        assertThat(first.records()).isNotEmpty();
        assertThat(first.records().size() + rest.records().size()).isEqualTo(10);
    }

    @Test
    void aJobIsDeletedInPartsOfSoManyRows() {
        String uid = cluster.start("a", Commands.gang(3)).getUid();
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
        cluster.reportAll(uid, TaskState.TASK_STATE_SUCCEEDED);
        long all =
                history().records().jobsAfter("", 1_000).records().get(0).rows().size();
        long deleted = 0;
        for (int parts = 0; !history().jobsBefore("", 1).isEmpty(); parts++) {
            HistoryRecord part = history().records().jobsAfter("", 5).records().get(0);
            assertThat(part.endedMillis()).isPositive();
            assertThat(part.whole()).isEqualTo(part.rows().size() == all - deleted);
            deleted += part.rows().size();
            cluster.run(deletionOf(part, parts));
        }
        assertThat(deleted).isEqualTo(all).isGreaterThan(20);
        assertThat(history().records().bytesBefore(Long.MAX_VALUE)).isZero();
        assertThat(history().allocationsOfNode("n1", "", 100)).isEmpty();
        assertThat(history().allocationsOfJob(uid, "", 100)).isEmpty();
    }

    @Test
    void aDeletionThatAnotherOverlookedIsRefused() {
        cluster.run(Plans.commit(Plans.named("mine", Plans.on(cluster, "n1", Plans.core(3, 1_000)))));
        cluster.run(Plans.release("mine"));
        HistoryRecord record =
                history().records().allocationsAfter("", 100).records().get(0);
        cluster.run(deletionOf(record, 0));
        TestCluster.assertRefused(cluster.run(deletionOf(record, 0)), ErrorCode.ERROR_CODE_ILLEGAL_STATE);
    }

    @Test
    void limitsNeedTheLevelAndAreInTheirRange() {
        TestCluster.assertRefused(cluster.run(limits(5, 0)), ErrorCode.ERROR_CODE_INVALID_ARGUMENT);
        TestCluster.assertRefused(cluster.run(limits(0, -1)), ErrorCode.ERROR_CODE_INVALID_ARGUMENT);
        assertThat(cluster.run(limits(0, 1 << 20)).getMeta().getHistoryLimits().getBytes())
                .isEqualTo(1 << 20);
        try (TestCluster released = TestCluster.with()) {
            TestCluster.assertRefused(released.run(limits(0, 1 << 20)), ErrorCode.ERROR_CODE_ILLEGAL_STATE);
        }
    }

    private static Envelope limits(long ageMillis, long bytes) {
        return Envelope.newBuilder()
                .setSetHistoryLimits(SetHistoryLimits.newBuilder()
                        .setLimits(HistoryLimits.newBuilder()
                                .setAgeMillis(ageMillis)
                                .setBytes(bytes)))
                .build();
    }

    private HistoryRecord finishJob() {
        String uid = cluster.start("a", Commands.gang(3)).getUid();
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
        cluster.reportAll(uid, TaskState.TASK_STATE_SUCCEEDED);
        return history().records().jobsAfter("", 1_000).records().get(0);
    }

    @Test
    void aViewKeepsWhatIsDeletedLaterAlsoAcrossACheckpoint(@TempDir Path directory) {
        HistoryRecord job = finishJob();
        HistoryReader older = history();
        cluster.run(deletionOf(job, 0));
        cluster.engine().checkpoint(directory.resolve("checkpoint"));

        assertThat(history().job(job.id())).isEmpty();
        assertThat(older.records().jobsAfter("", 1_000).records()).containsExactly(job);
        assertThat(older.jobUids(Optional.empty(), new IndexRows.Period(0, Long.MAX_VALUE), Order.OLDEST_FIRST)
                        .seek(Order.OLDEST_FIRST.start()))
                .contains(job.id());
    }

    @Test
    void allocationsComeInTheOrderOfTheirReleasesAlsoFromTheIndexOfTheReleaseBefore(@TempDir Path directory) {
        cluster.run(Plans.commit(Plans.named("long", Plans.on(cluster, "n1", Plans.core(2, 1_000)))));
        cluster.run(Plans.commit(Plans.named("short", Plans.on(cluster, "n1", Plans.core(3, 1_000)))));
        cluster.run(Plans.release("short"));
        cluster.run(Plans.release("long"));
        List<HistoryRecord> records =
                history().records().allocationsAfter("", 10).records();
        assertThat(records)
                .map(record -> history().changesOf(record.id(), 1).get(0).getName())
                .containsExactly("short", "long");

        cluster.engine().checkpoint(directory.resolve("checkpoint"));
        StateStore store = InMemoryStateStore.open(directory.resolve("checkpoint"));
        StoreBatch older = new StoreBatch();
        records.forEach(record ->
                older.delete(Family.INDEX, IndexRows.entry(IndexRows.releasedWithoutJob(), record.position())));
        older.put(
                Family.INDEX,
                IndexRows.REACHED,
                IndexRows.reachedInVersion2(cluster.state().revision()));
        store.write(older);
        try (StateEngine upgraded = StateEngine.open(store)) {
            assertThat(upgraded.view()
                            .history()
                            .records()
                            .allocationsAfter("", 10)
                            .records())
                    .isEqualTo(records);
        }
    }
}
