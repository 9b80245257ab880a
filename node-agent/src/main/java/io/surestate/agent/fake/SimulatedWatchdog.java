package io.surestate.agent.fake;

import io.surestate.agent.watchdog.GuardedTask;
import io.surestate.agent.watchdog.TaskWatchdog;
import java.util.List;

/** Guards nothing, since simulated tasks cannot outlive their process. */
public final class SimulatedWatchdog implements TaskWatchdog {
    @Override
    public boolean alive(long nowMillis) {
        return true;
    }

    @Override
    public boolean update(long deadlineMillis, List<GuardedTask> tasks) {
        return true;
    }

    @Override
    public long lastDeadlineMillis() {
        return 0;
    }
}
