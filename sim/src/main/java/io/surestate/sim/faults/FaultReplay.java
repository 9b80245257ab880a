package io.surestate.sim.faults;

import io.surestate.api.v1.LossCause;
import io.surestate.api.v1.LossStatement;
import io.surestate.scheduler.losses.LossTally;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Runs one gang through a fault trace. The job has only its own nodes and spares: a repaired node becomes a spare, and with
 * too few healthy nodes the job waits. Each fault of a member costs the work since the last checkpoint, the time to detect
 * it, and a restart. Single use.
 */
public final class FaultReplay {
    private static final int NODES_LISTED = 10;
    private static final long MILLI = 1_000;

    private final Setting setting;
    private final LossTally tally = new LossTally();
    private final GangLayout layout;

    /** By node, its open faults, and since when it has had any. */
    private final Map<String, Integer> faults = new HashMap<>();

    private final Map<String, Long> downSince = new HashMap<>();
    private Phase phase = Phase.STARTING;
    private long phaseSince;
    private long now;

    /** The node whose fault stopped the job last. */
    private String culprit = "";

    private long workMillis;
    private int restarts;

    private enum Phase {
        STARTING,
        RUNNING,
        HANGING,
        WAITING
    }

    /**
     * The assumptions of one replay. Times are milliseconds.
     *
     * @param nodes of the traced cluster, with those that never failed
     * @param gang nodes that the job runs on
     * @param interval of work between two checkpoints
     * @param saving for which a checkpoint pauses the job
     * @param detection from a fault until the gang is stopped
     * @param restart from then until it works again
     * @param racks is empty if any spare can replace any node
     */
    public record Setting(
            int nodes,
            int devicesPerNode,
            int gang,
            int spares,
            long interval,
            long saving,
            long detection,
            long restart,
            Optional<Racks> racks) {

        /** Returns how many racks the job leaves empty while no node is down. */
        public int spareRacks() {
            return racks.map(size -> (gang + spares) / size.nodes() - gang / size.sliceNodes() / size.slices())
                    .orElse(0);
        }
    }

    /** The racks that the job's nodes and spares fill. Each slice of the job must lie in one. */
    public record Racks(int nodes, int sliceNodes) {
        /** Returns how many slices a rack holds. */
        public int slices() {
            return nodes / sliceNodes;
        }
    }

    /**
     * What became of the job.
     *
     * @param effective the share of the time in which it did work that was kept
     */
    public record Outcome(LossStatement losses, double effective, int restarts) {}

    private FaultReplay(Setting setting, List<String> nodes) {
        this.setting = setting;
        this.layout =
                new GangLayout(nodes, setting.racks().orElse(new Racks(nodes.size(), setting.gang())), setting.gang());
    }

    public static Outcome of(FaultTrace trace, Setting setting) {
        return new FaultReplay(setting, chooseNodes(trace, setting)).play(trace);
    }

    /** Spreads the trace's nodes evenly among those that never failed, so that any part of the cluster has its share of them. */
    private static List<String> chooseNodes(FaultTrace trace, Setting setting) {
        List<String> nodes = new ArrayList<>();
        long traced = trace.nodes().size();
        for (int at = 0; at < setting.gang() + setting.spares(); at++) {
            int before = (int) (at * traced / setting.nodes());
            nodes.add(
                    (at + 1) * traced / setting.nodes() > before ? trace.nodes().get(before) : "\0" + at);
        }
        return nodes;
    }

    private Outcome play(FaultTrace trace) {

        replaceMembers();
        for (FaultTrace.Event event : trace.events()) {
            advanceTo(event.millis());
            if (layout.has(event.node())) {
                apply(event);
            }
        }
        if (phase == Phase.RUNNING) {
            endRun(LossCause.LOSS_CAUSE_WORK);
        }
        downSince.forEach((node, since) -> add(LossCause.LOSS_CAUSE_DOWN, node, 1, now - since));
        return new Outcome(
                tally.statement(0, now, NODES_LISTED)
                        .clearStartMillis()
                        .clearEndMillis()
                        .build(),
                (double) workMillis / now,
                restarts);
    }

    private void add(LossCause cause, String node, long nodes, long millis) {
        tally.add(cause, node, nodes * setting.devicesPerNode() * MILLI * millis);
    }

    private void enter(Phase next) {
        phase = next;
        phaseSince = now;
    }

    private void advanceTo(long time) {
        while (true) {
            long phaseEnd = switch (phase) {
                case STARTING -> phaseSince + setting.restart();
                case HANGING -> phaseSince + setting.detection();
                case RUNNING, WAITING -> Long.MAX_VALUE;
            };
            pass(Math.min(time, phaseEnd) - now);
            if (phaseEnd > time) {
                return;
            } else if (phase == Phase.STARTING) {
                enter(Phase.RUNNING);
            } else {
                replaceMembers();
            }
        }
    }

    /** The time of a run is counted at its end, when it is known how much was kept. */
    private void pass(long millis) {
        now += millis;
        add(LossCause.LOSS_CAUSE_SPARE, "", layout.spares(), millis);
        switch (phase) {
            case STARTING -> add(LossCause.LOSS_CAUSE_START_UP, culprit, layout.members(), millis);
            case HANGING -> add(LossCause.LOSS_CAUSE_STALL, culprit, layout.members(), millis);
            case WAITING -> add(LossCause.LOSS_CAUSE_FREE_WHILE_WAITING, culprit, layout.members(), millis);
            case RUNNING -> {}
        }
    }

    private void replaceMembers() {
        enter(layout.complete() ? Phase.STARTING : Phase.WAITING);
    }

    private void apply(FaultTrace.Event event) {
        String node = event.node();
        int open = faults.merge(node, event.starts() ? 1 : -1, Integer::sum);
        if (event.starts() && open == 1) {
            downSince.put(node, now);
            if (layout.fail(node)) {
                memberFails(node);
            }
        } else if (open == 0) {
            add(LossCause.LOSS_CAUSE_DOWN, node, 1, now - Objects.requireNonNull(downSince.remove(node)));
            layout.repair(node);
            if (phase == Phase.WAITING) {
                replaceMembers();
            }
        }
    }

    private void memberFails(String node) {
        if (phase == Phase.RUNNING || phase == Phase.STARTING) {
            culprit = node;
            restarts++;
            if (phase == Phase.RUNNING) {
                endRun(LossCause.LOSS_CAUSE_LOST_WORK);
            }
            enter(Phase.HANGING);
        }
    }

    /** @param unsaved the cause of the time since the last checkpoint */
    private void endRun(LossCause unsaved) {
        long checkpoints = (now - phaseSince) / (setting.interval() + setting.saving());
        long rest = (now - phaseSince) % (setting.interval() + setting.saving());
        boolean kept = unsaved == LossCause.LOSS_CAUSE_WORK;
        add(LossCause.LOSS_CAUSE_WORK, "", setting.gang(), checkpoints * setting.interval());
        add(LossCause.LOSS_CAUSE_STALL, "", setting.gang(), checkpoints * setting.saving());
        add(unsaved, kept ? "" : culprit, setting.gang(), rest);
        workMillis += checkpoints * setting.interval() + (kept ? rest : 0);
    }
}
