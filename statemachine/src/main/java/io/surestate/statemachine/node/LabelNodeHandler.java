package io.surestate.statemachine.node;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.LabelOverrides;
import io.surestate.api.v1.Node;
import io.surestate.log.v1.LabelNode;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Sets and removes a node's labels. The changes are kept apart from the agent's labels, so that they outlast it. Idempotent. */
public final class LabelNodeHandler {

    public Outcome decide(StateTransaction txn, LabelNode command) {
        if (!txn.hasLevel(FeatureLevels.NODE_HEALTH)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.NODE_HEALTH);
        }
        return txn.state()
                .node(command.getNode())
                .map(entry -> label(txn, entry.node(), command))
                .orElseGet(() -> Outcomes.rejected(
                        ErrorCode.ERROR_CODE_NOT_FOUND, "node", command.getNode(), "the name of a node"));
    }

    private static Outcome label(StateTransaction txn, Node node, LabelNode command) {
        List<Label> reported = node.getStatus().hasLabelOverrides()
                ? node.getStatus().getLabelOverrides().getReportedList()
                : node.getSpec().getLabelsList();
        LabelOverrides overrides = changed(
                command.getReset()
                        ? LabelOverrides.getDefaultInstance()
                        : node.getStatus().getLabelOverrides(),
                command,
                reported);
        int count = overrides.getSetCount() + overrides.getRemovedCount();
        if (count > NodeLimits.LABEL_OVERRIDES_MAX) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED,
                    "changed labels of node " + node.getName(),
                    Integer.toString(count),
                    "at most " + NodeLimits.LABEL_OVERRIDES_MAX);
        }
        Node.Builder changed = node.toBuilder();
        changed.getSpecBuilder().clearLabels().addAllLabels(reported);
        changed.getStatusBuilder().clearLabelOverrides();
        override(changed, overrides);
        return Outcomes.node(changed.build().equals(node) ? node : txn.put(changed));
    }

    private static LabelOverrides changed(LabelOverrides before, LabelNode command, List<Label> reported) {
        Map<String, Label> set = byKey(before.getSetList());
        Set<String> removed = new TreeSet<>(before.getRemovedList());
        for (Label label : command.getSetList()) {
            set.put(label.getKey(), label);
            removed.remove(label.getKey());
        }
        command.getRemoveList().forEach(set::remove);
        command.getRemoveList().stream().filter(byKey(reported)::containsKey).forEach(removed::add);
        return LabelOverrides.newBuilder()
                .addAllSet(set.values())
                .addAllRemoved(removed)
                .build();
    }

    /** Applies the operator's changes to a node whose spec has the labels of its agent. */
    static void override(Node.Builder node, LabelOverrides overrides) {
        if (overrides.getSetCount() + overrides.getRemovedCount() == 0) {
            return;
        }
        List<Label> reported = node.getSpec().getLabelsList();
        Map<String, Label> labels = byKey(reported);
        overrides.getRemovedList().forEach(labels::remove);
        labels.putAll(byKey(overrides.getSetList()));
        node.getSpecBuilder().clearLabels().addAllLabels(labels.values());
        node.getStatusBuilder()
                .setLabelOverrides(overrides.toBuilder().clearReported().addAllReported(reported));
    }

    private static Map<String, Label> byKey(List<Label> labels) {
        Map<String, Label> sorted = new TreeMap<>();
        labels.forEach(label -> sorted.put(label.getKey(), label));
        return sorted;
    }
}
