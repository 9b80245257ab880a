package io.surestate.sim.site;

import static org.assertj.core.api.Assertions.assertThat;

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
import io.surestate.manifest.dialect.ManifestReader;
import io.surestate.scheduler.queue.Backfill;
import io.surestate.scheduler.queue.QueueOrder;
import io.surestate.sim.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Replays small histories of the ledger on two nodes with eight GPUs each. Times are in minutes. */
abstract class LedgerReplayFixture {

    static final long ORIGIN = 1_800_000_000_000L;
    static final long MINUTE = 60_000;
    static final int NEVER = Integer.MIN_VALUE;

    final List<Job.Builder> jobs = new ArrayList<>();
    final List<CapacityChange> changes = new ArrayList<>();
    String rules = "";

    static long at(int minute) {
        return minute == NEVER ? 0 : ORIGIN + minute * MINUTE;
    }

    /** Records a job with a task of eight GPUs. Its name is {@code TENANT/NAME}, and the name is also its uid. */
    Job.Builder job(String name, int created, int start, int end) {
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

    Job.Builder gang(String name, int created, int start, int end) {
        Job.Builder job = job(name, created, start, end);
        job.getSpecBuilder().getGroupsBuilder(0).setCount(2);
        return job;
    }

    static void needs(String model, Job.Builder job) {
        job.getSpecBuilder()
                .getGroupsBuilder(0)
                .getResourcesBuilder()
                .getDevicesBuilder(0)
                .setModel(model);
    }

    void outage(String node, int from, int to) {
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

    static Node node(String name, String model) {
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

    static List<ConfigResource> objects(String lines) {
        return lines.lines()
                .map(line -> {
                    ConfigResource.Builder object = ConfigResource.newBuilder();
                    new ManifestReader().read("rules", line, object);
                    return object.build();
                })
                .toList();
    }

    Recording recording() {
        LedgerTrace trace = new LedgerTrace(at(0));
        jobs.forEach(job -> trace.add(job.build()));
        return trace.recording(at(0), at(1_000)).orElseThrow();
    }

    Site site() {
        return new CapacityTrace(changes, at(0))
                .site(List.of(node("a100", "A100"), node("h100", "H100")), objects(rules));
    }

    Rehearsal rehearse(String proposed) {
        return Rehearsal.of(recording(), site(), site().with(objects(proposed)), Progress.unseen());
    }

    /** Returns the first start in the replay of each job that counts. */
    Map<String, Integer> starts(Site site) {
        Recording recording = recording();
        return new SiteReplay(site, QueueOrder.AREA_LEARNED, Backfill.EASY, Progress.unseen())
                .play(recording).stream()
                        .filter(job -> recording.counts(job.recorded()))
                        .collect(Collectors.toMap(
                                job -> job.recorded().id(), job -> (int) ((job.firstStart() - ORIGIN) / MINUTE)));
    }

    void assertStartsAsRecorded() {
        Recording recording = recording();
        assertThat(starts(site()))
                .isEqualTo(recording.jobs().stream()
                        .filter(recording::counts)
                        .collect(Collectors.toMap(RecordedJob::id, job -> (int) ((job.start() - ORIGIN) / MINUTE))));
    }

    static Stream<String> ids(List<ReplayedJob> jobs) {
        return jobs.stream().map(job -> job.recorded().id());
    }
}
