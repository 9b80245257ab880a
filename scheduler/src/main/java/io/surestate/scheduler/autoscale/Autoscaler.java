package io.surestate.scheduler.autoscale;

import io.surestate.api.NodePools;
import io.surestate.api.Ranges;
import io.surestate.api.limits.PoolLimits;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.PoolMember;
import io.surestate.api.v1.PoolPhase;
import io.surestate.log.v1.PoolChange;
import io.surestate.log.v1.ScalePool;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.cluster.BackfillReservation;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.statemachine.pool.ScalePoolHandler;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.PoolMembers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which nodes of pools start and stop. It remembers only since when each node has been empty, so a new leader
 * waits a whole idle time. Times are cluster time. Not thread-safe.
 */
public final class Autoscaler {
    /** A forecast changes without a change of the state. */
    private static final long FORECAST_MILLIS = 60_000;

    /**
     * The result of one look at the cluster.
     *
     * @param commands at most one for each pool
     * @param waits by job uid
     * @param nextMillis when to look again even if nothing changes
     */
    public record Decision(List<ScalePool> commands, Map<String, NodeWait> waits, long nextMillis) {}

    /** @param reports of the node's agent by then; a task that came and went between two looks changes them */
    private record Idle(long since, long reports) {}

    private final DefaultScheduler scheduler = DefaultScheduler.probing();
    private final ExpectedDemand forecast;
    private Map<String, Idle> idle = new LinkedHashMap<>();
    private long now;
    private long next;

    public Autoscaler(ExpectedDemand forecast) {
        this.forecast = forecast;
    }

    /** The snapshot that {@link #decide} takes. */
    public static QueueSnapshot snapshot(ClusterQueue queue) {
        return queue.snapshot(job -> true, PoolLimits.JOBS_PER_PASS_MAX);
    }

    /** Its commands must be applied or refused before the next snapshot is taken. */
    public Decision decide(QueueSnapshot queue) {
        now = queue.clusterMillis();
        next = Long.MAX_VALUE;
        List<PoolView> pools = PoolView.of(queue.state());
        followIdle(pools);
        GrowthPass pass = new GrowthPass(queue, pools, scheduler);
        Set<String> needed = new LinkedHashSet<>();
        pass.placed().values().forEach(needed::addAll);
        pass.head().ifPresent(head -> needed.addAll(dueSoon(queue, head, pools)));
        Map<String, Integer> ahead = ForecastSizes.of(queue.state(), pools, forecast);
        List<ScalePool> commands = new ArrayList<>();
        for (PoolView pool : pools) {
            int floor = Math.max(pool.pool().getMinimum(), ahead.getOrDefault(pool.name(), 0));
            if (pool.hardware().isEmpty()
                    && pass.unplaced().stream().anyMatch(job -> NodePools.admits(job.getSpec(), pool.name()))) {
                floor = Math.max(1, floor);
            }
            ScalePool.Builder command = ScalePool.newBuilder();
            expire(pool, command);
            if (!command.getBackoff()) {
                resize(pool, needed, floor, command);
            }
            if (command.getChangesCount() > 0 || command.hasBackoff()) {
                commands.add(command.setPool(pool.name()).build());
            }
            if (pool.pool().getForecast()) {
                next = Math.min(next, now + FORECAST_MILLIS);
            }
        }
        return new Decision(commands, new NodeWaits(queue, pools).of(pass), next);
    }

    /** The change of one node, which applies only while the node is in the phase that it has here. */
    public static PoolChange.Builder change(NodeEntry entry, PoolPhase to) {
        return PoolChange.newBuilder()
                .setNode(entry.node().getName())
                .setFrom(PoolMembers.member(entry))
                .setTo(to);
    }

    /** The reserved nodes of a blocked job boot while the jobs that it waits for end, or else the whole queue would wait for them. */
    private Set<String> dueSoon(QueueSnapshot queue, BackfillReservation head, List<PoolView> pools) {
        long boot = pools.stream().mapToLong(PoolView::bootMillis).max().orElse(0);
        return head.start().isPresent()
                        && isDue(head.start().getAsLong() - queue.state().meta().getWallOffsetMillis() - boot)
                ? head.reserved().nodes()
                : Set.of();
    }

    private void followIdle(List<PoolView> pools) {
        Map<String, Idle> before = idle;
        idle = new LinkedHashMap<>();
        for (PoolView pool : pools) {
            for (NodeEntry entry : pool.in(PoolPhase.POOL_PHASE_ON)) {
                if (ScalePoolHandler.mayStop(entry) && !isLost(entry)) {
                    long reports = entry.node().getStatus().getReportSequence();
                    Idle known = before.get(entry.node().getName());
                    idle.put(
                            entry.node().getName(),
                            known != null && known.reports() == reports ? known : new Idle(now, reports));
                }
            }
        }
    }

    /** Gives up nodes that are lost or take too long, and ends a back-off. */
    private void expire(PoolView pool, ScalePool.Builder command) {
        long backoffUntil = pool.pool().getStatus().getBackoffUntilMillis();
        if (backoffUntil != 0 && isDue(backoffUntil)) {
            command.setBackoff(false);
        }
        long timeout = pool.pool().getBootTimeoutMillis();
        for (NodeEntry entry : pool.members()) {
            PoolMember member = PoolMembers.member(entry);
            boolean starts = member.getPhase() == PoolPhase.POOL_PHASE_STARTING;
            boolean stops = member.getPhase() == PoolPhase.POOL_PHASE_STOPPING && member.getFailedMillis() == 0;
            if ((starts || stops) && isDue(member.getSinceMillis() + timeout)) {
                command.addChanges(change(entry, PoolPhase.POOL_PHASE_STOPPING).setFailed(true))
                        .setError("node " + entry.node().getName() + (starts ? " did not register" : " was not off")
                                + " within " + Ranges.describe(timeout));
                if (starts) {
                    command.setBackoff(true);
                }
            } else if (member.getPhase() == PoolPhase.POOL_PHASE_ON
                    && isLost(entry)
                    && ScalePoolHandler.mayStop(entry)) {
                command.addChanges(change(entry, PoolPhase.POOL_PHASE_STOPPING));
            }
        }
    }

    private void resize(PoolView pool, Set<String> needed, int floor, ScalePool.Builder command) {
        List<NodeEntry> starting = pool.in(PoolPhase.POOL_PHASE_STARTING);
        List<NodeEntry> on = pool.in(PoolPhase.POOL_PHASE_ON).stream()
                .filter(entry -> !isLost(entry))
                .toList();
        Predicate<NodeEntry> isNeeded = entry -> needed.contains(entry.node().getName());
        List<NodeEntry> spare = on.stream()
                .filter(entry -> idle.containsKey(entry.node().getName()) && !isNeeded.test(entry))
                .sorted(Comparator.comparingLong(this::idleSince))
                .toList();
        Map<Boolean, List<NodeEntry>> off = pool.dormant().stream()
                .filter(entry -> PoolMembers.phase(entry) == PoolPhase.POOL_PHASE_OFF)
                .collect(Collectors.partitioningBy(isNeeded));
        List<NodeEntry> forJobs = off.getOrDefault(true, List.of());
        int size = on.size() + starting.size() + forJobs.size();
        int reserve = pool.pool().getWarmReserve();
        long warm = spare.size() + starting.stream().filter(isNeeded.negate()).count();
        long more = Math.max(0, Math.max(floor - size, reserve - warm));
        Stream.concat(
                        forJobs.stream(),
                        off.getOrDefault(false, List.of()).stream().limit(more))
                .forEach(entry -> command.addChanges(change(entry, PoolPhase.POOL_PHASE_STARTING)));
        // The reserve is the nodes that have been empty longest, so that a node that a job has just left stays its
        // time.
        for (int at = spare.size() - 1; at >= 0; at--) {
            NodeEntry entry = spare.get(at);
            if (size > pool.pool().getMaximum()
                    || (size > floor
                            && at >= reserve
                            && isDue(idleSince(entry) + pool.pool().getIdleTimeMillis()))) {
                command.addChanges(change(entry, PoolPhase.POOL_PHASE_STOPPING));
                size--;
            }
        }
    }

    private long idleSince(NodeEntry entry) {
        return Objects.requireNonNull(idle.get(entry.node().getName())).since();
    }

    private static boolean isLost(NodeEntry entry) {
        return entry.node().getStatus().getState() == NodeState.NODE_STATE_LOST;
    }

    /** Remembers a time that is still to come. */
    private boolean isDue(long millis) {
        if (millis > now) {
            next = Math.min(next, millis);
        }
        return millis <= now;
    }
}
