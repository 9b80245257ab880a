package io.surestate.sim.site;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.within;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.ArrayElement;
import io.surestate.api.v1.CapacityChange;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.Recurrence;
import io.surestate.api.v1.RestartScope;
import io.surestate.sim.Progress;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LedgerReplayTest extends LedgerReplayFixture {
    @Test
    void aServiceHoldsItsNodeUntilItIsDeletedOrTheHistoryEnds() {
        for (Job.Builder replica : List.of(job("web/chat-1", -5, -5, 30), job("web/chat-2", 1, 1, NEVER))) {
            replica.getSpecBuilder().setType(JobType.JOB_TYPE_SERVICE).clearTimeLimitMillis();
        }
        job("lab/first", 2, 30, 50);
        job("lab/second", 35, 50, 60);

        assertStartsAsRecorded();
    }

    @Test
    void aJobWithIndependentTasksOrPooledStorageHoldsItsNodesAsLongAsItDid() {
        gang("lab/roles", 1, 1, 30).getSpecBuilder().getGroupsBuilder(0).setRestart(RestartScope.RESTART_SCOPE_TASK);
        JobSpec.Builder shared = gang("lab/shared", 2, 30, 50).getSpecBuilder();
        shared.getSharedVolumeBuilder().setPool("nfs").setBytes(1L << 30);
        shared.getGroupsBuilder(0).getResourcesBuilder().setSharedVolume(shared.getSharedVolume());
        job("lab/pooled", 35, 50, 60)
                .getSpecBuilder()
                .getGroupsBuilder(0)
                .getResourcesBuilder()
                .setPooledStorageBytes(1L << 30);

        assertStartsAsRecorded();
    }

    @Test
    void aJobWaitsForTheVendorThatItNames() {
        Node.Builder amd = node("mi300", "MI300X").toBuilder();
        amd.getSpecBuilder().getDevicesBuilderList().forEach(device -> device.setVendor("amd"));
        Node.Builder nvidia = node("h100", "H100").toBuilder();
        nvidia.getSpecBuilder().getDevicesBuilderList().forEach(device -> device.setVendor("nvidia"));
        for (Job.Builder job : List.of(job("lab/first", 1, 1, 40), job("lab/second", 2, 40, 50))) {
            job.getSpecBuilder()
                    .getGroupsBuilder(0)
                    .addVendorsBuilder()
                    .setName("amd")
                    .setImage("rocm");
        }

        assertThat(starts(new Site(List.of(amd.build(), nvidia.build()), List.of(), List.of(), true)))
                .containsEntry("lab/second", 40);
    }

    @ParameterizedTest
    @ValueSource(ints = {-10, 3})
    void aNodeTakesNoJobsDuringAnOutage(int began) {
        outage("h100", began, 40);
        needs("H100", job("lab/picky", 5, 40, 50));
        job("lab/any", 6, 6, 50);

        assertStartsAsRecorded();
        assertThat(starts(site().withNodesLike("h100", 1))).containsEntry("lab/picky", 5);
    }

    @Test
    void aReservationAppliesFromItsCreationUntilItsDeletion() {
        AdvanceReservation daily = AdvanceReservation.newBuilder()
                .setName("nightly")
                .addNodes("a100")
                .addNodes("h100")
                .setStartMillis(at(30))
                .setDurationMillis(100 * MINUTE)
                .setRepeat(Recurrence.RECURRENCE_DAILY)
                .build();
        changes.add(
                0,
                CapacityChange.newBuilder()
                        .setTimeMillis(at(20))
                        .setReserved("nightly")
                        .build());
        changes.add(
                0,
                CapacityChange.newBuilder()
                        .setTimeMillis(at(60))
                        .setReserved("nightly")
                        .setReservation(daily)
                        .build());
        job("lab/before", 1, 1, 10);
        job("lab/ahead", 21, 60, 70);
        job("lab/within", 40, 60, 70);

        assertStartsAsRecorded();
    }

    @Test
    void aReservationThatWasCreatedLaterHoldsNoEarlierJobBack() {
        rules = "reservation: {name: firmware, nodes: [a100, h100], start: '%s', duration: 1h}"
                .formatted(Instant.ofEpochMilli(at(300)));
        changes.add(CapacityChange.newBuilder()
                .setTimeMillis(at(200))
                .setReserved("firmware")
                .build());
        job("lab/before", 1, 1, 10).getSpecBuilder().clearTimeLimitMillis();
        job("lab/after", 210, 360, 370);

        assertStartsAsRecorded();
        assertThat(starts(site().with(objects(rules)))).containsEntry("lab/before", 360);
    }

    @Test
    void aNewGuaranteeNamesTheJobsThatItWouldPreempt() {
        job("lab/older", 1, 1, 100);
        job("lab/younger", 10, 10, 100);
        job("speech/urgent", 20, 100, 110);

        Rehearsal rehearsal = rehearse("tenant: {name: speech, guaranteed: {devices: {gpu: 8}}}");

        assertThat(rehearsal.errorSeconds()).isCloseTo(0, within(10.0));
        assertThat(ids(rehearsal.preempted())).containsExactly("lab/younger");
        assertThat(rehearsal.preempted().get(0).lastStart()).isEqualTo(at(30));
        assertThat(rehearsal.refused()).isEmpty();
        assertThat(rehearsal.effects().get(0).proposed().replayed().meanWait())
                .as("the ten minutes of the victim, among three jobs")
                .isCloseTo(200, within(2.0));
    }

    @Test
    void aPreemptionThatHasToWaitForItsTurnNeedsNoFurtherEvent() {
        rules = "tenant: {name: speech, guaranteed: {devices: {gpu: 8}}}";
        gang("lab/borrower", 1, 1, 100);
        job("lab/waiting", 20, 100, 110);
        job("speech/urgent", 20, 21, 30).setCreatedMillis(at(20) + 100);

        assertThat(starts(site())).containsEntry("speech/urgent", 20);
    }

    @Test
    void aWaitThatChanceDecidesShowsAsNoise() {
        // The node that is free first takes the long job, for which the picky one then may have to wait.
        needs("A100", job("lab/left", 1, 1, 100));
        needs("H100", job("lab/right", 1, 1, 100));
        job("lab/long", 2, 100, 600).getSpecBuilder().setPriority(1);
        needs("H100", job("speech/picky", 3, 100, 110));
        Site larger = site().withNodesLike("h100", 2);

        Rehearsal.Effect chancy = Rehearsal.of(recording(), site(), larger, Progress.unseen())
                .effects()
                .get(0);
        Rehearsal.Effect unchanged = rehearse("").effects().get(0);

        assertThat(chancy.noise()).isGreaterThan(600);
        assertThat(unchanged.noise()).isZero();
        assertThat(unchanged.loss()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"batch, 80", "checkpoints, 100", "service, 110"})
    void aPreemptedJobTakesItsNodesAsLongAsItDid(String kind, int next) {
        rules = "tenant: {name: speech, guaranteed: {devices: {gpu: 8}}}";
        Job.Builder victim = gang("lab/victim", 1, 1, 100);
        victim.getStatusBuilder()
                .setAttempt(2)
                .setPreemptions(1)
                .setAllocatedMillis(at(70))
                .setProductiveMillis(89 * MINUTE);
        if (kind.equals("service")) {
            victim.getSpecBuilder().setType(JobType.JOB_TYPE_SERVICE);
        } else if (kind.equals("checkpoints")) {
            victim.getSpecBuilder().getCheckpointBuilder().setIntervalMillis(MINUTE);
        }
        job("speech/urgent", 60, 60, 70);
        job("lab/next", 80, 100, 110);

        // A batch job needs only its last 30 minutes, and the ten for which the service was away count as run time.
        assertThat(starts(site())).containsEntry("lab/next", next);
    }

    @Test
    void lowerLimitsNameTheJobsThatTheyWouldRefuse() {
        gang("lab/wide", 1, 1, 10);
        job("lab/narrow", 11, 11, 20);
        job("speech/long", 11, 11, 20);

        Rehearsal rehearsal = rehearse("""
                tenant: {name: lab, max: {devices: {gpu: 8}}}
                tenant: {name: speech, limits: {maxTimeLimit: 1h}}
                """);

        assertThat(ids(rehearsal.refused())).containsExactlyInAnyOrder("lab/wide", "speech/long");
    }

    @Test
    void aJobThatRunsAtTheStartGoesOnUnderALowerQuota() {
        gang("lab/wide", -10, -10, 30);
        job("speech/next", 1, 30, 40);

        assertThat(starts(site().with(objects("tenant: {name: lab, max: {devices: {gpu: 8}}}"))))
                .containsEntry("speech/next", 30);
    }

    @Test
    void aJobThatWaitsAtTheStartKeepsItsAge() {
        rules = """
                queuesettings: {starvationLimit: 100m}
                jobclass: {name: batch, default: true, nodes: [a100, h100]}
                """;
        gang("lab/running", -200, -200, 10);
        gang("lab/overdue", -150, 10, 20);
        gang("lab/shorter", -5, 20, 30).getSpecBuilder().setTimeLimitMillis(300 * MINUTE);

        assertStartsAsRecorded();
    }

    @Test
    void usageBeforeTheWindowCountsForFairShare() {
        gang("heavy/earlier", -900, -900, -20);
        gang("other/running", -20, -20, 10);
        gang("heavy/next", 1, 20, 30);
        gang("light/next-too", 2, 10, 20);

        assertStartsAsRecorded();
    }

    @Test
    void runTimesBeforeTheWindowAreLearnedByKind() {
        for (int run = 0; run < 3; run++) {
            named("quick", job("lab/quick" + run, -900 + run, -900 + run, -899 + run));
            named("slow", job("lab/slow" + run, -800 + run, -800 + run, -300 + run));
        }
        gang("other/running", -20, -20, 10);
        named("slow", gang("lab/slow", 1, 11, 500));
        named("quick", gang("lab/quick", 2, 10, 11));

        assertStartsAsRecorded();
    }

    private static void named(String name, Job.Builder job) {
        job.getSpecBuilder().addAnnotationsBuilder().setKey("slurm/job-name").setValue(name);
    }

    @ParameterizedTest
    @ValueSource(ints = {-10, 0})
    void aJobThatWasPreemptedBeforeTheWindowStillTakesItsNodes(int lastStart) {
        gang("lab/preempted", -100, -100, 30)
                .getStatusBuilder()
                .setAttempt(2)
                .setPreemptions(1)
                .setAllocatedMillis(at(lastStart));
        job("lab/next", 1, 30, 40);

        assertStartsAsRecorded();
    }

    @Test
    void aJobArrivesWhenItsDependenciesWereMet() {
        job("lab/short", 1, 1, 10)
                .setElement(ArrayElement.newBuilder().setArrayUid("sweep").setIndex(3));
        job("lab/long", 1, 1, 100);
        job("lab/either", 2, 11, 12)
                .getSpecBuilder()
                .getDependenciesBuilder()
                .addAfterOk("short")
                .addAfterOk("long")
                .setAny(true);
        job("lab/delayed", 2, 41, 42).getSpecBuilder().getDependenciesBuilder().addAfter("long+40");
        job("lab/element", 2, 13, 14).getSpecBuilder().getDependenciesBuilder().addAfterOk("sweep_3");

        assertThat(recording().jobs())
                .extracting(RecordedJob::id, RecordedJob::eligible)
                .contains(tuple("lab/either", at(10)), tuple("lab/delayed", at(41)), tuple("lab/element", at(10)));
    }
}
