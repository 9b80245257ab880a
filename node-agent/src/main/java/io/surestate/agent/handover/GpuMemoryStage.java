package io.surestate.agent.handover;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.stage.Peers;
import io.surestate.agent.stage.Preparation;
import io.surestate.agent.stage.RecoveredTask;
import io.surestate.agent.stage.Release;
import io.surestate.agent.stage.TaskStage;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.EndCode;
import io.surestate.manifest.hardware.DeviceMemory;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a GPU again when its last task has ended, and withholds it until a reading shows that no memory is left there. The task's final report waits for that
 * reading, so the servers never see such a GPU as free. Only the agent thread uses the stage.
 */
public final class GpuMemoryStage implements TaskStage {
    /** Memory that a task has exported stays taken until the ranks on other nodes have exited too. */
    static final long GRACE_MILLIS = 10_000;

    private static final long READ_AGAIN_MILLIS = 1_000;
    /** This stands for the memory that is left while no reading has succeeded. */
    private static final long UNKNOWN = -1;

    /** Gives access to the node's GPUs, by ordinal, without blocking. */
    public interface Gpus {
        /** Returns the newest readings, without the GPUs that the tool has failed to read. */
        Map<Integer, DeviceMemory> memory();

        /** Begins a reading. */
        Future<?> refresh();

        /** Sets all the GPUs that are withheld, each with its reason. */
        void withhold(Map<Integer, String> reasons);
    }

    /** Follows a GPU from the start of a task until it is found clean. */
    private static final class Gpu {
        private final boolean checked;
        private final Set<String> holders = new HashSet<>();
        private String jobUid = "";
        private long idleSinceMillis;
        private boolean readSinceIdle;
        private long leftBytes;

        Gpu(boolean checked) {
            this.checked = checked;
        }
    }

    private final CleanGpus policy;
    private final Gpus node;
    private final GpuJournal journal;
    private final Map<Integer, Gpu> gpus = new TreeMap<>();
    private Future<?> reading = CompletableFuture.completedFuture(true);
    private Set<Gpu> idleAtReading = new HashSet<>();
    private Map<Integer, String> withheld = Map.of();
    private long readMillis;
    private long nowMillis;

    public GpuMemoryStage(CleanGpus policy, Gpus node, Path journal) {
        this.policy = policy;
        this.node = node;
        this.journal = new GpuJournal(journal);
    }

    @Override
    public String name() {
        return "gpumemory";
    }

    @Override
    public EndCode failureCode() {
        return EndCode.END_CODE_LAUNCH_FAILED;
    }

    @Override
    public List<RecoveredTask> recover(List<KnownTask> launched) {
        for (GpuJournal.Entry entry : journal.read()) {
            Gpu gpu = new Gpu(true);
            gpu.jobUid = entry.jobUid();
            gpu.leftBytes = entry.leftBytes();
            gpus.put(entry.ordinal(), gpu);
        }
        launched.forEach(task -> followed(task.desired()).forEach(gpu -> gpu.holders.add(task.allocationId())));
        publish();
        return List.of();
    }

    @Override
    public Preparation prepare(DesiredTask task) {
        for (int ordinal : ordinals(task).toList()) {
            DeviceMemory before = node.memory().get(ordinal);
            if (before != null) {
                gpus.computeIfAbsent(ordinal, first -> new Gpu(policy.applies(before)));
            }
        }
        for (Gpu gpu : followed(task)) {
            gpu.holders.add(task.getAllocation().getId());
            idleAtReading.remove(gpu);
        }
        publish();
        return Preparation.READY;
    }

    /** A task can also open the GPUs that its gang shares with it. */
    private static Stream<Integer> ordinals(DesiredTask task) {
        return Stream.concat(
                task.getAllocation().getClaim().getDevicesList().stream().map(DeviceShare::getOrdinal),
                task.getDevicePeersList().stream().flatMap(peer -> peer.getOrdinalsList().stream()));
    }

    private List<Gpu> followed(DesiredTask task) {
        return ordinals(task)
                .flatMap(ordinal -> Stream.ofNullable(gpus.get(ordinal)))
                .toList();
    }

    @Override
    public void poll(long nowMillis) {
        if (this.nowMillis == 0) {
            // A recovered GPU may belong to a task that has yet to be prepared again.
            gpus.values().forEach(gpu -> gpu.idleSinceMillis = nowMillis);
        }
        this.nowMillis = nowMillis;
        if (gpus.isEmpty()) {
            return;
        }
        if (reading.isDone()) {
            idleAtReading.forEach(gpu -> gpu.readSinceIdle = true);
            idleAtReading.clear();
        }
        Map<Integer, DeviceMemory> memory = node.memory();
        gpus.entrySet().removeIf(gpu -> isClean(gpu.getValue(), memory.get(gpu.getKey())));
        publish();
        if (reading.isDone() && gpus.values().stream().anyMatch(this::needsReading)) {
            gpus.values().stream().filter(gpu -> gpu.holders.isEmpty()).forEach(idleAtReading::add);
            readMillis = nowMillis;
            reading = node.refresh();
        }
    }

    /** Also withholds a GPU whose grace period is over, or that the tool has failed to read. */
    private boolean isClean(Gpu gpu, @Nullable DeviceMemory memory) {
        if (!gpu.holders.isEmpty()) {
            return false;
        }
        if (!gpu.checked) {
            return gpu.readSinceIdle;
        }
        long left = gpu.readSinceIdle && memory != null ? policy.leftBytes(memory) : UNKNOWN;
        if (gpu.leftBytes <= 0 && (!isInGrace(gpu) || (gpu.readSinceIdle && left == UNKNOWN))) {
            gpu.leftBytes = left;
        }
        return left == 0;
    }

    private boolean isInGrace(Gpu gpu) {
        return nowMillis - gpu.idleSinceMillis < GRACE_MILLIS;
    }

    /** The regular polls follow a GPU after its grace period. */
    private boolean needsReading(Gpu gpu) {
        return gpu.holders.isEmpty()
                && (!gpu.readSinceIdle || (isInGrace(gpu) && nowMillis - readMillis >= READ_AGAIN_MILLIS));
    }

    @Override
    public Release release(KnownTask ended, Peers peers) {
        boolean waits = false;
        for (Gpu gpu : followed(ended.desired())) {
            if (gpu.holders.remove(ended.allocationId())) {
                gpu.jobUid = gpu.leftBytes == 0
                        ? ended.desired().getAllocation().getTask().getJobUid()
                        : gpu.jobUid;
                gpu.idleSinceMillis = nowMillis;
                gpu.readSinceIdle = false;
            }
            waits |= gpu.holders.isEmpty() && isInGrace(gpu) && gpu.leftBytes == 0;
        }
        return waits ? new Release.Waiting("its GPU memory to be free") : Release.done(ended);
    }

    private void publish() {
        Map<Integer, String> reasons = new TreeMap<>();
        gpus.forEach((ordinal, gpu) -> {
            if (gpu.leftBytes != 0) {
                reasons.put(ordinal, reason("job " + gpu.jobUid, gpu.leftBytes));
            }
        });
        if (!reasons.equals(withheld)) {
            withheld = reasons;
            node.withhold(reasons);
        }
        journal.write(gpus.entrySet().stream()
                .filter(gpu -> gpu.getValue().checked)
                .map(gpu -> new GpuJournal.Entry(gpu.getKey(), gpu.getValue().leftBytes, gpu.getValue().jobUid))
                .toList());
    }

    /** Returns why a GPU is withheld, with the remedy. */
    public static String reason(String job, long leftBytes) {
        return leftBytes == UNKNOWN
                ? "nvidia-smi has not shown whether its memory is free since " + job + " ended"
                : (leftBytes >> 20) + " MiB of its memory were still taken after " + job
                        + "; to free them, end the job's processes on all its nodes, or reset the GPU";
    }
}
