package io.surestate.scheduler.maintenance;

import io.surestate.api.HostRanges;
import io.surestate.api.Ranges;
import io.surestate.api.v1.BatchPhase;
import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.MaintenanceBatch;
import io.surestate.api.v1.NodeBaseline;
import io.surestate.statemachine.health.Remediation;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;

/** Takes a batch from the start of its repair to its return or its failure. It edits the batch, and is used for one step. */
record BatchRepair(Moment at, MaintenanceBatch.Builder batch, NodeChanges changes) {
    /** After a rack has booted, its trays need a while to register with the fabric, and its checks to notice that. */
    private static final long SETTLE_MILLIS = 10 * 60_000;

    /** Orders the repair of the nodes that are up. The others stay cordoned, since they would return with the old software. */
    void begin(Occupancy occupancy) {
        for (NodeEntry node : occupancy.nodes()) {
            if (Occupancy.isDown(node)) {
                changes.leaveCordoned(node.node().getName(), "not updated, since it was down");
            } else {
                batch.addBaselines(NodeFaults.baseline(node));
                changes.repair(node.node().getName());
            }
        }
        if (batch.getStartedMillis() == 0) {
            batch.setStartedMillis(at.now());
        }
        restart();
    }

    /** Runs the hook again on those nodes of a failed batch that are still unhealthy. */
    void retry() {
        dropSkipped();
        for (String name : regressions().keySet()) {
            at.node(name).filter(Remediation::canBeRepaired).ifPresent(node -> changes.repair(name));
        }
        restart();
    }

    private void restart() {
        batch.setPhase(BatchPhase.BATCH_PHASE_REPAIRING)
                .setRepairStartedMillis(at.now())
                .setPhaseMillis(at.clusterMillis())
                .clearRepairEndedMillis()
                .clearHealthyMillis()
                .clearFinishedMillis()
                .clearMessage();
    }

    /** Takes in what the nodes have reported. */
    void follow() {
        dropSkipped();
        if (batch.getPhase() == BatchPhase.BATCH_PHASE_REPAIRING) {
            followHooks();
        }
        if (batch.getPhase() == BatchPhase.BATCH_PHASE_CHECKING) {
            check();
        }
    }

    private void dropSkipped() {
        List<NodeBaseline> before = List.copyOf(batch.getBaselinesList());
        batch.clearBaselines();
        for (NodeBaseline baseline : before) {
            if (at.node(baseline.getNode()).isPresent()) {
                batch.addBaselines(baseline);
            } else {
                changes.leaveCordoned(baseline.getNode(), "skipped during its repair");
            }
        }
    }

    private void followHooks() {
        Map<String, String> failures = problems((node, before) -> NodeFaults.hookFailure(node));
        Map<String, String> unfinished = problems((node, before) -> Optional.of("its repair has not ended within "
                        + Ranges.describe(at.maintenance().getTimeoutMillis()))
                .filter(text -> isInRepair(node)));
        if (!failures.isEmpty()) {
            fail(failures);
        } else if (unfinished.isEmpty()) {
            batch.setPhase(BatchPhase.BATCH_PHASE_CHECKING)
                    .setRepairEndedMillis(at.now())
                    .setPhaseMillis(at.clusterMillis());
        } else if (at.clusterMillis() - batch.getPhaseMillis()
                >= at.maintenance().getTimeoutMillis()) {
            fail(unfinished);
        } else {
            batch.setMessage("the repair hook runs on " + HostRanges.of(List.copyOf(unfinished.keySet())));
        }
    }

    private static boolean isInRepair(NodeEntry node) {
        return node.node().getStatus().getHealth().getRepairId() != 0;
    }

    private void check() {
        Map<String, String> regressions = regressions();
        // A node that is only suspected fails nothing, however long the batch has been checked.
        Map<String, String> doubts = regressions.isEmpty()
                ? problems((node, before) -> Optional.of("it does not answer").filter(text -> !node.ready()))
                : regressions;
        if (doubts.isEmpty()) {
            stayHealthy();
        } else if (!regressions.isEmpty()
                && at.clusterMillis() - batch.getPhaseMillis()
                        >= Math.min(SETTLE_MILLIS, at.maintenance().getTimeoutMillis())) {
            fail(regressions);
        } else {
            batch.clearHealthyMillis().setMessage(describe(doubts));
        }
    }

    private void stayHealthy() {
        batch.clearMessage();
        if (batch.getHealthyMillis() == 0) {
            batch.setHealthyMillis(at.clusterMillis());
        }
        if (at.clusterMillis() - batch.getHealthyMillis() >= at.maintenance().getStableAfterMillis()) {
            finish();
        }
    }

    /** Marks the batch as done, also if none of its nodes is left to repair. */
    void finish() {
        Set<String> missed = new TreeSet<>(batch.getNodesList());
        batch.getBaselinesList().forEach(updated -> missed.remove(updated.getNode()));
        batch.setPhase(BatchPhase.BATCH_PHASE_DONE)
                .setFinishedMillis(at.now())
                .addAllMissed(missed)
                .clearHealthyMillis()
                .clearPhaseMillis()
                .clearBaselines()
                .clearFailed()
                .clearMessage();
    }

    private void fail(Map<String, String> problems) {
        batch.setPhase(BatchPhase.BATCH_PHASE_FAILED)
                .setFinishedMillis(at.now())
                .clearFailed()
                .addAllFailed(problems.keySet())
                .setMessage(describe(problems));
    }

    /** Leaves those nodes of a failed batch cordoned that are not known to be healthy. */
    void abandon() {
        dropSkipped();
        problems((node, before) -> isInRepair(node)
                        ? Optional.of("its repair had not ended")
                        : NodeFaults.regression(node, before))
                .keySet()
                .forEach(node -> changes.leaveCordoned(node, "unhealthy after its repair"));
    }

    /** Keeps the nodes cordoned whose repair has begun. */
    void keepClosed() {
        Cordon.Builder cordon = at.cordon();
        if (batch.getPhase() == BatchPhase.BATCH_PHASE_FAILED) {
            cordon.setReason("maintenance " + at.maintenance().getName() + " has failed: " + batch.getMessage());
        }
        batch.getBaselinesList().forEach(node -> changes.keep(node.getNode(), cordon.build()));
    }

    private Map<String, String> regressions() {
        return problems(NodeFaults::regression);
    }

    private Map<String, String> problems(BiFunction<NodeEntry, NodeBaseline, Optional<String>> test) {
        Map<String, String> problems = new TreeMap<>();
        for (NodeBaseline before : batch.getBaselinesList()) {
            at.node(before.getNode())
                    .flatMap(node -> test.apply(node, before))
                    .ifPresent(problem -> problems.put(before.getNode(), problem));
        }
        return problems;
    }

    private static String describe(Map<String, String> problems) {
        Map.Entry<String, String> first = problems.entrySet().iterator().next();
        return "node " + first.getKey() + (problems.size() == 1 ? "" : " (and " + (problems.size() - 1) + " more)")
                + ": " + first.getValue();
    }
}
