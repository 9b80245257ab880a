package io.surestate.server.subsystem.job.batch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.surestate.api.field.DeclaredField;
import io.surestate.api.v1.Dependencies;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobField;
import io.surestate.api.v1.JobPatch;
import io.surestate.api.v1.JobSpec;
import io.surestate.log.v1.AmendJob;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.RequeueJob;
import io.surestate.server.fixture.BatchCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes of single elements, of an array's throttle and of a job's further fields, with the leader's controllers. */
class ElementChangesTest {
    private static final long MINUTE = 60_000;

    private BatchCluster cluster = new BatchCluster().node("n1", 4);

    @AfterEach
    void consistent() {
        cluster.assertConsistent();
    }

    private String amend(String job, AmendJob.Builder command) {
        return cluster.run(Envelope.newBuilder()
                        .setAmendJob(command.setTenant("default").setJob(job)))
                .getRejected()
                .getMessage();
    }

    private String patch(String job, JobPatch.Builder changes) {
        return amend(job, AmendJob.newBuilder().setChanges(changes));
    }

    private String hold(String job, boolean held) {
        return amend(job, AmendJob.newBuilder().setHeld(held));
    }

    private void requeue(String job, boolean hold) {
        cluster.run(Envelope.newBuilder()
                .setRequeueJob(
                        RequeueJob.newBuilder().setTenant("default").setJob(job).setHold(hold)));
    }

    private void array(int throttle, Consumer<JobSpec.Builder> more) {
        cluster.submit("a", spec -> {
            spec.getArrayBuilder().setIndices("0-9").setMaxRunning(throttle);
            more.accept(spec);
        });
    }

    private String queued() {
        return cluster.job("a").getStatus().getArray().getQueued();
    }

    @ParameterizedTest
    @CsvSource({"9,''", "10,a_1"})
    void aHeldElementGivesUpItsPlaceAndWaitsForAnother(int level, String runs) {
        cluster = new BatchCluster(level).node("n1", 4);
        array(1, spec -> {});

        requeue("a_0", true);
        assertThat(String.join(",", cluster.running())).isEqualTo(runs);
        hold("a_0", false);

        assertThat(cluster.running()).containsExactly(runs.isEmpty() ? "a_0" : runs);
        cluster.succeed(cluster.running().get(0));
        assertThat(cluster.running()).containsExactly(runs.isEmpty() ? "a_1" : "a_0");
    }

    @Test
    void aRunningJobRefusesTheFieldsThatAreDeclaredForPendingJobs() {
        cluster.submit("runs", spec -> {});
        for (FieldDescriptor field : JobPatch.getDescriptor().getFields()) {
            JobPatch.Builder changes = JobPatch.newBuilder()
                    .setField(field, JobPatch.getDefaultInstance().getField(field));
            if (changes.hasQos()) {
                // The leader always proposes both classes.
                changes.setJobClass("");
            }
            boolean declared = DeclaredField.replacedBy(field)
                    .filter(own -> own.declaration().getUpdate() == JobField.Update.WHILE_PENDING)
                    .isPresent();

            assertThat(patch("runs", changes).contains("a pending job"))
                    .as(field.getName())
                    .isEqualTo(declared);
        }
    }

    @Test
    void aChangedElementKeepsItsTurnUnlessItsPriorityIsRaised() {
        array(1, spec -> spec.setTimeLimitMillis(MINUTE));
        amend("a_2", AmendJob.newBuilder().setTimeLimitMillis(5 * MINUTE));
        hold("a_3", true);
        amend("a_8", AmendJob.newBuilder().setPriority(1));

        List<String> order = new ArrayList<>();
        while (!cluster.running().isEmpty()) {
            assertThat(cluster.running()).hasSize(1);
            order.addAll(cluster.running());
            cluster.succeed(cluster.running().get(0));
        }

        assertThat(order).containsExactly("a_0", "a_8", "a_1", "a_2", "a_4", "a_5", "a_6", "a_7", "a_9");
        assertThat(Stream.of("a_1", "a_2")
                        .map(name -> cluster.job(name).getSpec().getTimeLimitMillis()))
                .containsExactly(MINUTE, 5 * MINUTE);
        cluster.cancel("a");
        assertThat(cluster.phase("a")).isEqualTo("CANCELLED");
    }

    @Test
    void anElementThatIsReleasedAloneStillWaitsForWhatItsArrayWaitsFor() {
        cluster.submit("first", spec -> {});
        array(
                0,
                spec -> spec.setHeld(true)
                        .setNotBeforeMillis(cluster.inSeconds(5))
                        .getDependenciesBuilder()
                        .addAfterOk("first"));

        hold("a_7", false);
        cluster.advanceSeconds(6);
        assertThat(cluster.running()).containsExactly("first");
        cluster.succeed("first");

        assertThat(cluster.running()).containsExactly("a_7");
    }

    @Test
    void aChangeThatIsRefusedOrChangesNothingLeavesTheElementQueued() {
        array(1, spec -> spec.setDeadlineMillis(cluster.inSeconds(600)));

        assertThat(hold("a_5", false)).isEmpty();
        assertThat(amend("a_5", AmendJob.newBuilder().setTimeLimitMillis(11 * MINUTE)))
                .contains("deadline");
        assertThat(patch("a_5", JobPatch.newBuilder().setComment("x").setNotBeforeMillis(cluster.inSeconds(700))))
                .contains("deadline");
        assertThat(patch("a_5", JobPatch.newBuilder().setMaxRunning(2))).contains("an array");

        assertThat(queued()).isEqualTo("1-9");
    }

    @Test
    void belowTheLevelAQueuedElementIsRefused() {
        cluster = new BatchCluster(9).node("n1", 4);
        array(1, spec -> {});

        assertThat(hold("a_5", true)).contains("still queued");
    }

    @Test
    void aLowerThrottleLetsRunningElementsFinishAndStartsNoOthers() {
        array(1, spec -> {});
        patch("a", JobPatch.newBuilder().setMaxRunning(6));
        assertThat(cluster.running()).hasSize(4);

        patch("a", JobPatch.newBuilder().setMaxRunning(2));
        cluster.succeed("a_0");
        requeue("a_1", false);
        assertThat(cluster.running()).containsExactly("a_2", "a_3");
        cluster.succeed("a_2");
        assertThat(cluster.running()).containsExactly("a_1", "a_3");

        patch("a", JobPatch.newBuilder().setMaxRunning(0));
        assertThat(cluster.running()).hasSize(4);
    }

    @Test
    void aNewLeaderGivesThrottledElementsTheirPlaces() {
        array(1, spec -> spec.setHeld(true));
        hold("a_4", false);
        hold("a_6", false);

        cluster.newLeader();
        cluster.succeed("a_4");

        assertThat(cluster.running()).containsExactly("a_6");
    }

    @Test
    void theStartTimeAndDependenciesOfAPendingJobCanBeReplaced() {
        cluster.submit("first", spec -> {});
        cluster.submit("b", spec -> spec.setNotBeforeMillis(cluster.inSeconds(3_600)));
        JobPatch.Builder waits = JobPatch.newBuilder().setNotBeforeMillis(0);
        waits.getDependenciesBuilder().addAfterOk("first");

        assertThat(patch("b", waits)).isEmpty();
        assertThat(cluster.phase("b")).isEqualTo("PENDING");
        patch("b", JobPatch.newBuilder().setDependencies(Dependencies.getDefaultInstance()));

        assertThat(cluster.phase("b")).isEqualTo("RUNNING");
        assertThat(patch("b", waits)).contains("a pending job");
    }

    @Test
    void aFindingAboutReplacedDependenciesIsIgnored() {
        cluster.submit("first", spec -> {});
        Job before = cluster.submit("b", spec -> spec.getDependenciesBuilder().addAfterOk("first"));
        JobPatch.Builder other = JobPatch.newBuilder();
        other.getDependenciesBuilder().addAfterAny("first");
        patch("b", other);

        Envelope.Builder late = Envelope.newBuilder();
        late.getReconcileJobsBuilder()
                .addJobsBuilder()
                .setJobUid(before.getUid())
                .setGeneration(before.getGeneration())
                .setUnsatisfiable("first has failed");
        cluster.run(late);

        assertThat(cluster.phase("b")).isEqualTo("PENDING");
    }
}
