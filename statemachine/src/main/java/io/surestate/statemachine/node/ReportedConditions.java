package io.surestate.statemachine.node;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeConditionList;
import io.surestate.api.v1.NodeStatus;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.failure.NodeStarts;
import java.util.TreeMap;

/** Applies the node conditions reported by an agent. Stateless. */
final class ReportedConditions {
    private ReportedConditions() {}

    /** Replaces the conditions that the agent reported before; one that persists keeps its start time. */
    static void replace(StateTransaction txn, NodeStatus.Builder status, NodeConditionList reported) {
        long nowMillis = txn.timestampMillis();
        if (reported.hasDataSetRoom() && txn.hasLevel(FeatureLevels.DATA_SET_ROOM)) {
            status.setDataSetRoom(reported.getDataSetRoom());
        }
        TreeMap<String, NodeCondition> before = new TreeMap<>();
        status.getConditionsList().forEach(condition -> before.put(condition.getName(), condition));
        TreeMap<String, NodeCondition> now = new TreeMap<>();
        for (NodeCondition condition : reported.getConditionsList()) {
            NodeCondition known = before.getOrDefault(condition.getName(), NodeCondition.getDefaultInstance());
            now.put(
                    condition.getName(),
                    condition.toBuilder()
                            .setSinceMillis(known.getName().isEmpty() ? nowMillis : known.getSinceMillis())
                            .build());
        }
        while (now.size() > NodeLimits.CONDITIONS_PER_NODE_MAX) {
            now.pollLastEntry();
        }
        NodeStarts.condition(status).ifPresent(kept -> now.put(kept.getName(), kept));
        status.clearConditions().addAllConditions(now.values());
    }
}
