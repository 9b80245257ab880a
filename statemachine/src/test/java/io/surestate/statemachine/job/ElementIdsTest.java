package io.surestate.statemachine.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.JobNumbers;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.log.v1.Envelope;
import io.surestate.statemachine.decision.ApplyContext;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.state.value.Ids;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElementIdsTest {
    /** Each entry creates eight elements, which at level 11 end before the next one, so that no live element reserves its digits. */
    @ParameterizedTest
    @CsvSource({"10, false", "11, true"})
    void elementsDifferInTheLastDigitsOfTheirNumbers(int level, boolean differ) {
        try (TestCluster cluster = TestCluster.with("n1")) {
            String array = submit(cluster, level);
            Set<Long> endings = new TreeSet<>();
            for (int first = 0; first < 24; first += 8) {
                List<Job> batch = create(cluster, array, first, 8);
                batch.forEach(job -> endings.add(ending(job)));
                Envelope.Builder cancel = Envelope.newBuilder();
                if (level == 11) {
                    batch.forEach(job -> cancel.getChangeJobsBuilder()
                            .addChangesBuilder()
                            .setCancel(Commands.cancel(job.getName()).getCancelJob()));
                    cluster.run(cancel.build());
                }
            }

            assertThat(endings.size() == 24).isEqualTo(differ);
        }
    }

    @Test
    void aLiveElementKeepsItsDigitsWhenTheLogHasGoneRound() {
        try (TestCluster cluster = TestCluster.with("n1")) {
            String array = submit(cluster, FeatureLevels.ELEMENT_NUMBERS);
            String uid = create(cluster, array, 0, 1).get(0).getUid();
            StateTransaction txn =
                    new StateTransaction(cluster.state(), new ApplyContext(Ids.index(uid) + 10_000, 1, 0, 0, 0));

            new ElementIds(txn, cluster.state().job(array).orElseThrow().job()).prepareNext();

            assertThat(txn.nextOrdinal()).isEqualTo(1);
        }
    }

    private static long ending(Job job) {
        return Long.parseLong(JobNumbers.of(job.getUid())) % 10_000;
    }

    private static String submit(TestCluster cluster, int level) {
        cluster.run(Commands.raiseLevel(level));
        JobSpec.Builder spec = Commands.gang(1).toBuilder();
        spec.getArrayBuilder().setIndices("0-99");
        return cluster.submit("sweep", spec.build()).getUid();
    }

    private static List<Job> create(TestCluster cluster, String array, int first, int count) {
        List<Integer> indices = IntStream.range(first, first + count).boxed().toList();
        Envelope.Builder command = Envelope.newBuilder();
        command.getReconcileJobsBuilder().addJobsBuilder().setJobUid(array).addAllCreateElements(indices);
        cluster.run(command.build());
        return indices.stream()
                .map(index -> cluster.state()
                        .liveJob(Commands.TENANT, "sweep_" + index)
                        .orElseThrow()
                        .job())
                .toList();
    }
}
