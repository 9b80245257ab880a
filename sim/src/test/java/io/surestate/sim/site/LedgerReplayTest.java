package io.surestate.sim.site;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.within;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.ArrayElement;
import io.surestate.api.v1.CapacityChange;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeCapacity;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.Recurrence;
import io.surestate.manifest.dialect.ManifestReader;
import io.surestate.scheduler.queue.Backfill;
import io.surestate.scheduler.queue.QueueOrder;
import io.surestate.sim.Progress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replays small histories of the ledger on two nodes with eight GPUs each. Times are in minutes. */
class LedgerReplayTest {

    private static final long ORIGIN = 1_800_000_000_000L;
    private static final long MINUTE = 60_000;
    private static final int NEVER = Integer.MIN_VALUE;

    private final List<Job.Builder> jobs = new ArrayList<>();
    private final List<CapacityChange> changes = new ArrayList<>();
    private String rules = "";

    private static long at(int minute) {
        return minute == NEVER ? 0 : ORIGIN + minute * MINUTE;
    }

    /** Records a job with a task of eight GPUs. Its name is {@code TENANT/NAME}, and the name is also its uid. */
    private Job.Builder job(String name, int created, int start, int end) {
        String[] parts = name.split("/", -1);
        Job.Builder job = Job.newBuilder()
                .setTenant(parts[0])
                .setName(parts[1])
                .setUid(parts[1])
                .setPrincipal("ann")
                .setGeneration(1)
                .setCreatedMillis(at(created));
        job.getSpecBuilder()
                .setType(JobType.JOB_TYPE_BATCH)
                .setTimeLimitMillis(600 * MINUTE)
                .addGroupsBuilder()
                .setName("main")
                .setCount(1)
                .addCommand("train")
                .getResourcesBuilder()
                .setCpuMillicores(1_000)
                .addDevicesBuilder()
                .setKind(DeviceKind.DEVICE_KIND_GPU)
                .setCount(8)
                .setShareMilli(1_000);
        job.getStatusBuilder()
                .setAttempt(1)
                .setAllocatedMillis(at(start))
                .setStartedMillis(at(start))
                .setFinishedMillis(at(end));
        jobs.add(job);
        return job;
    }

    private Job.Builder gang(String name, int created, int start, int end) {
        Job.Builder job = job(name, created, start, end);
        job.getSpecBuilder().getGroupsBuilder(0).setCount(2);
        return job;
    }

    private static void needs(String model, Job.Builder job) {
        job.getSpecBuilder()
                .getGroupsBuilder(0)
                .getResourcesBuilder()
                .getDevicesBuilder(0)
                .setModel(model);
    }

    private void outage(String node, int from, int to) {
        NodeCapacity up = NodeCapacity.newBuilder().setUsableMilli(8_000).build();
        changes.add(
                0,
                CapacityChange.newBuilder()
                        .setTimeMillis(at(from))
                        .setNode(node)
                        .setBefore(up)
                        .build());
        changes.add(
                0,
                CapacityChange.newBuilder()
                        .setTimeMillis(at(to))
                        .setNode(node)
                        .setAfter(up)
                        .build());
    }

    private static Node node(String name, String model) {
        Node.Builder node = Node.newBuilder().setName(name);
        node.getStatusBuilder().setState(NodeState.NODE_STATE_READY);
        NodeSpec.Builder spec = node.getSpecBuilder().setMemoryBytes(1L << 30);
        spec.addNumaBuilder().addAllCoreIds(List.of(0, 1, 2, 3)).setMemoryBytes(1L << 30);
        IntStream.range(0, 8)
                .forEach(ordinal -> spec.addDevicesBuilder()
                        .setOrdinal(ordinal)
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setModel(model)
                        .setHardwareId(name + ordinal)
                        .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY));
        return node.build();
    }

    private static List<ConfigResource> objects(String lines) {
        return lines.lines()
                .map(line -> {
                    ConfigResource.Builder object = ConfigResource.newBuilder();
                    new ManifestReader().read("rules", line, object);
                    return object.build();
                })
                .toList();
    }

    private Recording recording() {
        LedgerTrace trace = new LedgerTrace(at(0));
        jobs.forEach(job -> trace.add(job.build()));
        return trace.recording(at(0), at(1_000)).orElseThrow();
    }

    private Site site() {
        return new CapacityTrace(changes, at(0))
                .site(List.of(node("a100", "A100"), node("h100", "H100")), objects(rules));
    }

    private Rehearsal rehearse(String proposed) {
        return Rehearsal.of(recording(), site(), site().with(objects(proposed)), Progress.unseen());
    }

    /** Returns the first start in the replay of each job that counts. */
    private Map<String, Integer> starts(Site site) {
        Recording recording = recording();
        return new SiteReplay(site, QueueOrder.AREA_LEARNED, Backfill.EASY, Progress.unseen())
                .play(recording).stream()
                        .filter(job -> recording.counts(job.recorded()))
                        .collect(Collectors.toMap(
                                job -> job.recorded().id(), job -> (int) ((job.firstStart() - ORIGIN) / MINUTE)));
    }

    private void assertStartsAsRecorded() {
        Recording recording = recording();
        assertThat(starts(site()))
                .isEqualTo(recording.jobs().stream()
                        .filter(recording::counts)
                        .collect(Collectors.toMap(RecordedJob::id, job -> (int) ((job.start() - ORIGIN) / MINUTE))));
    }

    private static Stream<String> ids(List<ReplayedJob> jobs) {
        return jobs.stream().map(job -> job.recorded().id());
    }

    @Test
    void aServiceHoldsItsNodeUntilItIsDeletedOrTheHistoryEnds() {
        for (Job.Builder replica : List.of(job("web/chat-1", -5, -5, 30), job("web/chat-2", 1, 1, NEVER))) {
            replica.getSpecBuilder().setType(JobType.JOB_TYPE_SERVICE).clearTimeLimitMillis();
        }
        job("lab/first", 2, 30, 50);
        job("lab/second", 35, 50, 60);

        assertStartsAsRecorded();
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
        assertThat(rehearsal.effects().get(0).proposed().replayed().meanWait()).isZero();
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
