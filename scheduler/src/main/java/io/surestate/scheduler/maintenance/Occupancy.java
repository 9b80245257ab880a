package io.surestate.scheduler.maintenance;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.Names;
import io.surestate.api.task.PlannedStops;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.MaintenanceBatchOrBuilder;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.PoolPhase;
import io.surestate.scheduler.cluster.usage.LastEnds;
import io.surestate.statemachine.health.Remediation;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Describes what keeps one batch from its repair. Times are timestamps. Immutable. */
final class Occupancy {
    /** A job that must move has at least this long to find other nodes, before it is requeued. */
    static final long MOVE_MILLIS = 5 * 60_000;

    private final Moment at;
    private final List<NodeEntry> nodes;
    private final List<Occupant> occupants;
    private final long lastEnd;
    private final long emptyBy;
    private final boolean hasNodesDown;
    private final Optional<String> returning;
    private final boolean canBeRepaired;

    /** An allocation leaves its node in one of these ways. */
    enum Exit {
        /** The maintenance waits for its end. */
        END,
        /** The maintenance waits too, and its scheduler may not know of reservations. */
        EXTERNAL,
        /** Its job saves its work when it is stopped. */
        CHECKPOINT,
        /** Its service replaces it. */
        REPLACEMENT
    }

    record Occupant(Allocation allocation, Exit exit, long end) {
        boolean isAwaited() {
            return exit == Exit.END || exit == Exit.EXTERNAL;
        }
    }

    Occupancy(Moment at, MaintenanceBatchOrBuilder batch) {
        this.at = at;
        this.nodes = at.nodes(batch);
        this.occupants = nodes.stream()
                .filter(node -> !isDown(node))
                .flatMap(node -> node.allocations().stream())
                .map(held -> new Occupant(held, exit(at, held), LastEnds.of(at.state(), held, at.now())))
                .toList();
        this.lastEnd = occupants.stream()
                .filter(Occupant::isAwaited)
                .mapToLong(Occupant::end)
                .reduce(at.now(), Math::max);
        this.emptyBy =
                occupants.stream().anyMatch(this::mustMove) ? Math.max(lastEnd, at.now() + MOVE_MILLIS) : lastEnd;
        this.hasNodesDown = nodes.stream().anyMatch(Occupancy::isDown);
        this.returning = new Outage(at, nodes).recent();
        this.canBeRepaired = obstacle().isEmpty()
                && returning.isEmpty()
                && nodesUp().stream().allMatch(Remediation::canBeRepaired);
    }

    private static Exit exit(Moment at, Allocation allocation) {
        Optional<JobEntry> entry = at.state().job(allocation.getTask().getJobUid());
        Optional<Job> held = entry.map(JobEntry::job);
        // A cordon would keep a job from taking its turn, although the reservation has admitted it.
        if (!allocation.getHold().isEmpty()
                && held.filter(job -> job.getStatus().getTurn().getHold().equals(allocation.getHold()))
                        .isPresent()) {
            return Exit.END;
        }
        if (held.isEmpty() || !held.get().getSpec().getScheduler().equals(Names.SCHEDULER_DEFAULT)) {
            return Exit.EXTERNAL;
        }
        if (held.get().hasReplicaOf()) {
            return Exit.REPLACEMENT;
        }
        JobSpec spec = held.get().getSpec();
        boolean saves = PlannedStops.loseNoWork(held.get(), entry.get().tasks());
        // After a requeue, nothing leads a job with savesState back to its node.
        boolean mustStay = spec.getNoRequeue()
                || (spec.hasSavesState()
                        && held.get().getStatus().getCheckpointLocation().getLocal())
                || spec.getIgnoreCordons()
                || spec.getGroupsList().stream().anyMatch(BatchSupervisor::forbidsRequeue);
        return at.maintenance().getMoveJobs() && saves && !mustStay ? Exit.CHECKPOINT : Exit.END;
    }

    /** A suspected node is not down, since it may only have missed some heartbeats. */
    static boolean isDown(NodeEntry node) {
        NodeStatus status = node.node().getStatus();
        boolean switchedOff = status.hasPoolMember() && status.getPoolMember().getPhase() != PoolPhase.POOL_PHASE_ON;
        return switchedOff || (!node.ready() && status.getState() != NodeState.NODE_STATE_SUSPECTED);
    }

    /** Returns the nodes that are neither skipped nor removed. */
    List<NodeEntry> nodes() {
        return nodes;
    }

    List<NodeEntry> nodesUp() {
        return nodes.stream().filter(node -> !isDown(node)).toList();
    }

    boolean isReturning() {
        return returning.isPresent();
    }

    boolean hasNodesDown() {
        return hasNodesDown;
    }

    List<Occupant> occupants() {
        return occupants;
    }

    /** Returns when the last job ends that does not move, or {@link LastEnds#NEVER}. */
    long lastEnd() {
        return lastEnd;
    }

    /** Returns whether it would stay longer than the jobs that the maintenance waits for. */
    boolean mustMove(Occupant occupant) {
        return !occupant.isAwaited() && occupant.end() > lastEnd;
    }

    /** Returns when the batch should be empty at the latest, or {@link LastEnds#NEVER}. */
    long emptyBy() {
        return emptyBy;
    }

    /** Says why no repair could begin even if the batch were empty. */
    Optional<String> obstacle() {
        return new Outage(at, nodes)
                .ofMostNodes()
                .or(() -> nodes.stream()
                        .filter(node -> node.ready()
                                && node.node().getStatus().getHealth().getRepairsMax() == 0)
                        .findFirst()
                        .map(node -> waitsFor(node, "has no repair hook")));
    }

    boolean canBeRepaired() {
        return canBeRepaired;
    }

    /** Says what an emptying batch waits for. The text changes rarely, since each change is a log entry. */
    String describe() {
        return occupants.stream()
                .max(Comparator.comparing(Occupant::isAwaited).thenComparingLong(Occupant::end))
                .map(this::describe)
                .or(() -> returning)
                .or(() -> nodesUp().stream()
                        .filter(node -> !Remediation.canBeRepaired(node))
                        .findFirst()
                        .map(node -> waitsFor(node, node.ready() ? "is in another repair" : "does not answer")))
                .orElse("");
    }

    private String describe(Occupant last) {
        Optional<Job> job =
                at.state().job(last.allocation().getTask().getJobUid()).map(JobEntry::job);
        if (job.isEmpty()) {
            return "waits for the owner of allocation " + last.allocation().getId() + " to release it";
        }
        String name = job.get().getTenant() + "/" + job.get().getName();
        return switch (last.exit()) {
            case REPLACEMENT -> "waits for its service to replace " + name;
            case CHECKPOINT -> "moves job " + name;
            case END, EXTERNAL ->
                "waits for job " + name + (last.end() == LastEnds.NEVER ? ", which has no time limit" : "");
        };
    }

    static String waitsFor(NodeEntry node, String why) {
        return "waits for node " + node.node().getName() + ", which " + why;
    }
}
