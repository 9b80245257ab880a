package io.surestate.testkit.sim;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.stage.Peers;
import io.surestate.agent.stage.Preparation;
import io.surestate.agent.stage.Release;
import io.surestate.agent.stage.TaskStage;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import java.util.HashMap;
import java.util.Map;

/** A prolog and an epilog of one agent process, which each take as long as the task's environment says. Not thread-safe. */
final class SimHooks implements TaskStage {
    static final String HOOK_MILLIS = "HOOK_MILLIS";

    /** The epilog takes this much longer than the prolog. */
    static final String HANG_MILLIS = "HANG_MILLIS";

    /** When the present hook of each allocation ends. */
    private final Map<String, Long> prologs = new HashMap<>();

    private final Map<String, Long> epilogs = new HashMap<>();
    private final Map<String, Long> epilogLengths = new HashMap<>();
    private long nowMillis;

    @Override
    public String name() {
        return "prolog";
    }

    @Override
    public EndCode failureCode() {
        return EndCode.END_CODE_PROLOG_FAILED;
    }

    @Override
    public void poll(long now) {
        nowMillis = now;
    }

    @Override
    public Preparation prepare(DesiredTask task) {
        String id = task.getAllocation().getId();
        long millis = SimTaskScript.number(task, HOOK_MILLIS);
        epilogLengths.put(id, millis + SimTaskScript.number(task, HANG_MILLIS));
        return hasEnded(prologs, id, millis) ? Preparation.READY : new Preparation.Waiting("the prolog");
    }

    @Override
    public Release release(KnownTask ended, Peers peers) {
        String id = ended.allocationId();
        return hasEnded(epilogs, id, epilogLengths.getOrDefault(id, 0L))
                ? Release.done(ended)
                : new Release.Waiting("the epilog");
    }

    private boolean hasEnded(Map<String, Long> ends, String allocationId, long millis) {
        return nowMillis >= ends.computeIfAbsent(allocationId, first -> nowMillis + millis);
    }
}
