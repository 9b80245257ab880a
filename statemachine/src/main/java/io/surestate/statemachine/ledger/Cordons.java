package io.surestate.statemachine.ledger;

import io.surestate.api.Words;
import io.surestate.api.v1.Cordon;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.stream.Collectors;

/** Describes cordons and drains in messages, and says which jobs are exempt from them. */
public final class Cordons {
    private static final int REASONS_SHOWN = 3;

    private Cordons() {}

    /** {@code draining (kernel upgrade)}. */
    public static String describe(Cordon cordon) {
        return (cordon.getDrain() ? "draining" : "cordoned")
                + (cordon.getReason().isEmpty() ? "" : " (" + cordon.getReason() + ")");
    }

    /** {@code 2 nodes cordoned (kernel upgrade)}; empty = none is. A pool explains the nodes that it stops by itself. */
    public static String describe(ClusterState state) {
        List<NodeEntry> cordoned = state.cordonedNodes().stream()
                .filter(entry -> !entry.node().getStatus().getCordon().getPool())
                .toList();
        if (cordoned.isEmpty()) {
            return "";
        }
        String reasons = cordoned.stream()
                .map(entry -> entry.node().getStatus().getCordon().getReason())
                .filter(reason -> !reason.isEmpty())
                .distinct()
                .limit(REASONS_SHOWN)
                .collect(Collectors.joining("; "));
        return Words.counted(cordoned.size(), "node") + " cordoned" + (reasons.isEmpty() ? "" : " (" + reasons + ")");
    }

    /** Returns whether this live job may start on cordoned nodes, and stay on drained ones. */
    public static boolean areIgnoredBy(ClusterState state, String jobUid) {
        return state.meta().getFeatureLevel() >= FeatureLevels.IGNORED_CORDONS
                && state.job(jobUid)
                        .filter(entry -> entry.job().getSpec().getIgnoreCordons())
                        .isPresent();
    }
}
