package io.surestate.server;

import io.surestate.server.replication.log.Leadership;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.StateEngine;
import io.surestate.statemachine.state.value.Counts;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Logs each phase of a start as it ends, from the start of the JVM until this server has applied what was committed
 * before. Thread-safe.
 */
final class StartLog {
    private final Consumer<String> lines;
    private final LongSupplier uptimeMillis;
    private long lastMillis;
    private boolean loaded;
    private boolean listening;
    private boolean elected;
    private long leaderTerm = Long.MAX_VALUE;
    private long appliedTerm;
    private long entries;
    private long commands;
    private volatile boolean ready;

    StartLog(Consumer<String> lines, LongSupplier uptimeMillis) {
        this.lines = lines;
        this.uptimeMillis = uptimeMillis;
    }

    static StartLog ofThisProcess() {
        return new StartLog(
                LoggerFactory.getLogger(StartLog.class)::info, ManagementFactory.getRuntimeMXBean()::getUptime);
    }

    /** Ends a phase that began when the last one ended. */
    void end(String phase) {
        end(phase, "");
    }

    private synchronized void end(String phase, String details) {
        if (!ready) {
            long now = uptimeMillis.getAsLong();
            lines.accept("Start phase ended: phase=" + phase + " millis=" + (now - lastMillis) + details);
            lastMillis = now;
        }
    }

    /** Times the first loading of the state. Later ones install a leader's snapshot. */
    StateEngine loading(Supplier<StateEngine> load) {
        if (!isFirstLoad()) {
            return load.get();
        }
        end("verify");
        StateEngine engine = load.get();
        Counts counts = engine.view().state().counts();
        end(
                "load",
                " revision=" + engine.view().revision() + " jobs=" + counts.liveJobs() + " tasks=" + counts.liveTasks()
                        + " outcomes=" + counts.outcomes());
        showed(engine.view().term());
        return engine;
    }

    private synchronized boolean isFirstLoad() {
        boolean first = !loaded;
        loaded = true;
        return first;
    }

    synchronized void listening() {
        end("listen");
        listening = true;
        advance();
    }

    synchronized void leadershipChanged(Leadership leadership) {
        if (leadership.leaderId().isPresent()) {
            leaderTerm = leadership.term();
            advance();
        }
    }

    /** Counts entries that were applied; the last of them has this term. */
    void applied(List<AppliedEntry> group, long term) {
        if (ready) {
            return;
        }
        synchronized (this) {
            entries += group.size();
            commands +=
                    group.stream().mapToInt(entry -> entry.outcomes().size()).sum();
            showed(term);
        }
    }

    private synchronized void showed(long term) {
        appliedTerm = term;
        advance();
    }

    /** An entry of the leader's term follows everything that was committed before its election. */
    private void advance() {
        if (ready || !listening || leaderTerm == Long.MAX_VALUE) {
            return;
        }
        if (!elected) {
            elected = true;
            end("election");
        }
        if (appliedTerm >= leaderTerm) {
            end("replay", " entries=" + entries + " commands=" + commands);
            lines.accept("Server started: millis=" + lastMillis);
            ready = true;
        }
    }
}
