package io.surestate.server.subsystem.prediction;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.JobTypes;
import io.surestate.api.v1.Classification;
import io.surestate.api.v1.ClusterSettings;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.TypeRules;
import io.surestate.api.v1.TypeSource;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.SetRules;
import io.surestate.log.v1.SubmitJob;
import io.surestate.scheduler.classify.StatedTypes;
import io.surestate.scheduler.classify.TypeClassifier;
import io.surestate.server.ServerCore;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.subsystem.job.JobAdmission;
import io.surestate.server.subsystem.job.TypeAdmission;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TypeRecognitionTest {
    private static Job training(JobType type) {
        Job.Builder job = LoneServer.job("a", 1, 1_000).toBuilder();
        job.getSpecBuilder().setType(type).getGroupsBuilder(0).clearCommand().addCommand("./train.py");
        return job.build();
    }

    private static Job admit(BatchCluster cluster, Job request) {
        Job valid = TypeAdmission.admit(request.getSpec(), JobAdmission.admit(request, "default", "anonymous"));
        return new TypeRecognition(StatedTypes::new).admit(cluster.server.state(), valid);
    }

    @ParameterizedTest
    @CsvSource({
        "JOB_TYPE_UNSPECIFIED, JOB_TYPE_BATCH, JOB_TYPE_AI_TRAINING, TYPE_SOURCE_RECOGNIZED",
        "JOB_TYPE_BATCH, JOB_TYPE_BATCH, JOB_TYPE_BATCH, TYPE_SOURCE_STATED",
        "JOB_TYPE_HPC, JOB_TYPE_HPC, JOB_TYPE_HPC, TYPE_SOURCE_STATED",
        "JOB_TYPE_INFERENCE, JOB_TYPE_BATCH, JOB_TYPE_INFERENCE, TYPE_SOURCE_STATED"
    })
    void aStatedTypeWinsAndOldProgramsReadWhatTheyKnow(
            JobType sent, JobType stored, JobType effective, TypeSource source) {
        BatchCluster cluster = new BatchCluster();
        Job job = admit(cluster, training(sent));
        assertThat(job.getSpec().getType()).isEqualTo(stored);
        assertThat(JobTypes.effective(job.getSpec())).isEqualTo(effective);
        assertThat(job.getSpec().getClassification().getSource()).isEqualTo(source);
        assertThat(admit(cluster, job)).as("submitted again").isEqualTo(job);
    }

    @Test
    void aNewLeaderRecognizesFromHistoryAsTheOldOneDid() {
        BatchCluster cluster = new BatchCluster();
        ServerCore core = cluster.server.core();
        HistoryFeed feed = new HistoryFeed(core.controllerContext(), core.finishedJobs(), core.historyReader());
        TypeRecognition types = new TypeRecognition(feed.add(StatedTypes::new));
        core.controllers().add(feed);
        cluster.newLeader();
        Job opaque = JobAdmission.admit(LoneServer.job("next", 1, 1_000), "default", "anonymous");
        Supplier<Classification> answer =
                () -> types.admit(cluster.server.state(), opaque).getSpec().getClassification();
        assertThat(answer.get().getType()).isEqualTo(JobType.JOB_TYPE_BATCH);

        // The kind changes overnight, so the order of history matters.
        List<JobType> stated = List.of(
                JobType.JOB_TYPE_HPC, JobType.JOB_TYPE_HPC, JobType.JOB_TYPE_INFERENCE, JobType.JOB_TYPE_INFERENCE);
        for (int run = 0; run < stated.size(); run++) {
            Job.Builder request = LoneServer.job("run-" + run, 1, 1_000).toBuilder();
            request.getSpecBuilder().setType(stated.get(run));
            cluster.run(
                    Envelope.newBuilder().setSubmitJob(SubmitJob.newBuilder().setJob(admit(cluster, request.build()))));
            cluster.cancel("run-" + run);
        }
        Classification learned = answer.get();
        assertThat(learned.getType()).isEqualTo(JobType.JOB_TYPE_INFERENCE);

        cluster.newLeader();
        assertThat(answer.get().getType()).as("before it has read history").isEqualTo(JobType.JOB_TYPE_BATCH);
        cluster.server.advance(10_000);
        assertThat(answer.get()).isEqualTo(learned);
    }

    @Test
    void theOperatorCanTurnRecognitionOff() {
        BatchCluster cluster = new BatchCluster();
        ClusterSettings off = ResourceKinds.SETTINGS.admit(
                ClusterSettings.newBuilder().setRecognizeJobTypes(false).build());
        cluster.run(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder().addResources(ResourceKinds.SETTINGS.wrap(off))));
        assertThat(admit(cluster, training(JobType.JOB_TYPE_UNSPECIFIED))
                        .getSpec()
                        .getClassification())
                .isEqualTo(TypeClassifier.defaulted("recognition is off"));
        assertThat(JobTypes.effective(
                        admit(cluster, training(JobType.JOB_TYPE_INFERENCE)).getSpec()))
                .isEqualTo(JobType.JOB_TYPE_INFERENCE);
    }

    @ParameterizedTest
    @CsvSource({"7, true", "8, false"})
    void rulesForInferenceNeedLevelEight(int level, boolean rejected) {
        Envelope.Builder command = Envelope.newBuilder()
                .setSetRules(
                        SetRules.newBuilder().setRules(TypeRules.newBuilder().setType(JobType.JOB_TYPE_INFERENCE)));
        assertThat(new BatchCluster(level).run(command).hasRejected()).isEqualTo(rejected);
    }
}
