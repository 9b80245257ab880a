package io.surestate.api.node;

import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeStatusOrBuilder;
import io.surestate.api.v1.Resources;
import java.util.Optional;

/**
 * The node conditions under which a task gets no amount of a fabric pool. Other tasks still run on the node. The ledger checks this, so
 * a change needs a feature level.
 */
public final class AttachConditions {
    /** An attach has failed a short time ago. */
    public static final String ATTACH = "attach";
    /** A detach keeps failing. */
    public static final String DETACH = "detach";

    private AttachConditions() {}

    /** Returns the first of these conditions that a node has. */
    public static Optional<NodeCondition> of(NodeStatusOrBuilder status) {
        for (NodeCondition condition : status.getConditionsList()) {
            if (condition.getName().equals(ATTACH) || condition.getName().equals(DETACH)) {
                return Optional.of(condition);
            }
        }
        return Optional.empty();
    }

    /** Returns the condition that keeps a task with this request off a node. */
    public static Optional<NodeCondition> blocking(NodeStatusOrBuilder status, Resources request) {
        return concern(request) ? of(status) : Optional.empty();
    }

    /** Returns whether a task with this request needs the attach hook. */
    public static boolean concern(Resources request) {
        return request.getPooledMemoryBytes() > 0 || request.getPooledStorageBytes() > 0 || request.hasSharedVolume();
    }
}
