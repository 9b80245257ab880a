package io.surestate.scheduler.autoscale;

import io.surestate.api.v1.PoolPhase;
import io.surestate.log.v1.ScalePool;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.PoolMembers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Starts and stops the nodes of one pool. The needed nodes are on, and so are the pool's minimum and warm reserve as
 * far as budgets allow.
 *
 * @param idleSince gives since when a node has been empty, or empty unless it is on and may be switched off
 * @param wakeAt schedules an evaluation for a later time
 */
record PoolResize(
        PoolView pool,
        Set<String> needed,
        PoolPower power,
        FaultyNodes faulty,
        Function<NodeEntry, OptionalLong> idleSince,
        LongConsumer wakeAt,
        long now) {

    void decide(int floor, ScalePool.Builder command) {
        List<NodeEntry> starting = pool.in(PoolPhase.POOL_PHASE_STARTING);
        List<NodeEntry> on = pool.in(PoolPhase.POOL_PHASE_ON).stream()
                .filter(entry -> !Autoscaler.isLost(entry))
                .toList();
        List<NodeEntry> spare = withinBudgets(
                on.stream()
                        .filter(entry -> idleSince.apply(entry).isPresent())
                        .sorted(Comparator.comparingLong(this::since)),
                command);
        int warm = spare.size() + withinBudgets(starting.stream(), command).size();
        Map<Boolean, List<NodeEntry>> off = pool.dormant().stream()
                .filter(entry -> PoolMembers.phase(entry) == PoolPhase.POOL_PHASE_OFF)
                .collect(Collectors.partitioningBy(this::isNeeded));
        List<NodeEntry> forJobs = off.getOrDefault(true, List.of());
        int size = on.size() + starting.size() + forJobs.size() - command.getChangesCount();
        int reserve = pool.pool().getWarmReserve();
        forJobs.forEach(entry -> start(entry, command));
        int more = Math.max(floor - size, reserve - warm);
        for (NodeEntry entry : off.getOrDefault(false, List.of())) {
            if (more > 0 && power.tryKeepOn(entry)) {
                start(entry, command);
                more--;
            }
        }
        // The warm reserve consists of the nodes that have been empty longest, so that a node which a job has just left
        // stays on for its idle time.
        for (int at = spare.size() - 1; at >= 0; at--) {
            NodeEntry entry = spare.get(at);
            boolean dispensable = size > floor && at >= reserve;
            long idleUntil = since(entry) + pool.pool().getIdleTimeMillis();
            if (size > pool.pool().getMaximum() || (dispensable && idleUntil <= now)) {
                stop(entry, command);
                size--;
            } else if (dispensable) {
                wakeAt.accept(idleUntil);
            }
        }
    }

    /**
     * Stops the nodes that no job needs and the budgets cannot power, and returns the other nodes that no job needs.
     */
    private List<NodeEntry> withinBudgets(Stream<NodeEntry> nodes, ScalePool.Builder command) {
        List<NodeEntry> kept = new ArrayList<>();
        for (NodeEntry entry : nodes.filter(node -> !isNeeded(node)).toList()) {
            if (power.tryKeepOn(entry)) {
                kept.add(entry);
            } else {
                stop(entry, command);
            }
        }
        return kept;
    }

    private void start(NodeEntry entry, ScalePool.Builder command) {
        if (power.tryStart(entry)) {
            command.addChanges(Autoscaler.change(entry, PoolPhase.POOL_PHASE_STARTING));
        }
    }

    private void stop(NodeEntry entry, ScalePool.Builder command) {
        Optional.of(entry)
                .filter(NodeEntry::registered)
                .flatMap(faulty::atStop)
                .ifPresentOrElse(
                        fault -> faulty.stop(entry, fault, now, command),
                        () -> command.addChanges(Autoscaler.change(entry, PoolPhase.POOL_PHASE_STOPPING)));
    }

    private boolean isNeeded(NodeEntry entry) {
        return needed.contains(entry.node().getName());
    }

    private long since(NodeEntry entry) {
        return idleSince.apply(entry).orElseThrow();
    }
}
