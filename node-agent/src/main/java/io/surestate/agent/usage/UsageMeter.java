package io.surestate.agent.usage;

import io.surestate.agent.cgroup.ControlGroup;
import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.proc.ProcessId;
import io.surestate.agent.proc.ProcessTable;
import io.surestate.api.StepLogFile;
import io.surestate.api.UsageRules;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.TaskUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples the running tasks, and adds the totals and the records of steps to their final reports. {@link #sample} may block and has one thread; {@link #measured}
 * belongs to the agent thread. The totals are kept in each task's directory, so that the next agent goes on from them.
 */
public final class UsageMeter {
    private static final Logger LOG = LoggerFactory.getLogger(UsageMeter.class);

    private final ProcessTable table;
    private final Path tasksDir;
    private final Function<DesiredTask, String> token;
    private final Supplier<List<DeviceTelemetry>> devices;
    private final PackageEnergy energy;
    private final Function<String, Optional<ControlGroup>> groups;
    private final ToLongFunction<String> storageBytes;
    private final Map<String, UsageSum> sums = new HashMap<>();
    private final Map<String, TaskUsage> totals = new ConcurrentHashMap<>();
    private final Map<String, KnownTask> ended = new HashMap<>();
    private final StepRecords steps;
    private volatile List<KnownTask> running = List.of();
    private OptionalLong lastMillis = OptionalLong.empty();
    private volatile Sample newest = new Sample(0, List.of());

    private record Sample(long millis, List<LiveUsage> tasks) {}

    public UsageMeter(
            ProcessTable table,
            Path tasksDir,
            Function<DesiredTask, String> token,
            Supplier<List<DeviceTelemetry>> devices,
            PackageEnergy energy,
            Function<String, Optional<ControlGroup>> groups,
            ToLongFunction<String> storageBytes) {
        this.groups = groups;
        this.storageBytes = storageBytes;
        this.steps = new StepRecords(tasksDir);
        this.table = table;
        this.tasksDir = tasksDir;
        this.token = token;
        this.devices = devices;
        this.energy = energy;
    }

    /** Takes all known tasks, and returns them with the usage of those that have ended. */
    public List<KnownTask> measured(List<KnownTask> tasks) {
        running = tasks.stream()
                .filter(task -> !task.ended() && task.report().getPid() > 0)
                .toList();
        Set<String> known = tasks.stream().map(KnownTask::allocationId).collect(Collectors.toSet());
        ended.keySet().retainAll(known);
        totals.keySet().retainAll(known);
        steps.retain(known);
        running.forEach(task -> steps.follow(task.desired()));
        return tasks.stream()
                .map(task -> task.ended()
                        ? ended.computeIfAbsent(task.allocationId(), id -> withSteps(withTotals(task)))
                        : task)
                .toList();
    }

    private KnownTask withSteps(KnownTask task) {
        return steps.follow(task.desired())
                .map(StepLogFile::finalRecords)
                .filter(records -> records.getTotal() > 0)
                .map(records -> new KnownTask(
                        task.desired(),
                        task.report().toBuilder().setSteps(records).build()))
                .orElse(task);
    }

    /** The launcher knows the CPU time exactly, but only of processes that the program has waited for. */
    private KnownTask withTotals(KnownTask task) {
        TaskUsage sampled =
                Optional.ofNullable(totals.get(task.allocationId())).orElseGet(() -> stored(task.allocationId()));
        long unsampled = Math.max(0, task.report().getUsage().getCpuMillis() - sampled.getCpuMillis());
        TaskUsage total = sampled.toBuilder()
                .setCpuMillis(sampled.getCpuMillis() + unsampled)
                .setCpuEnergyJoules(sampled.getCpuEnergyJoules() + Math.round(energy.joules(unsampled)))
                .setStoragePeakBytes(
                        Math.max(sampled.getStoragePeakBytes(), storageBytes.applyAsLong(task.allocationId())))
                .setCpuThrottledMillis(groups.apply(task.allocationId())
                        .map(ControlGroup::throttledMillis)
                        .orElse(0L))
                .build();
        return total.equals(TaskUsage.getDefaultInstance())
                ? task
                : new KnownTask(
                        task.desired(),
                        task.report().toBuilder().setUsage(total).build());
    }

    /** Takes one sample of each running task, at this time of a monotonic clock. */
    public void sample(long nowMillis) {
        long millis = Math.max(1, Math.min(AgentLimits.USAGE_AGE_MILLIS_MAX, nowMillis - lastMillis.orElse(nowMillis)));
        lastMillis = OptionalLong.of(nowMillis);
        energy.sample(nowMillis);
        List<KnownTask> tasks = running;
        sums.keySet().retainAll(tasks.stream().map(KnownTask::allocationId).collect(Collectors.toSet()));
        if (tasks.isEmpty()) {
            newest = new Sample(nowMillis, List.of());
            return;
        }
        Map<String, ProcessUsage> used = processes(tasks);
        List<DeviceTelemetry> readings = devices.get();
        List<LiveUsage> live = new ArrayList<>();
        // After a gap, as when the agent was frozen, nobody knows what the devices did.
        sums.forEach((id, sum) -> {
            if (millis == AgentLimits.USAGE_AGE_MILLIS_MAX || !used.containsKey(id)) {
                sum.interruptIdle();
            }
        });
        for (KnownTask task : tasks) {
            String id = task.allocationId();
            ProcessUsage now = used.get(id);
            if (now != null) {
                UsageSum sum = sums.computeIfAbsent(id, any -> new UsageSum(stored(id)));
                sum.addCpuEnergy(energy.joules(now.cpuMillis() - sum.total().getCpuMillis()));
                // The limit also counts files on a tmpfs, which no process maps.
                long charged =
                        groups.apply(id).map(ControlGroup::unreclaimableBytes).orElse(0L);
                sum.addProcesses(millis, now.cpuMillis(), Math.max(now.memoryBytes(), charged));
                sum.addDevices(millis, task.desired().getAllocation().getClaim().getDevicesList(), readings);
                sum.addStorage(storageBytes.applyAsLong(id));
                totals.put(id, sum.total());
                store(id, sum.total());
                live.add(sum.live(id));
            }
        }
        newest = new Sample(nowMillis, steps.addTo(live));
    }

    /** The newest sample of each running task, unless sampling hangs. Any thread. */
    public List<LiveUsage> live(long nowMillis) {
        Sample sample = newest;
        return nowMillis - sample.millis() > AgentLimits.USAGE_AGE_MILLIS_MAX ? List.of() : sample.tasks();
    }

    /** By allocation. */
    private Map<String, ProcessUsage> processes(List<KnownTask> tasks) {
        Map<String, ProcessUsage> used = new HashMap<>();
        Map<String, List<ProcessId>> members = new TaskProcesses(table, token).of(tasks);
        Map<Long, ProcessUsage> byPid = ProcessUsage.read(
                table.reader(),
                members.values().stream()
                        .flatMap(List::stream)
                        .map(ProcessId::pid)
                        .toList());
        members.forEach((id, processes) -> processes.forEach(process -> Optional.ofNullable(byPid.get(process.pid()))
                .ifPresent(usage -> used.merge(id, usage, ProcessUsage::plus))));
        return used;
    }

    private Path file(String allocationId) {
        return tasksDir.resolve(allocationId).resolve("usage");
    }

    private TaskUsage stored(String allocationId) {
        try {
            TaskUsage stored = TaskUsage.parseFrom(Files.readAllBytes(file(allocationId)));
            return UsageRules.isValid(stored) ? stored : TaskUsage.getDefaultInstance();
        } catch (IOException none) {
            return TaskUsage.getDefaultInstance();
        }
    }

    /** Not synced: no task outlives a crash of the machine. */
    private void store(String allocationId, TaskUsage total) {
        try {
            Files.write(file(allocationId), total.toByteArray());
        } catch (IOException e) {
            LOG.debug("Usage of allocation {} not stored: {}", allocationId, e.toString());
        }
    }
}
