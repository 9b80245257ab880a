package io.surestate.statemachine.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.ElementName;
import io.surestate.api.IndexSet;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.ArrayStatus;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobChangeResult;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.JobChange;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ChangeJobsTest {
    private static final List<String> JOBS = List.of("runs", "waits", "absent", "sweep");

    /** The array has ten elements, of which 0 runs, 1 to 3 wait as jobs, and the others are queued. */
    private static TestCluster cluster(int level) {
        TestCluster cluster = TestCluster.with("n1");
        cluster.run(Commands.raiseLevel(level));
        cluster.start("runs", Commands.gang(1));
        cluster.submit("waits", Commands.gang(1));
        JobSpec.Builder spec = Commands.gang(1).toBuilder();
        spec.getArrayBuilder().setIndices("0-9");
        Envelope.Builder elements = Envelope.newBuilder();
        elements.getReconcileJobsBuilder()
                .addJobsBuilder()
                .setJobUid(cluster.submit("sweep", spec.build()).getUid())
                .addAllCreateElements(List.of(0, 1, 2, 3));
        cluster.run(elements.build());
        cluster.place(live(cluster, "sweep_0").getUid());
        return cluster;
    }

    private static Job live(TestCluster cluster, String name) {
        return cluster.state().liveJob(Commands.TENANT, name).orElseThrow().job();
    }

    private static Envelope command(List<JobChange> changes) {
        Envelope.Builder command = Envelope.newBuilder();
        command.getChangeJobsBuilder().addAllChanges(changes);
        return command.build();
    }

    private static JobChange cancel(String job) {
        return JobChange.newBuilder()
                .setCancel(Commands.cancel(job).getCancelJob())
                .build();
    }

    private static JobChange cancel(String array, String indices) {
        JobChange.Builder change = JobChange.newBuilder();
        change.getCancelElementsBuilder().setArray(cancel(array).getCancel()).setIndices(indices);
        return change.build();
    }

    static IntStream seeds() {
        return IntStream.range(0, 60);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void oneCommandLeavesTheJobsAsACommandForEachWould(int seed) {
        Random random = new Random(seed);
        List<JobChange> changes =
                IntStream.range(0, 6).mapToObj(any -> change(random)).toList();
        try (TestCluster together = cluster(FeatureLevels.BULK_CHANGES);
                TestCluster alone = cluster(FeatureLevels.BULK_CHANGES)) {
            together.run(command(changes));
            changes.stream().flatMap(change -> singles(change).stream()).forEach(alone::run);

            assertThat(summary(together)).as("%s", changes).isEqualTo(summary(alone));
        }
    }

    private static JobChange change(Random random) {
        String job = random.nextBoolean() ? JOBS.get(random.nextInt(JOBS.size())) : "sweep_" + random.nextInt(11);
        int first = random.nextInt(10);
        JobChange.Builder change = JobChange.newBuilder();
        switch (random.nextInt(5)) {
            case 0 -> change.mergeFrom(cancel(job));
            case 1 -> change.mergeFrom(cancel("sweep", first + "-" + (first + random.nextInt(8))));
            case 2 ->
                change.getAmendBuilder().setTenant(Commands.TENANT).setJob(job).setPriority(random.nextInt(3));
            default ->
                change.getUpdateBuilder().setTenant(Commands.TENANT).setJob(job).setHeld(random.nextBoolean());
        }
        return change.build();
    }

    private static List<Envelope> singles(JobChange change) {
        Envelope.Builder command = Envelope.newBuilder();
        return switch (change.getChangeCase()) {
            case CANCEL -> List.of(command.setCancelJob(change.getCancel()).build());
            case UPDATE -> List.of(command.setUpdateJob(change.getUpdate()).build());
            case AMEND -> List.of(command.setAmendJob(change.getAmend()).build());
            default ->
                IndexSet.parse(change.getCancelElements().getIndices()).stream()
                        .mapToObj(index -> Commands.cancel(new ElementName("sweep", index).toString()))
                        .toList();
        };
    }

    /** An element that is held and released in one command keeps its place in the array, so places are left out. */
    private static List<String> summary(TestCluster cluster) {
        List<Job> jobs = new ArrayList<>(cluster.engine().view().history().jobsBefore("", 100));
        cluster.state().jobs().stream().map(JobEntry::job).forEach(jobs::add);
        return jobs.stream()
                .map(job -> job.getName() + " " + job.getStatus().getPhase() + " "
                        + job.getSpec().getHeld() + " " + job.getSpec().getPriority() + " "
                        + job.getStatus().getArray().toBuilder()
                                .clearThrottled()
                                .clearCancellations())
                .sorted()
                .toList();
    }

    @Test
    void aRangeTakesQueuedWaitingAndRunningElementsAndTheArrayEndsWithItsLast() {
        try (TestCluster cluster = cluster(FeatureLevels.BULK_CHANGES)) {
            cluster.run(command(List.of(cancel("sweep", "0,2-6"))));

            assertThat(live(cluster, "sweep_0").getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_CANCELLING);
            ArrayStatus counts = live(cluster, "sweep").getStatus().getArray();
            assertThat(List.of(counts.getQueued(), counts.getActive(), counts.getCancelled()))
                    .containsExactly("7-9", 2, 5);

            JobChange.Builder rest = cancel("sweep", "0-9").toBuilder();
            rest.getCancelElementsBuilder().getArrayBuilder().setForce(true);
            String uid = live(cluster, "sweep").getUid();
            cluster.run(command(List.of(rest.build())));

            assertThat(cluster.finished(uid).getStatus().getArray().getCancelled())
                    .isEqualTo(10);
        }
    }

    @Test
    void aRefusalDoesNotKeepTheOthers() {
        try (TestCluster cluster = cluster(FeatureLevels.BULK_CHANGES)) {
            List<JobChangeResult> results = cluster.run(
                            command(List.of(cancel("absent"), cancel("runs", "1"), cancel("waits"), cancel("runs"))))
                    .getChangedJobs()
                    .getResultsList();

            assertThat(results.stream()
                            .map(result -> result.hasError()
                                    ? result.getError().getCode().name()
                                    : result.getPhase().name()))
                    .containsExactly(
                            "ERROR_CODE_NOT_FOUND",
                            "ERROR_CODE_ILLEGAL_STATE",
                            "JOB_PHASE_CANCELLED",
                            "JOB_PHASE_CANCELLING");
        }
    }

    @Test
    void theOutcomeOfTheLongestRefusalsFitsAndIsGivenAgain() {
        try (TestCluster cluster = cluster(FeatureLevels.BULK_CHANGES)) {
            Envelope request = Commands.request(
                    "r1",
                    cluster.timeMillis() + 1_000,
                    command(Collections.nCopies(ApiLimits.JOBS_PER_REQUEST_MAX, cancel("x".repeat(250)))));

            Outcome outcome = cluster.run(request);

            assertThat(outcome.getSerializedSize()).isLessThan(ApiLimits.OUTCOME_BYTES_MAX);
            assertThat(outcome.getChangedJobs().getResultsList())
                    .hasSize(ApiLimits.JOBS_PER_REQUEST_MAX)
                    .allMatch(result -> result.getError().getCode() == ErrorCode.ERROR_CODE_NOT_FOUND);
            assertThat(cluster.run(request)).isEqualTo(outcome);
        }
    }

    @Test
    void anEarlierLevelRefusesIt() {
        try (TestCluster cluster = cluster(FeatureLevels.BULK_CHANGES - 1)) {
            TestCluster.assertRefused(
                    cluster.run(command(List.of(cancel("waits")))), ErrorCode.ERROR_CODE_ILLEGAL_STATE);

            assertThat(live(cluster, "waits").getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_PENDING);
        }
    }
}
