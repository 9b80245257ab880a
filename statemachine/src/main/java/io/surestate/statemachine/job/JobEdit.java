package io.surestate.statemachine.job;

import io.surestate.api.Dependency;
import io.surestate.api.GroupSize;
import io.surestate.api.JobGates;
import io.surestate.api.Terminations;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.EndedRun;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.StoredOutput;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.Termination;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.JobState;
import java.util.List;
import java.util.Optional;

/** Pending changes to a job and its events, within a state transaction. */
public final class JobEdit {
    /** Caps the events of checkpoints, signals, updates and independent tasks, so that they cannot crowd out lifecycle events. */
    private static final int CHECKPOINT_EVENTS_MAX = JobLimits.JOB_EVENTS_MAX / 2;

    private final StateTransaction txn;
    private final Job.Builder job;
    private Optional<EndedRun> endedRun = Optional.empty();

    public JobEdit(StateTransaction txn, Job job) {
        this.txn = txn;
        this.job = job.toBuilder();
    }

    public JobStatus.Builder status() {
        return job.getStatusBuilder();
    }

    public Job.Builder job() {
        return job;
    }

    /** Changes the job's state, and returns its status for further changes. */
    public JobStatus.Builder transition(JobTransition transition) {
        return transition.applyTo(status());
    }

    /** Makes a singleton that has yet to start look again for the jobs of its name. */
    public void reviewSingleton() {
        if (job.getSpec().getDependencies().getSingleton() && JobTimers.hasYetToStart(job.build())) {
            waitFor(Dependency.listOf(status().getWaitingFor()));
        }
    }

    /** Sets the dependencies that are not yet satisfied, to which it adds that of a singleton. */
    public void waitFor(List<Dependency> named) {
        List<Dependency> open = Singletons.addTo(named, txn, job.build());
        if (open.isEmpty()) {
            status().clearWaitingFor();
        } else {
            status().setWaitingFor(Dependency.toMessage(open));
        }
    }

    /** Records how the attempt ends, and with it the job unless that is retried. */
    public void terminate(Termination end) {
        if (txn.hasLevel(FeatureLevels.END_CODES)) {
            status().setTermination(end);
        }
    }

    public void terminate(EndCode code) {
        terminate(Terminations.of(code));
    }

    /** Adds a job event. */
    public void event(JobEventKind kind, String message) {
        event(kind, Task.getDefaultInstance(), message);
    }

    /** Adds a task event. */
    public void event(JobEventKind kind, Task task, String message) {
        event(kind, task, message, JobEvent.newBuilder());
    }

    /** Adds the event of the task whose failure ends the attempt. */
    void taskFailed(Task task, String message, StoredOutput tail) {
        event(JobEventKind.JOB_EVENT_KIND_TASK_FAILED, task, message, withTail(tail));
    }

    /** Adds the event of an independent task that starts again. It leaves the job's run as it is. */
    void taskRestarted(Task ended, String message, StoredOutput tail) {
        event(JobEventKind.JOB_EVENT_KIND_TASK_RESTARTED, ended, message, withTail(tail));
    }

    private JobEvent.Builder withTail(StoredOutput tail) {
        boolean kept =
                txn.hasLevel(FeatureLevels.OUTPUT_TAILS) && !tail.getData().isEmpty();
        return kept ? JobEvent.newBuilder().setOutputTail(tail) : JobEvent.newBuilder();
    }

    /** Adds the event of a stall. */
    public void stalled(Task suspect, String diagnosis, long stalledMillis) {
        event(
                JobEventKind.JOB_EVENT_KIND_STALLED,
                suspect,
                diagnosis,
                JobEvent.newBuilder().setStalledMillis(stalledMillis));
    }

    /** Gives the record of a run to the event that follows its attempt. */
    void ended(EndedRun run) {
        endedRun = Optional.of(run);
    }

    /** Notes the first failure of the run that goes on, which may lie some time back. */
    private void failRun(long agoMillis) {
        long started = status().getRunStartedMillis();
        if (txn.hasLevel(FeatureLevels.RUN_RECORDS) && started != 0 && status().getRunFailedMillis() == 0) {
            status().setRunFailedMillis(Math.max(started, txn.timestampMillis() - agoMillis));
        }
    }

    private void event(JobEventKind kind, Task task, String message, JobEvent.Builder event) {
        if (isFailure(kind)) {
            failRun(event.getStalledMillis());
        } else if (followsAttempt(kind)) {
            endedRun.ifPresent(event::setRun);
            event.setClockStepMillis(status().getClockStepMillis());
        }
        int ordinal = status().getEvents();
        if (ordinal >= most(kind)) {
            return;
        }
        event.setJobUid(job.getUid())
                .setRevision(txn.index())
                .setTimeMillis(txn.wallMillis())
                .setKind(kind)
                .setAttempt(
                        txn.hasLevel(FeatureLevels.TASK_ATTEMPTS)
                                        && !task.getGroup().isEmpty()
                                ? task.getAttempt()
                                : status().getAttempt())
                .setTask(task.getGroup().isEmpty() ? "" : Tasks.label(task))
                .setNode(task.getNode())
                .setPrincipal(isRequested(kind) ? txn.actingPrincipal() : "")
                .setMessage(message);
        if (status().hasTermination() && followsAttempt(kind)) {
            event.setTermination(status().getTermination())
                    .setCheckpointMillis(status().getCheckpoint().getCommittedMillis());
        }
        txn.add(new Change.JobEventAppended(event.build(), ordinal));
        status().setEvents(ordinal + 1);
    }

    /** Writes the job to the transaction. */
    public Job commit() {
        withdrawOutdatedGrowth();
        if (txn.hasLevel(FeatureLevels.DOMAIN_WAIT) && GroupSize.places(job.getSpec()) > 1) {
            recordEligibility();
        }
        if (txn.hasLevel(FeatureLevels.STATED_REQUESTS)) {
            StatedRequests.noteRelease(txn, job);
        }
        txn.state()
                .job(job.getUid())
                .filter(JobEntry::hasIndependent)
                .ifPresent(entry -> IndependentTasks.watchMinimum(txn, entry, status()));
        Job done = job.setRevision(txn.index()).build();
        WebhookDeliveries.store(txn, done);
        txn.add(new Change.JobPut(done));
        return done;
    }

    /** Withdraws the nominations of a job that runs, if it has any. */
    static void withdrawGrowth(StateTransaction txn, String uid, String reason) {
        txn.state().job(uid).filter(JobEntry::awaitsGrowth).ifPresent(entry -> {
            JobEdit edit = new JobEdit(txn, entry.job());
            edit.withdrawGrowth(reason);
            edit.commit();
        });
    }

    private void withdrawGrowth(String reason) {
        JobAllocations.release(txn, job.getUid(), reason);
        event(JobEventKind.JOB_EVENT_KIND_WITHDRAWN, reason);
    }

    /** Nominations for growth suit only the gang that was planned for, and must not pass for those of its next attempt. */
    private void withdrawOutdatedGrowth() {
        Optional<JobEntry> before = txn.state().job(job.getUid()).filter(JobEntry::awaitsGrowth);
        if (before.isPresent()) {
            boolean stops = JobState.of(status()) != JobState.RUNNING;
            if (stops || before.get().job().getGeneration() != job.getGeneration()) {
                withdrawGrowth(stops ? "the gang stops" : "the gang has changed");
            }
        }
    }

    /** A nominated job keeps its time, so that it does not wait anew if the nomination is withdrawn. An array has a time for its elements. */
    private void recordEligibility() {
        Job now = job.build();
        boolean isOpenArray =
                txn.hasLevel(FeatureLevels.NEXT_ELEMENTS) && status().hasArray() && !JobGates.isGated(now);
        if (isOpenArray || JobGates.isSchedulable(now)) {
            if (status().getEligibleClusterMillis() == 0) {
                status().setEligibleClusterMillis(txn.timeMillis());
            }
        } else if (status().getPhase() != JobPhase.JOB_PHASE_NOMINATED) {
            status().clearEligibleClusterMillis();
        }
    }

    private static boolean isRequested(JobEventKind kind) {
        return switch (kind) {
            case JOB_EVENT_KIND_CANCEL_REQUESTED,
                    JOB_EVENT_KIND_SIGNALLED,
                    JOB_EVENT_KIND_UPDATED,
                    JOB_EVENT_KIND_HELD,
                    JOB_EVENT_KIND_RELEASED,
                    JOB_EVENT_KIND_RESIZED,
                    JOB_EVENT_KIND_REQUEUED -> true;
            default -> false;
        };
    }

    private static boolean isFailure(JobEventKind kind) {
        return switch (kind) {
            case JOB_EVENT_KIND_TASK_FAILED, JOB_EVENT_KIND_NODE_LOST, JOB_EVENT_KIND_STALLED -> true;
            default -> false;
        };
    }

    private static boolean followsAttempt(JobEventKind kind) {
        return switch (kind) {
            case JOB_EVENT_KIND_RESTARTING, JOB_EVENT_KIND_SUCCEEDED, JOB_EVENT_KIND_FAILED, JOB_EVENT_KIND_CANCELLED ->
                true;
            default -> false;
        };
    }

    private static int most(JobEventKind kind) {
        return switch (kind) {
            case JOB_EVENT_KIND_CHECKPOINT_COMMITTED,
                    JOB_EVENT_KIND_SIGNALLED,
                    JOB_EVENT_KIND_UPDATED,
                    JOB_EVENT_KIND_TASK_RESTARTED -> CHECKPOINT_EVENTS_MAX;
            case JOB_EVENT_KIND_SUCCEEDED, JOB_EVENT_KIND_FAILED, JOB_EVENT_KIND_CANCELLED -> Integer.MAX_VALUE;
            default -> JobLimits.JOB_EVENTS_MAX;
        };
    }
}
