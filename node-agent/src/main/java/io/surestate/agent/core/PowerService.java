package io.surestate.agent.core;

import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EnforcedCap;
import java.util.List;

/** Enforces the power caps of a node's tasks. Agent thread only; nothing blocks. */
public interface PowerService {
    /** Of a node that enforces none. */
    PowerService NONE = new PowerService() {};

    /** Takes the newest desired state, and returns it with a start error for each task whose cap cannot be set. */
    default DesiredState follow(DesiredState desired) {
        return desired;
    }

    /** Whether the task's cap is set, or has failed. */
    default boolean isReady(DesiredTask task) {
        return true;
    }

    /** The caps that are known to hold. */
    default List<EnforcedCap> enforced() {
        return List.of();
    }

    /** What confirms a task's cap. */
    static EnforcedCap confirmation(DesiredTask task) {
        return EnforcedCap.newBuilder()
                .setAllocationId(task.getAllocation().getId())
                .setRevision(task.getAllocation().getPowerCap().getRevision())
                .build();
    }
}
