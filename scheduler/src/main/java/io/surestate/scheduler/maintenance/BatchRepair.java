package io.surestate.scheduler.maintenance;

import io.surestate.api.HostRanges;
import io.surestate.api.Ranges;
import io.surestate.api.v1.BatchPhase;
import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.MaintenanceBatch;
import io.surestate.api.v1.NodeBaseline;
import io.surestate.api.v1.UpdateState;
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

    /** Orders the repair of the nodes that are up.  */
    void begin(Occupancy occupancy) {
        beginUpdates();
        for (NodeEntry node : occupancy.nodesUp()) {
            batch.addBaselines(NodeFaults.baseline(node));
            order(node.node().getName());
        }
        if (batch.getStartedMillis() == 0) {
            batch.setStartedMillis(at.now());
        }
        restart();
    }

    /** A node that is down stays cordoned, since it would return with the old software. So does a skipped one, unless its pool has it off. */
    private void beginUpdates() {
        updates().begin();
        for (String name : batch.getNodesList()) {
            at.state()
                    .node(name)
                    .filter(node ->
                            Occupancy.isDown(node) && (at.node(name).isPresent() || !Outage.isSwitchedOff(node)))
                    .ifPresent(node -> changes.leaveCordoned(name, "not updated, since it was down"));
        }
    }

    /** Runs the hook again on those nodes of a failed batch whose hook has failed, or that are still unhealthy. */
    void retry() {
        Set<String> again = new TreeSet<>(regressions().keySet());
        again.addAll(updates().nodes(UpdateState.UPDATE_STATE_FAILED));
        for (String name : again) {
            at.node(name).filter(Remediation::canBeRepaired).ifPresent(node -> order(name));
        }
        restart();
    }

    private void order(String node) {
        updates().order(node);
        changes.repair(node);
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

    /** Takes in what the nodes have reported, also after the batch has failed. */
    void follow() {
        updates().follow();
        dropSkipped();
        if (batch.getPhase() == BatchPhase.BATCH_PHASE_FAILED) {
            followFailures();
        }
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
                updates().drop(baseline.getNode());
                changes.leaveCordoned(baseline.getNode(), "skipped during its repair");
            }
        }
    }

    /** The first hook that fails stops the batch, so the other hooks may fail later. */
    private void followFailures() {
        Map<String, String> failures = updates().messages(UpdateState.UPDATE_STATE_FAILED);
        if (!batch.getFailedList().containsAll(failures.keySet())) {
            fail(failures);
        }
    }

    private void followHooks() {
        Map<String, String> failures = updates().messages(UpdateState.UPDATE_STATE_FAILED);
        Map<String, String> unfinished = updates().messages(UpdateState.UPDATE_STATE_ORDERED);
        if (!failures.isEmpty()) {
            fail(failures);
        } else if (unfinished.isEmpty()) {
            batch.setPhase(BatchPhase.BATCH_PHASE_CHECKING)
                    .setRepairEndedMillis(at.now())
                    .setPhaseMillis(at.clusterMillis());
        } else if (at.clusterMillis() - batch.getPhaseMillis()
                >= at.maintenance().getTimeoutMillis()) {
            String late = "its repair has not ended within "
                    + Ranges.describe(at.maintenance().getTimeoutMillis());
            unfinished.replaceAll((node, none) -> late);
            fail(unfinished);
        } else {
            batch.setMessage("the repair hook runs on " + HostRanges.of(List.copyOf(unfinished.keySet())));
        }
    }

    private void check() {
        Map<String, String> regressions = regressions();
        // A node that is only suspected fails nothing, however long the batch has been checked.
        Map<String, String> doubts = regressions.isEmpty()
                ? problems((node, before) -> Optional.of("it does not answer").filter(text -> !node.ready()))
                : regressions;
        if (doubts.isEmpty()) {
            stayHealthy();
        } else if (!regressions.isEmpty() && at.clusterMillis() - batch.getPhaseMillis() >= at.settleMillis()) {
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
        if (batch.getUpdatesCount() == 0) {
            beginUpdates();
        }
        batch.setPhase(BatchPhase.BATCH_PHASE_DONE)
                .setFinishedMillis(at.now())
                .addAllMissed(updates().nodes(UpdateState.UPDATE_STATE_MISSED))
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

    /** Leaves those nodes of a failed batch cordoned that are not known to be updated and healthy. */
    void abandon() {
        regressions().keySet().forEach(node -> changes.leaveCordoned(node, "unhealthy after its repair"));
        updates().messages(UpdateState.UPDATE_STATE_FAILED).forEach(changes::leaveCordoned);
        updates()
                .nodes(UpdateState.UPDATE_STATE_ORDERED)
                .forEach(node -> changes.leaveCordoned(node, "its repair had not ended"));
    }

    /** Keeps the nodes cordoned whose repair has begun. */
    void keepClosed() {
        Cordon.Builder cordon = at.cordon();
        if (batch.getPhase() == BatchPhase.BATCH_PHASE_FAILED) {
            cordon.setReason("maintenance " + at.maintenance().getName() + " has failed: " + batch.getMessage());
        }
        batch.getBaselinesList().forEach(node -> changes.keep(node.getNode(), cordon.build()));
    }

    private Updates updates() {
        return new Updates(at, batch);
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
