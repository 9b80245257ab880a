package io.surestate.api.node;

import io.surestate.api.DeviceCondition;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeStatusOrBuilder;

/** The conditions that an agent raises about its RDMA ports. */
public final class RdmaConditions {
    /** This condition reports a port that is slower than its peers. That may be intended, so it keeps no task away. */
    public static final String RATE = "rdma-rate";

    private RdmaConditions() {}

    /** Returns whether a port of the node is down, flaps or is slow. */
    public static boolean isDegraded(NodeStatusOrBuilder status) {
        for (NodeCondition condition : status.getConditionsList()) {
            if (condition.getName().equals(RATE) || condition.getName().equals(DeviceCondition.RDMA.conditionName())) {
                return true;
            }
        }
        return false;
    }
}
