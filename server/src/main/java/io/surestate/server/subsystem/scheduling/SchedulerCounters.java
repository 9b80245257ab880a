package io.surestate.server.subsystem.scheduling;

import io.surestate.api.IndexSet;
import io.surestate.api.Terminations;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.SchedulerStatistics;
import io.surestate.server.replication.apply.ApplyListeners;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.Change;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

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
        entries.forEach(entry -> add(entry.changes()));
    }

    private void add(List<Change> changes) {
        Set<String> submitted = new HashSet<>();
        for (Change change : changes) {
            if (change instanceof Change.JobEventAppended appended) {
                switch (appended.event().getKind()) {
                    case JOB_EVENT_KIND_SUBMITTED ->
                        submitted.add(appended.event().getJobUid());
                    case JOB_EVENT_KIND_ALLOCATED -> counted.setJobsStarted(counted.getJobsStarted() + 1);
                    default -> {}
                }
            }
        }
        for (Change change : changes) {
            if (change instanceof Change.JobPut put
                    && submitted.remove(put.job().getUid())) {
                addSubmitted(put.job());
            } else if (change instanceof Change.JobFinished finished) {
                if (submitted.remove(finished.job().getUid())) {
                    addSubmitted(finished.job());
                }
                addFinished(finished.job().getStatus());
            }
        }
    }

    private void addSubmitted(Job job) {
        if (!job.hasElement()) {
            long jobs = job.getSpec().hasArray()
                    ? IndexSet.parse(job.getSpec().getArray().getIndices()).size()
                    : 1;
            counted.setJobsSubmitted(counted.getJobsSubmitted() + jobs);
        }
    }

    private void addFinished(JobStatus status) {
        if (status.hasArray()) {
            counted.setJobsCancelled(
                    counted.getJobsCancelled() + status.getArray().getCancellationsCount());
            return;
        }
        switch (status.getPhase()) {
            case JOB_PHASE_SUCCEEDED -> counted.setJobsSucceeded(counted.getJobsSucceeded() + 1);
            case JOB_PHASE_CANCELLED -> counted.setJobsCancelled(counted.getJobsCancelled() + 1);
            default -> counted.setJobsFailed(counted.getJobsFailed() + 1);
        }
        if (Terminations.of(status).getCode() == EndCode.END_CODE_NODE_FAILED) {
            counted.setJobsNodeFailed(counted.getJobsNodeFailed() + 1);
        }
    }

    @Override
    public void restored(StateView view) {
        // Only a follower restores a snapshot, and its counts begin anew when it leads.
    }
}
