package io.surestate.statemachine.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.JobSpec;
import io.surestate.log.v1.AcknowledgeRequests;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RequestOutcome;
import io.surestate.log.v1.SealRequest;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.StateEngine;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.store.RocksStateStore;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A large outcome is only in the store, and nobody but the heap can tell. */
class LargeOutcomeTest {
    private static final long TTL_MILLIS = 10_000;
    private static final JobSpec SPEC = large();

    @TempDir
    private Path directory;

    private static JobSpec large() {
        JobSpec.Builder spec = Commands.gang(1).toBuilder();
        spec.getGroupsBuilder(0).addEnv(EnvVar.newBuilder().setName("A").setValue("x".repeat(50_000)));
        return spec.build();
    }

    private static Envelope submit(TestCluster cluster, String id) {
        return Commands.request(id, cluster.timeMillis() + TTL_MILLIS, Commands.submit(id, SPEC));
    }

    private static Envelope seal(String id) {
        return Plans.from()
                .setSealRequest(SealRequest.newBuilder().setRequestId(id))
                .build();
    }

    private static Envelope acknowledge(String id) {
        return Plans.from()
                .setAcknowledgeRequests(AcknowledgeRequests.newBuilder().addRequestIds(id))
                .build();
    }

    @Test
    void theJobOfAnOutcomeLeavesTheHeapButNotTheAnswer() {
        try (TestCluster cluster = TestCluster.with()) {
            Envelope request = submit(cluster, "r1");
            Outcome first = cluster.run(request);
            cluster.run(Commands.cancel("r1"));

            assertThat(first.getJob().getSpec()).isEqualTo(SPEC);
            assertThat(cluster.state().heapBytes()).isLessThan(1_000);
            assertThat(cluster.state().requests().storedBytes()).isEqualTo(first.getSerializedSize());
            assertThat(cluster.run(request)).isEqualTo(first);
            assertThat(cluster.run(seal("r1")).getRequest().getOutcome()).isEqualTo(first);
            RequestOutcome known =
                    cluster.state().requests().outcome(Commands.key("r1")).orElseThrow();
            assertThat(cluster.engine().whole(known).orElseThrow().getOutcome()).isEqualTo(first);
        }
    }

    @Test
    void aRepetitionGetsTheAnswerAlsoInTheEntryThatDecidesOrAcknowledgesIt() {
        try (TestCluster cluster = TestCluster.with()) {
            Envelope earlier = submit(cluster, "r1");
            Envelope request = submit(cluster, "r2");
            Outcome first = cluster.run(earlier);

            List<Outcome> answers = cluster.runAll(
                            earlier, request, request, seal("r2"), acknowledge("r1"), acknowledge("r2"))
                    .outcomes();

            assertThat(answers.get(0)).isEqualTo(first);
            assertThat(answers.get(2).getJob().getSpec()).isEqualTo(SPEC);
            assertThat(answers.get(2))
                    .isEqualTo(answers.get(1))
                    .isEqualTo(answers.get(3).getRequest().getOutcome());
            assertThat(cluster.state().requests().storedBytes()).isZero();
        }
    }

    /** Opening a snapshot compares its rows with its digest. */
    @Test
    void answersAndDigestsDependNeitherOnGroupsOfEntriesNorOnSnapshots() {
        try (TestCluster cluster = TestCluster.with();
                StateEngine grouped = StateEngine.open(RocksStateStore.open(directory.resolve("live")))) {
            cluster.run(submit(cluster, "expires"));
            cluster.advance(TTL_MILLIS);
            Envelope request = submit(cluster, "stays");
            Outcome first = cluster.run(request);
            cluster.run(submit(cluster, "acknowledged"));
            cluster.run(request);
            List<AppliedEntry> applied = grouped.apply(cluster.log());
            assertThat(applied.get(applied.size() - 1).outcomes()).containsExactly(first);
            grouped.checkpoint(directory.resolve("first"));

            cluster.runAll(Commands.tick(), acknowledge("acknowledged"), request);
            try (StateEngine restarted = StateEngine.open(RocksStateStore.open(directory.resolve("first")))) {
                assertThat(restarted.view().state().requests().bytes()).isLessThan(3_000);
                assertThat(restarted.view().state().footprints().total())
                        .isEqualTo(cluster.state().footprints().total());
                applied = restarted.apply(cluster.log());
                assertThat(applied.get(applied.size() - 1).outcomes()).endsWith(first);
                restarted.checkpoint(directory.resolve("second"));
            }
            try (StateEngine again = StateEngine.open(RocksStateStore.open(directory.resolve("second")))) {
                assertThat(again.digest(0)).isEqualTo(cluster.engine().digest(0));
                assertThat(again.view().state().requests().storedBytes()).isEqualTo(first.getSerializedSize());
            }
        }
    }
}
