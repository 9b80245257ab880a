package io.surestate.scheduler.power;

import io.surestate.api.PowerDraw;
import io.surestate.api.limits.BudgetLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.PowerBudget;
import io.surestate.api.v1.PowerCap;
import io.surestate.api.v1.PowerRequest;
import io.surestate.api.v1.TaskRef;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.AdjustPower;
import io.surestate.log.v1.CapChange;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.view.DomainViews;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.DomainAmount;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.DisruptionBudgets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Shares each budget among its tasks: all get the same fraction of the range of caps that their jobs allow, the highest
 * that fits beside the pending jobs that could start. Caps fall at once and rise only after a hold-down. Not thread-safe.
 */
public final class PowerPlanner {
    /** Caps rise only after the higher level has fitted for this long. */
    public static final long HOLD_DOWN_MILLIS = 30_000;

    /** A running task may lack a reading for this long, as it does under a new leader. */
    public static final long SILENCE_MILLIS = 15_000;

    private static final int PENDING_MAX = 64;

    /** Tells which power caps the agents report as enforced. */
    public interface Readings {
        /** Returns the revision of the cap that is enforced, or empty if there is none or the agent is silent. */
        OptionalLong enforcedCap(String node, String allocationId);
    }

    private final DefaultScheduler probe = DefaultScheduler.probing();

    /** Holds, for each budget, when each level was last the highest that fitted. */
    private final Map<String, NavigableMap<Integer, Long>> levels = new TreeMap<>();

    private Map<String, Long> silentSince = new TreeMap<>();
    private volatile Map<String, Integer> blockedMoves = Collections.emptyMap();

    /** Returns the command that adjusts caps and moves jobs. It is empty if nothing has to change. */
    public AdjustPower plan(ClusterState state, Readings readings, long nowMillis) {
        List<CappedTask> tasks = tasks(state, readings, nowMillis);
        Map<String, List<CappedTask>> members = new TreeMap<>();
        tasks.forEach(task -> task.budgets()
                .forEach(budget -> members.computeIfAbsent(budget.label(), first -> new ArrayList<>())
                        .add(task)));
        Map<String, BudgetLoad> loads = new TreeMap<>();
        state.domains().all().stream()
                .filter(DomainAmount::isBudget)
                .forEach(budget -> loads.put(
                        budget.label(), new BudgetLoad(budget, members.getOrDefault(budget.label(), List.of()))));
        levels.keySet().retainAll(loads.keySet());
        Map<String, Long> wanted = wanted(state, loads);
        AdjustPower.Builder plan = AdjustPower.newBuilder();
        DisruptionBudgets disruptions = new DisruptionBudgets(state);
        loads.forEach((label, load) -> {
            NavigableMap<Integer, Long> recent = levels.computeIfAbsent(label, first -> new TreeMap<>());
            recent.values().removeIf(millis -> nowMillis - millis >= HOLD_DOWN_MILLIS);
            recent.put(load.level(wanted.getOrDefault(label, 0L)), nowMillis);
            load.jobsToMove(state, disruptions::take).stream()
                    .limit(PENDING_MAX)
                    .forEach(job -> plan.addEvictionsBuilder()
                            .setBudget(((PowerBudget) load.budget().object()).getName())
                            .setJobUid(job));
        });
        blockedMoves = blockedMoves(state, loads.values(), disruptions);
        return plan.addAllCaps(changes(tasks)).build();
    }

    /**
     * Returns, for each service, how many of its ready replicas a budget waited for in the last plan. Any thread may
     * call this.
     */
    public Map<String, Integer> blockedMoves() {
        return blockedMoves;
    }

    /** Counts only the replicas that would have to move, not all whose move was refused. */
    private static Map<String, Integer> blockedMoves(
            ClusterState state, Collection<BudgetLoad> loads, DisruptionBudgets refused) {
        DisruptionBudgets needed = new DisruptionBudgets(state);
        if (!refused.shortfalls().isEmpty()) {
            loads.stream()
                    .flatMap(load -> load.jobsToMove(state, any -> true).stream())
                    .forEach(uid -> needed.take(state.job(uid).orElseThrow().job()));
        }
        return needed.shortfalls();
    }

    private List<CappedTask> tasks(ClusterState state, Readings readings, long nowMillis) {
        List<CappedTask> tasks = new ArrayList<>();
        Map<String, Long> silent = new TreeMap<>();
        for (NodeEntry entry : state.nodes()) {
            Node node = entry.node();
            List<DomainAmount> budgets = entry.allocations().isEmpty()
                    ? List.of()
                    : state.domains().of(node).stream()
                            .filter(DomainAmount::isBudget)
                            .toList();
            for (Allocation allocation : entry.allocations()) {
                TaskRef ref = allocation.getTask();
                Optional<JobEntry> job = state.job(ref.getJobUid());
                boolean governed = budgets.isEmpty() ? allocation.hasPowerCap() : PowerDraw.isRated(node.getSpec());
                if (job.isEmpty() || !governed || allocation.getState() != AllocationState.ALLOCATION_STATE_BOUND) {
                    continue;
                }
                OptionalLong enforced = readings.enforcedCap(node.getName(), allocation.getId());
                boolean runs = job.get()
                        .task(ref.getGroup(), ref.getIndex())
                        .filter(task -> task.getState() == TaskState.TASK_STATE_RUNNING)
                        .isPresent();
                if (enforced.isEmpty() && allocation.hasPowerCap() && (runs || !entry.ready())) {
                    silent.put(allocation.getId(), silentSince.getOrDefault(allocation.getId(), nowMillis));
                }
                PowerDraw draw = new PowerDraw(node.getSpec(), allocation.getClaim());
                PowerRequest request = job.get()
                        .group(ref.getGroup())
                        .orElseThrow()
                        .getResources()
                        .getPower();
                boolean uncapped = nowMillis - silent.getOrDefault(allocation.getId(), nowMillis) >= SILENCE_MILLIS;
                if (draw.highestCap() > 0) {
                    long charged = uncapped ? draw.highestCap() : charged(allocation.getPowerCap(), enforced);
                    tasks.add(new CappedTask(
                            allocation, draw, budgets, draw.floor(request), draw.cap(request), charged, uncapped));
                }
            }
        }
        silentSince = silent;
        return tasks;
    }

    private static long charged(PowerCap cap, OptionalLong enforced) {
        return enforced.equals(OptionalLong.of(cap.getRevision())) ? cap.getWatts() : cap.getChargedWatts();
    }

    /** Returns what each budget needs for the first pending jobs that would start if all caps were at their floors. */
    private Map<String, Long> wanted(ClusterState state, Map<String, BudgetLoad> loads) {
        if (state.pending().isEmpty()
                || loads.values().stream().allMatch(load -> load.wattsAt(0) == load.wattsAt(CappedTask.LEVELS))) {
            return Collections.emptyMap();
        }
        Map<String, Long> atFloors = new TreeMap<>();
        loads.forEach((label, load) -> atFloors.put(
                label,
                load.budget().beside(load.wattsAt(0) + load.budget().load().nominated())));
        PlacementView view = PlacementViews.of(state, NodeSignals.NONE)
                .withDomains(DomainViews.of(state, amount -> atFloors.getOrDefault(amount.label(), amount.free())));
        List<PendingGang> gangs = state.pending().stream()
                .limit(PENDING_MAX)
                .map(pending -> state.job(pending.uid()).orElseThrow().job())
                .map(job -> new PendingGang(
                        job.getUid(),
                        job.getGeneration(),
                        job.getStatus().getAttempt(),
                        state.accelerators().alternatives(job.getSpec()),
                        List.of()))
                .toList();
        return state.domains()
                .needs(
                        state,
                        probe.place(view, gangs).plan().getGangsList().stream()
                                .flatMap(gang -> DomainViews.allocations(state, gang).stream())
                                .toList());
    }

    /** Returns the lower caps and confirmations, followed by the higher caps for which watts are already free. */
    private List<CapChange> changes(List<CappedTask> tasks) {
        List<CapChange> changes = new ArrayList<>();
        List<CapChange> raises = new ArrayList<>();
        Map<String, Long> spent = new TreeMap<>();
        for (CappedTask task : tasks) {
            PowerCap cap = task.allocation().getPowerCap();
            long target = task.capAt(task.budgets().stream()
                    .mapToInt(budget ->
                            levels.getOrDefault(budget.label(), new TreeMap<>()).firstKey())
                    .min()
                    .orElse(CappedTask.LEVELS));
            long more = Math.max(0, task.draw().watts(target) - task.wattsNow());
            if (task.charged() != cap.getChargedWatts()) {
                changes.add(task.order(cap.getWatts()));
            } else if (target < cap.getWatts() || !task.allocation().hasPowerCap()) {
                changes.add(task.order(target));
            } else if (target > cap.getWatts()
                    && !task.silent()
                    && task.budgets().stream()
                            .allMatch(budget -> spent.getOrDefault(budget.label(), 0L) + more <= budget.free())) {
                task.budgets().forEach(budget -> spent.merge(budget.label(), more, Long::sum));
                raises.add(task.order(target));
            }
        }
        changes.addAll(raises);
        return changes.subList(0, Math.min(changes.size(), BudgetLimits.CAPS_PER_COMMAND_MAX));
    }
}
