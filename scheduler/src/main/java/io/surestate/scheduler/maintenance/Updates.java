package io.surestate.scheduler.maintenance;

import io.surestate.api.v1.MaintenanceBatch;
import io.surestate.api.v1.NodeHealth;
import io.surestate.api.v1.NodeUpdate;
import io.surestate.api.v1.UpdateState;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Keeps the record of each node in a batch. Only the result that a node has reported for this maintenance's order passes it. */
record Updates(Moment at, MaintenanceBatch.Builder batch) {
    /** Gives each node a record, which says that it is missed until its repair is ordered. */
    void begin() {
        batch.getNodesList().forEach(node -> batch.addUpdatesBuilder().setNode(node));
        batch.getNodesList().forEach(node -> miss(node, at.node(node).isPresent() ? "it was down" : whyGone(node)));
    }

    void order(String node) {
        of(node).setState(UpdateState.UPDATE_STATE_ORDERED).clearMessage();
    }

    /** Records that a node was skipped or removed after its order. */
    void drop(String node) {
        String failure = of(node).getMessage();
        miss(node, whyGone(node) + " during its repair" + (failure.isEmpty() ? "" : "; " + failure));
    }

    private String whyGone(String node) {
        return at.state().node(node).isPresent() ? "it was skipped" : "it was removed";
    }

    private void miss(String node, String why) {
        of(node).setState(UpdateState.UPDATE_STATE_MISSED).setMessage(why);
    }

    /** Takes in the results of the repairs that have ended. */
    void follow() {
        for (String node : nodes(UpdateState.UPDATE_STATE_ORDERED)) {
            at.node(node)
                    .map(entry -> entry.node().getStatus().getHealth())
                    .filter(health ->
                            !health.getMaintenance().equals(at.maintenance().getName()))
                    .map(this::failure)
                    .ifPresent(failure -> of(node).setMessage(failure)
                            .setState(
                                    failure.isEmpty()
                                            ? UpdateState.UPDATE_STATE_PASSED
                                            : UpdateState.UPDATE_STATE_FAILED));
        }
    }

    private String failure(NodeHealth health) {
        if (!health.getMaintenanceResult()
                .getMaintenance()
                .equals(at.maintenance().getName())) {
            return health.getRepairsMax() == 0
                    ? "it has lost its repair hook"
                    : "its repair has ended without a result";
        }
        String error = health.getMaintenanceResult().getError();
        return error.isEmpty() ? "" : "the repair hook failed: " + error;
    }

    List<String> nodes(UpdateState state) {
        return List.copyOf(messages(state).keySet());
    }

    /** Maps each node in this state to its message. */
    Map<String, String> messages(UpdateState state) {
        Map<String, String> messages = new TreeMap<>();
        batch.getUpdatesList().stream()
                .filter(update -> update.getState() == state)
                .forEach(update -> messages.put(update.getNode(), update.getMessage()));
        return messages;
    }

    private NodeUpdate.Builder of(String node) {
        return batch.getUpdatesBuilder(Collections.binarySearch(batch.getNodesList(), node));
    }
}
