package io.surestate.server.subsystem.sums;

import io.surestate.api.JobFilters;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.RestorePoint;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskRef;
import io.surestate.api.v1.TaskUsage;
import io.surestate.api.v1.UsageAmounts;
import io.surestate.api.v1.UsageKey;
import io.surestate.log.v1.UsageAccount;
import io.surestate.scheduler.tenant.DecayedUsage;
import io.surestate.server.subsystem.node.telemetry.TelemetryCache;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.job.TaskReports;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.AllocationStates;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/** Finds what allocations have held and used. It reads the store, so it is not for the leader loop. Not thread-safe. */
public final class AllocationUsages {
    /** Only this much of an allocation counts, so that a clock that was decades off cannot fill the sums. */
    static final long HELD_MILLIS_MAX = Duration.ofDays(3 * 366).toMillis();

    private static final double MILLI = 1_000;
    private static final double GIB = 1 << 30;
    private static final int CHANGES_MAX = 100;
    private static final int KEYS_KEPT = 10_000;

    private final StateView view;
    private final long nowMillis;
    private final Function<Allocation, Optional<TaskUsage>> running;
    private final Map<String, UsageKey> keysByJob = new HashMap<>();

    /** Takes what running tasks have used from the reports of their agents. */
    public AllocationUsages(StateView view, long nowMillis, TelemetryCache telemetry) {
        this(
                view,
                nowMillis,
                held -> telemetry.usage(held.getNode(), held.getId()).map(LiveUsage::getTotal));
    }

    AllocationUsages(StateView view, long nowMillis, Function<Allocation, Optional<TaskUsage>> running) {
        this.view = view;
        this.nowMillis = nowMillis;
        this.running = running;
    }

    /** Returns a contribution for each model of the allocation's devices, the first with its cores. */
    public List<Contribution> of(String id) {
        return of(id, Set.of(UsageAccount.USAGE_ACCOUNT_JOBS));
    }

    /** Returns the contributions to some accounts. The allocation of a task counts for the leases while a hold keeps it. */
    List<Contribution> of(String id, Set<UsageAccount> accounts) {
        return ofChanges(view.history().changesOf(id, CHANGES_MAX), accounts);
    }

    List<Contribution> ofLive(Allocation allocation, Set<UsageAccount> accounts) {
        return allocation.getRevision() == allocation.getEpoch()
                ? ofChanges(List.of(allocation), accounts)
                : of(allocation.getId(), accounts);
    }

    /** Returns the changes of several allocations by id, each for {@link #ofChanges}. */
    Map<String, List<Allocation>> changesOf(List<String> ids) {
        return view.history().changesOf(ids, CHANGES_MAX);
    }

    List<Contribution> ofChanges(List<Allocation> changes, Set<UsageAccount> accounts) {
        List<Contribution> parts = new ArrayList<>();
        if (accounts.contains(UsageAccount.USAGE_ACCOUNT_JOBS)) {
            parts.addAll(ofTask(changes));
        }
        if (accounts.contains(UsageAccount.USAGE_ACCOUNT_LEASES)) {
            parts.addAll(ofLease(changes));
        }
        return parts;
    }

    private List<Contribution> ofTask(List<Allocation> changes) {
        Allocation first = changes.stream()
                .filter(change -> change.hasTask() && (TaskReports.mayRun(change) || AllocationStates.isSpare(change)))
                .findFirst()
                .orElse(null);
        if (first == null) {
            return List.of();
        }
        Allocation last = changes.getLast();
        boolean released = last.getState() == AllocationState.ALLOCATION_STATE_RELEASED;
        TaskUsage used = totals(last, released);
        HeldTime time = heldTime(first, last, released, used);
        return time.millis() == 0
                ? List.of()
                : time.spread(byModel(UsageAccount.USAGE_ACCOUNT_JOBS, keyOf(last), last, used, time.millis()));
    }

    private List<Contribution> ofLease(List<Allocation> changes) {
        Allocation first =
                changes.stream().filter(AllocationUsages::isLeased).findFirst().orElse(null);
        if (first == null) {
            return List.of();
        }
        Optional<Allocation> end = changes.stream()
                .dropWhile(change -> !isLeased(change))
                .filter(change -> !isLeased(change))
                .findFirst();
        HeldTime time = heldTime(first, end.orElse(first), end.isPresent(), TaskUsage.getDefaultInstance());
        UsageKey key = UsageKey.newBuilder()
                .setTenant(first.getTenant())
                .setUser(first.getPrincipal())
                .build();
        return time.millis() == 0
                ? List.of()
                : time.spread(byModel(
                        UsageAccount.USAGE_ACCOUNT_LEASES, key, first, TaskUsage.getDefaultInstance(), time.millis()));
    }

    private static boolean isLeased(Allocation change) {
        return switch (change.getState()) {
            case ALLOCATION_STATE_HELD -> !change.getHold().isEmpty();
            case ALLOCATION_STATE_BOUND, ALLOCATION_STATE_RELEASING -> !change.hasTask();
            default -> false;
        };
    }

    /** Returns the time from the first change to the last, or to the present if that has not ended it. */
    private HeldTime heldTime(Allocation first, Allocation last, boolean ended, TaskUsage used) {
        long to = ended ? last.getChangedMillis() : nowMillis;
        long clusterTo = ended
                ? last.getChangedClusterMillis()
                : nowMillis - view.state().meta().getWallOffsetMillis();
        HeldTime time = new HeldTime(first, used.getMeasuredMillis());
        for (RestorePoint restore : view.state().meta().getHistoryMarks().getRestoresList()) {
            if (first.getRevision() < restore.getRevision()
                    && (!ended || last.getRevision() >= restore.getRevision())) {
                time.interrupt(restore);
            }
        }
        time.end(to, clusterTo);
        return time;
    }

    private List<Contribution> byModel(
            UsageAccount account, UsageKey key, Allocation allocation, TaskUsage used, long millis) {
        long cores = allocation.getClaim().getCoresList().stream()
                .mapToLong(CoreShare::getMilli)
                .sum();
        Map<String, Long> models = milliByModel(allocation);
        double allDevices =
                Math.max(1, models.values().stream().mapToLong(Long::longValue).sum());
        long measured = Math.min(used.getDeviceMeasuredMillis(), millis);
        UsageAmounts.Builder amounts = UsageAmounts.newBuilder()
                .setCpuMillisHeld(Math.round(cores / MILLI * millis))
                .setCpuMillisUsed(used.getCpuMillis())
                .setCpuEnergyJoules(used.getCpuEnergyJoules());
        if (view.state().meta().getFeatureLevel() >= FeatureLevels.SUMMED_MEMORY) {
            amounts.setMemoryGibMillisHeld(Math.round(allocation.getClaim().getMemoryBytes() / GIB * millis));
        }

        List<Contribution> parts = new ArrayList<>();
        models.forEach((model, milli) -> {
            amounts.setDeviceMillisHeld(Math.round(milli / MILLI * millis))
                    .setDeviceMillisMeasured(Math.round(milli / MILLI * measured))
                    .setDeviceMillisUsed(Math.round(milli / MILLI * measured * used.getDeviceUseMilli() / MILLI))
                    .setEnergyJoules(Math.round(milli / allDevices * used.getEnergyJoules()));
            parts.add(new Contribution(account, key.toBuilder().setModel(model).build(), 0, millis, amounts.build()));
            amounts.clear();
        });
        return parts;
    }

    /** The model is empty for an allocation without devices, and for devices that their node no longer has. */
    private Map<String, Long> milliByModel(Allocation allocation) {
        List<Device> devices = view.state()
                .node(allocation.getNode())
                .map(entry -> entry.node().getSpec().getDevicesList())
                .orElse(List.of());
        Map<String, Long> byModel = new TreeMap<>();
        for (DeviceShare share : allocation.getClaim().getDevicesList()) {
            String model = devices.stream()
                    .filter(device -> device.getOrdinal() == share.getOrdinal())
                    .map(DecayedUsage::summedAs)
                    .findFirst()
                    .orElse("");
            byModel.merge(model, (long) share.getMilli(), Long::sum);
        }
        return byModel.isEmpty() ? Map.of("", 0L) : byModel;
    }

    /** Returns the thousandths of devices that an allocation has. */
    public static long devicesMilli(Allocation allocation) {
        return allocation.getClaim().getDevicesList().stream()
                .mapToLong(DeviceShare::getMilli)
                .sum();
    }

    /** Remembers a job that the caller has read already. */
    public void know(Job job) {
        keysByJob.put(job.getUid(), keyOfJob(job));
    }

    private UsageKey keyOf(Allocation allocation) {
        if (keysByJob.size() > KEYS_KEPT) {
            keysByJob.clear();
        }
        return keysByJob.computeIfAbsent(
                allocation.getTask().getJobUid(),
                uid -> view.state()
                        .job(uid)
                        .map(JobEntry::job)
                        .or(() -> view.history().job(uid))
                        .map(AllocationUsages::keyOfJob)
                        .orElseGet(() -> UsageKey.newBuilder()
                                .setTenant(allocation.getTenant())
                                .build()));
    }

    private static UsageKey keyOfJob(Job job) {
        return UsageKey.newBuilder()
                .setTenant(job.getTenant())
                .setUser(JobFilters.owner(job))
                .setJobClass(job.getSpec().getJobClass())
                .build();
    }

    /** Returns the totals of the allocation's task: those of its final report, or else those so far. */
    private TaskUsage totals(Allocation allocation, boolean released) {
        TaskRef ref = allocation.getTask();
        Predicate<Task> own = task -> task.getAllocationId().equals(allocation.getId());
        return view.state()
                .job(ref.getJobUid())
                .flatMap(entry -> entry.task(ref.getGroup(), ref.getIndex()))
                .filter(own)
                .or(() -> released
                        ? view.history()
                                .task(ref.getJobUid(), ref.getAttempt(), ref.getGroup(), ref.getIndex())
                                .filter(own)
                        : Optional.empty())
                .filter(Task::hasUsage)
                .map(Task::getUsage)
                .or(() -> released ? Optional.empty() : running.apply(allocation))
                .orElse(TaskUsage.getDefaultInstance());
    }
}
