package io.surestate.agent.supervision;

import io.surestate.agent.launch.TaskDirectory;
import io.surestate.agent.proc.Kill;
import io.surestate.agent.proc.ProcessId;
import io.surestate.agent.proc.ProcessTable;
import io.surestate.api.Signals;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.TimeLimitSignal;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;

/** Sends a task its {@code timeLimitSignal} once, also across agent restarts. Agent thread only; times are on the boot clock. */
final class TimeLimitWarning {
    /** USER_HZ is 100 on every supported architecture. */
    private static final long TICK_MILLIS = 10;

    private final TaskDirectory directory;
    private final TimeLimitSignal signal;
    private final long afterMillis;
    private boolean done;

    TimeLimitWarning(TaskDirectory directory, DesiredTask task) {
        this.directory = directory;
        this.signal = task.getTimeLimitSignal();
        this.afterMillis = task.getTimeLimitMillis() - signal.getBeforeMillis();
        // With no time before the warning, it would kill a program that has yet to install its handler.
        this.done = !task.hasTimeLimitSignal() || afterMillis <= 0;
    }

    /** Counts from when this agent first saw the task, or from its program's start if an earlier agent launched it. */
    void poll(long nowMillis, long firstSeenMillis, ProcessId leader, ProcessTable table) throws IOException {
        if (done || nowMillis - Math.min(firstSeenMillis, leader.startTicks() * TICK_MILLIS) < afterMillis) {
            return;
        }
        done = true;
        Optional<Integer> number = Signals.number(signal.getSignal());
        if (number.isEmpty() || Files.exists(directory.warnedMark())) {
            return;
        }
        if (table.isLive(leader)) {
            Kill.send(number.get(), leader.pid());
        }
        directory.mark(directory.warnedMark());
    }
}
