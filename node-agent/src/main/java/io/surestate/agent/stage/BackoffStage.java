package io.surestate.agent.stage;

import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import java.util.HashMap;
import java.util.Map;

/** The stage in which an independent task waits after a failure. The wait begins anew if the agent restarts. */
final class BackoffStage implements TaskStage {

    /** This has the time of the boot clock from which each task may go on, by its allocation id. */
    private final Map<String, Long> ends = new HashMap<>();

    private long nowMillis;

    @Override
    public String name() {
        return "backoff";
    }

    @Override
    public EndCode failureCode() {
        return EndCode.END_CODE_UNSPECIFIED;
    }

    @Override
    public void poll(long nowMillis) {
        this.nowMillis = nowMillis;
    }

    @Override
    public Preparation prepare(DesiredTask task) {
        boolean waits = task.getBackoffMillis() > 0
                && nowMillis
                        < ends.computeIfAbsent(task.getAllocation().getId(), id -> nowMillis + task.getBackoffMillis());
        return waits ? new Preparation.Waiting("the end of its backoff") : Preparation.READY;
    }

    @Override
    public void forget(String allocationId) {
        ends.remove(allocationId);
    }
}
