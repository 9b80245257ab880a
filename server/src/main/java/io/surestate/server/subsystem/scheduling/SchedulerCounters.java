package io.surestate.server.subsystem.scheduling;

import io.surestate.api.v1.SchedulerStatistics;
import io.surestate.server.replication.apply.ApplyListeners;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.Change;
import java.util.List;

/** Counts jobs and the scheduler's passes from the start of a leader's term. Thread-safe. */
public final class SchedulerCounters implements ApplyListeners {

    private static final long NANOS_PER_MICRO = 1_000;

    private final SchedulerStatistics.Builder counted = SchedulerStatistics.newBuilder();

    synchronized void reset(long wallMillis) {
        counted.clear().setSinceMillis(wallMillis);
    }

    synchronized void addPass(long nanos) {
        long micros = nanos / NANOS_PER_MICRO;
        counted.setPasses(counted.getPasses() + 1)
                .setLastPassMicros(micros)
                .setLongestPassMicros(Math.max(micros, counted.getLongestPassMicros()))
                .setTotalPassMicros(counted.getTotalPassMicros() + micros);
    }

    synchronized SchedulerStatistics read() {
        return counted.build();
    }

    @Override
    public synchronized void applied(List<AppliedEntry> entries) {
        entries.forEach(entry -> entry.changes().forEach(this::add));
    }

    private void add(Change change) {
        if (change instanceof Change.JobEventAppended appended) {
            switch (appended.event().getKind()) {
                case JOB_EVENT_KIND_SUBMITTED -> counted.setJobsSubmitted(counted.getJobsSubmitted() + 1);
                case JOB_EVENT_KIND_ALLOCATED -> counted.setJobsStarted(counted.getJobsStarted() + 1);
                default -> {}
            }
        } else if (change instanceof Change.JobFinished finished
                && !finished.job().getStatus().hasArray()) {
            switch (finished.job().getStatus().getPhase()) {
                case JOB_PHASE_SUCCEEDED -> counted.setJobsSucceeded(counted.getJobsSucceeded() + 1);
                case JOB_PHASE_CANCELLED -> counted.setJobsCancelled(counted.getJobsCancelled() + 1);
                default -> counted.setJobsFailed(counted.getJobsFailed() + 1);
            }
        }
    }

    @Override
    public void restored(StateView view) {
        // Only a follower restores a snapshot, and its counts begin anew when it leads.
    }
}
