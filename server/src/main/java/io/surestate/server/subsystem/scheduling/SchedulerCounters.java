package io.surestate.server.subsystem.scheduling;

import io.surestate.api.IndexSet;
import io.surestate.api.Terminations;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.SchedulerStatistics;
import io.surestate.server.replication.apply.ApplyListeners;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.Change;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Counts jobs and the scheduler's passes from the start of a leader's term. Thread-safe. */
public final class SchedulerCounters implements ApplyListeners {
    /** Gets each event as it is counted, and must not block. A follower also sees the starts and preemptions. */
    public interface Observer {
        default void passEnded(long nanos, int jobsExamined, int searches, boolean cutShort) {}

        /** The wait is unknown if the job did not come from the queue. */
        default void jobStarted(OptionalLong waitMillis) {}

        default void jobPreempted() {}
    }

    private static final long NANOS_PER_MICRO = 1_000;
    private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final LongSupplier monotonicNanos;
    private final SchedulerStatistics.Builder counted = SchedulerStatistics.newBuilder();
    private final JobWaits waits = new JobWaits();
    /** Holds the longest pass in microseconds of the present period of {@link #RECENT_NANOS}, and of the one before. */
    private final NavigableMap<Long, Long> longestByPeriod = new TreeMap<>();

    private OptionalLong runningSinceNanos = OptionalLong.empty();
    private Observer observer = new Observer() {};

    public SchedulerCounters(LongSupplier monotonicNanos) {
        this.monotonicNanos = monotonicNanos;
    }

    /** Sets the only observer. */
    public synchronized void observe(Observer observer) {
        this.observer = observer;
    }

    synchronized void reset(long wallMillis) {
        counted.clear().setSinceMillis(wallMillis);
        longestByPeriod.clear();
        runningSinceNanos = OptionalLong.empty();
    }

    /** Notes that a pass runs, until {@link #addPass} is called. That must happen even if the pass throws. */
    synchronized void passBegan(long monotonicNanos) {
        runningSinceNanos = OptionalLong.of(monotonicNanos);
    }

    /** @param cutShort whether a deadline or a budget of searches ended the pass early */
    synchronized void addPass(long nanos, int jobsExamined, int searches, boolean cutShort) {
        long micros = nanos / NANOS_PER_MICRO;
        runningSinceNanos = OptionalLong.empty();
        counted.setPasses(counted.getPasses() + 1)
                .setLastPassMicros(micros)
                .setLongestPassMicros(Math.max(micros, counted.getLongestPassMicros()))
                .setTotalPassMicros(counted.getTotalPassMicros() + micros)
                .setLastPassJobs(jobsExamined)
                .setTotalPassJobs(counted.getTotalPassJobs() + jobsExamined)
                .setPassesCutShort(counted.getPassesCutShort() + (cutShort ? 1 : 0));
        longestByPeriod.merge(period(), micros, Math::max);
        longestByPeriod.headMap(period() - 1).clear();
        observer.passEnded(nanos, jobsExamined, searches, cutShort);
    }

    /** Sets how many jobs the scheduler leaves out because a pass failed on them. */
    synchronized void setJobsSetAside(int jobs) {
        counted.setJobsSetAside(jobs);
    }

    /** Returns the counts of the last term that this server led. */
    public synchronized SchedulerStatistics read() {
        long now = monotonicNanos.getAsLong();
        return counted.clone()
                .setRunningPassMicros((now - runningSinceNanos.orElse(now)) / NANOS_PER_MICRO)
                .setLongestRecentPassMicros(
                        longestByPeriod.tailMap(period() - 1).values().stream().reduce(0L, Math::max))
                .build();
    }

    private long period() {
        return Math.floorDiv(monotonicNanos.getAsLong(), RECENT_NANOS);
    }

    @Override
    public synchronized void applied(List<AppliedEntry> entries) {
        for (AppliedEntry entry : entries) {
            addSubmittedAndFinished(entry.changes());
            for (OptionalLong wait : waits.follow(entry)) {
                counted.setJobsStarted(counted.getJobsStarted() + 1);
                observer.jobStarted(wait);
            }
            for (int left = PreemptedJobs.in(entry.changes()).size(); left > 0; left--) {
                counted.setPreemptions(counted.getPreemptions() + 1);
                observer.jobPreempted();
            }
        }
    }

    private void addSubmittedAndFinished(List<Change> changes) {
        Set<String> submitted = new HashSet<>();
        for (Change change : changes) {
            if (change instanceof Change.JobEventAppended appended
                    && appended.event().getKind() == JobEventKind.JOB_EVENT_KIND_SUBMITTED) {
                submitted.add(appended.event().getJobUid());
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
    public synchronized void restored(StateView view) {
        // Only a follower restores a snapshot, and its counts begin anew when it leads.
        waits.restore(view.state());
    }
}
