package io.surestate.scheduler.autoscale;

import io.surestate.api.Ranges;
import io.surestate.api.limits.PoolLimits;
import io.surestate.api.v1.BootFault;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.PoolMember;
import io.surestate.api.v1.PoolPhase;
import io.surestate.log.v1.PoolChange;
import io.surestate.log.v1.ScalePool;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.statemachine.pool.ExpectedNodes;
import io.surestate.statemachine.pool.ScalePoolHandler;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.PoolMembers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Decides which nodes of pools start and stop. It remembers only since when each node has been empty, so a new leader
 * waits a whole idle time. Times are cluster time. Not thread-safe.
 */
public final class Autoscaler {
    /** A forecast can change while the state does not, so pools that use one are evaluated at this interval. */
    private static final long FORECAST_MILLIS = 60_000;

    /**
     * The result of one evaluation of the cluster.
     *
     * @param commands at most one command for each pool
     * @param waits what each job waits for, by its uid
     * @param nextMillis when to evaluate again even if nothing changes
     */
    public record Decision(List<ScalePool> commands, Map<String, NodeWait> waits, long nextMillis) {}

    /**
     * Records since when a node has been empty.
     *
     * @param reports the sequence number of the agent's last report, which reveals a task that came and went between
     *     two evaluations
     */
    private record Idle(long since, long reports) {}

    private final DefaultScheduler scheduler = DefaultScheduler.probing();
    private final ExpectedDemand forecast;
    private Map<String, Idle> idle = new LinkedHashMap<>();
    private long now;
    private long next;

    public Autoscaler(ExpectedDemand forecast) {
        this.forecast = forecast;
    }

    /** Returns the snapshot that {@link #decide} takes. */
    public static QueueSnapshot snapshot(ClusterQueue queue) {
        return queue.snapshot(JobFacts::isOwn, PoolLimits.JOBS_PER_PASS_MAX);
    }

    /**
     * Decides which nodes start and stop. The commands must be applied or refused before the next snapshot is taken.
     *
     * @param results the nodes that have the inputs of each job which has yet to copy them, by its uid
     */
    public Decision decide(QueueSnapshot queue, Map<String, Set<String>> results) {
        now = queue.clusterMillis();
        next = Long.MAX_VALUE;
        ClusterState state = queue.state();
        Set<String> resultNodes =
                results.values().stream().flatMap(Set::stream).collect(Collectors.toCollection(TreeSet::new));
        List<PoolView> pools = pools(queue, resultNodes);
        followIdle(state, pools);
        ExpectedNodes expected = new ExpectedNodes(state);
        PoolPower power = new PoolPower(state, pools, expected);
        GrowthPass pass = new GrowthPass(queue, pools, scheduler, expected, power);
        pass.unplaced().forEach(job -> wakeAt(pass.domainWait(job).end().millis()));
        wakeAt(pass.nextChangeMillis());
        Set<String> needed = needed(queue, pass, results, power);
        Map<String, Integer> ahead = ForecastSizes.of(state, pools, forecast);
        List<PoolDemand> demands = new ArrayList<>();
        List<ScalePool> commands = new ArrayList<>();
        for (PoolView pool : pools) {
            PoolDemand demand = new PoolDemand(pool, expected, power.domains());
            demands.add(demand);
            int floor = Math.max(pool.pool().getMinimum(), ahead.getOrDefault(pool.name(), 0));
            if (pass.unplaced().stream().map(Job::getSpec).anyMatch(demand::needsFirstBoot)) {
                floor = Math.max(1, floor);
            }
            ScalePool.Builder command = ScalePool.newBuilder();
            FaultyNodes faulty = new FaultyNodes(pool, expected, pass);
            expire(state, pool, command);
            stopFaulty(pool, faulty, resultNodes, command);
            if (command.getChangesCount() == 0) {
                new PoolResize(pool, needed, power, faulty, this::idleSince, this::wakeAt, now).decide(floor, command);
            }
            if (command.getChangesCount() + command.getRetriedCount() > 0 || command.hasBackoff()) {
                commands.add(command.setPool(pool.name()).build());
            }
            if (pool.pool().getForecast()) {
                next = Math.min(next, now + FORECAST_MILLIS);
            }
        }
        return new Decision(commands, new NodeWaits(queue, demands).of(pass), next);
    }

    /** Where a maximum allows only some members, they are those that the queue would choose among all. */
    private List<PoolView> pools(QueueSnapshot queue, Set<String> resultNodes) {
        ClusterState state = queue.state();
        List<PoolView> pools = PoolView.of(state, resultNodes);
        if (queue.selected().isEmpty() || pools.stream().noneMatch(PoolView::mustChooseDomains)) {
            return pools;
        }
        List<PoolView> whole = pools.stream().map(PoolView::withoutMaximum).toList();
        ExpectedNodes expected = new ExpectedNodes(state);
        Set<String> preferred = new LinkedHashSet<>(resultNodes);
        new GrowthPass(queue, whole, scheduler, expected, new PoolPower(state, whole, expected))
                .placed()
                .values()
                .forEach(preferred::addAll);
        return PoolView.of(state, preferred);
    }

    /**
     * Returns the nodes that jobs need to run on, to copy results from, or for a reservation. Budgets serve them in
     * this order.
     */
    private Set<String> needed(
            QueueSnapshot queue, GrowthPass pass, Map<String, Set<String>> results, PoolPower power) {
        ClusterState state = queue.state();
        Set<String> needed = new LinkedHashSet<>();
        pass.placed().values().forEach(needed::addAll);
        Set<String> wanted = new LinkedHashSet<>();
        results.forEach((uid, nodes) -> {
            boolean starts = pass.placed().containsKey(uid)
                    || state.job(uid)
                            .filter(job -> job.job().getStatus().getPhase() != JobPhase.JOB_PHASE_PENDING)
                            .isPresent();
            nodes.stream()
                    .filter(name -> starts
                            || state.node(name)
                                    .filter(entry -> PoolMembers.phase(entry) != PoolPhase.POOL_PHASE_OFF)
                                    .isPresent())
                    .forEach(wanted::add);
        });
        pass.reservations().filter(head -> head.start().isPresent()).all().forEach(head -> {
            ReservedNodes reserved = new ReservedNodes(queue, head, pass.bootMillis());
            wakeAt(reserved.dueMillis());
            wanted.addAll(reserved.wanted());
        });
        // An idle node of an emptying rack stays on, or it would miss its update.
        state.policy().maintenanceReservations().stream()
                .flatMap(reservation -> reservation.getNodesList().stream())
                .filter(name -> state.node(name)
                        .filter(entry -> PoolMembers.phase(entry) == PoolPhase.POOL_PHASE_ON)
                        .isPresent())
                .forEach(wanted::add);
        for (String name : wanted) {
            Optional<NodeEntry> node = state.node(name);
            if (needed.contains(name) || node.isEmpty()) {
                continue;
            }
            if (power.tryKeepOn(node.get())) {
                needed.add(name);
            }
        }
        return needed;
    }

    /**
     * Stops the empty nodes that are faulty. A node with results that a job needs stays on, since switching it off may
     * lose them.
     */
    private void stopFaulty(PoolView pool, FaultyNodes faulty, Set<String> resultNodes, ScalePool.Builder command) {
        for (NodeEntry entry : pool.in(PoolPhase.POOL_PHASE_ON)) {
            OptionalLong since = idleSince(entry);
            if (since.isPresent() && !resultNodes.contains(entry.node().getName())) {
                Optional<BootFault> fault = faulty.of(entry);
                if (fault.isPresent()) {
                    long dueMillis = since.getAsLong() + faulty.graceMillis();
                    wakeAt(dueMillis);
                    if (dueMillis <= now) {
                        faulty.stop(entry, fault.get(), now, command);
                    }
                }
            }
        }
    }

    /** Begins the change of a node, which applies only while the node is still in its present phase. */
    public static PoolChange.Builder change(NodeEntry entry, PoolPhase to) {
        return PoolChange.newBuilder()
                .setNode(entry.node().getName())
                .setFrom(PoolMembers.member(entry))
                .setTo(to);
    }

    private void followIdle(ClusterState state, List<PoolView> pools) {
        Map<String, Idle> before = idle;
        idle = new LinkedHashMap<>();
        for (PoolView pool : pools) {
            for (NodeEntry entry : pool.in(PoolPhase.POOL_PHASE_ON)) {
                if (ScalePoolHandler.mayStop(state, entry) && !isLost(entry)) {
                    long reports = entry.node().getStatus().getReportSequence();
                    Idle known = before.get(entry.node().getName());
                    idle.put(
                            entry.node().getName(),
                            known != null && known.reports() == reports ? known : new Idle(now, reports));
                }
            }
        }
    }

    /** Stops nodes that are lost or exceed the boot timeout, and ends the backoffs and faults whose time is over. */
    private void expire(ClusterState state, PoolView pool, ScalePool.Builder command) {
        long backoffUntil = pool.pool().getStatus().getBackoffUntilMillis();
        if (backoffUntil != 0) {
            wakeAt(backoffUntil);
            if (backoffUntil <= now) {
                command.setBackoff(false);
            }
        }
        long timeout = pool.pool().getBootTimeoutMillis();
        for (NodeEntry entry : pool.members()) {
            PoolMember member = PoolMembers.member(entry);
            if (member.hasFault()) {
                wakeAt(member.getFault().getRetryMillis());
                if (member.getFault().getRetryMillis() <= now) {
                    command.addRetried(entry.node().getName());
                }
            }
            boolean starts = member.getPhase() == PoolPhase.POOL_PHASE_STARTING;
            boolean stops = member.getPhase() == PoolPhase.POOL_PHASE_STOPPING && member.getFailedMillis() == 0;
            if (starts || stops) {
                wakeAt(member.getSinceMillis() + timeout);
            }
            if ((starts || stops) && member.getSinceMillis() + timeout <= now) {
                command.addChanges(change(entry, PoolPhase.POOL_PHASE_STOPPING).setFailed(true))
                        .setError("node " + entry.node().getName() + (starts ? " did not register" : " was not off")
                                + " within " + Ranges.describe(timeout));
                if (starts) {
                    command.setBackoff(true);
                }
            } else if (member.getPhase() == PoolPhase.POOL_PHASE_ON
                    && isLost(entry)
                    && ScalePoolHandler.mayStop(state, entry)) {
                command.addChanges(change(entry, PoolPhase.POOL_PHASE_STOPPING));
            }
        }
    }

    /** Returns since when the node has been empty, or empty unless it is on and may be switched off. */
    private OptionalLong idleSince(NodeEntry entry) {
        Idle known = idle.get(entry.node().getName());
        return known == null ? OptionalLong.empty() : OptionalLong.of(known.since());
    }

    static boolean isLost(NodeEntry entry) {
        return entry.node().getStatus().getState() == NodeState.NODE_STATE_LOST;
    }

    /** Schedules the next evaluation for this time at the latest, if it lies in the future. */
    private void wakeAt(long millis) {
        if (millis > now) {
            next = Math.min(next, millis);
        }
    }
}
