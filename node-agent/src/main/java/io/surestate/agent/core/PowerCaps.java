package io.surestate.agent.core;

import io.surestate.agent.stage.TaskStage;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.EnforcedCap;
import java.util.List;

/** The stage that sets the power caps of a node's tasks. Its confirmations travel with the telemetry. */
public interface PowerCaps extends TaskStage {
    /** Of a node that enforces none. */
    PowerCaps NONE = List::of;

    /** The caps that are known to hold. */
    List<EnforcedCap> enforced();

    @Override
    default String name() {
        return "power";
    }

    @Override
    default EndCode failureCode() {
        return EndCode.END_CODE_POWER_CAP_FAILED;
    }

    /** What confirms a task's cap. */
    static EnforcedCap confirmation(DesiredTask task) {
        return EnforcedCap.newBuilder()
                .setAllocationId(task.getAllocation().getId())
                .setRevision(task.getAllocation().getPowerCap().getRevision())
                .build();
    }
}
