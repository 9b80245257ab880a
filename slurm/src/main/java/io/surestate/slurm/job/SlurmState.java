package io.surestate.slurm.job;

import io.surestate.api.Terminations;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Termination;
import io.surestate.command.input.Values;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Lists Slurm's job states. */
public enum SlurmState {
    PENDING("PD"),
    RUNNING("R"),
    COMPLETING("CG"),
    REQUEUED("RQ"),
    /** This state is only shown, for a job that is {@link #PENDING}. */
    SPECIAL_EXIT("SE"),
    COMPLETED("CD"),
    CANCELLED("CA"),
    FAILED("F"),
    TIMEOUT("TO"),
    DEADLINE("DL"),
    OUT_OF_MEMORY("OOM"),
    PREEMPTED("PR"),
    NODE_FAIL("NF"),
    // No job has the following, but scripts filter by them.
    CONFIGURING("CF"),
    SUSPENDED("S"),
    STOPPED("ST"),
    BOOT_FAIL("BF");

    private static final Set<SlurmState> UNFINISHED = Set.of(PENDING, RUNNING, COMPLETING, REQUEUED);

    final String code;

    SlurmState(String code) {
        this.code = code;
    }

    public static SlurmState of(Job job) {
        return switch (job.getStatus().getPhase()) {
            case JOB_PHASE_RUNNING -> {
                if (job.getSpec().hasArray() && !job.hasElement()) {
                    yield PENDING;
                }
                yield job.getStatus().getCompleting() ? COMPLETING : RUNNING;
            }
            case JOB_PHASE_RESTARTING -> REQUEUED;
            case JOB_PHASE_FAILING, JOB_PHASE_CANCELLING -> COMPLETING;
            case JOB_PHASE_SUCCEEDED -> COMPLETED;
            case JOB_PHASE_CANCELLED -> CANCELLED;
            case JOB_PHASE_FAILED -> failure(Terminations.of(job.getStatus()));
            default -> PENDING;
        };
    }

    /** Returns the state of a job that has finished in this way. */
    static SlurmState atEnd(Termination end) {
        return switch (end.getCode()) {
            case END_CODE_COMPLETED -> COMPLETED;
            case END_CODE_CANCELLED, END_CODE_DEPENDENCY -> CANCELLED;
            default -> failure(end);
        };
    }

    private static SlurmState failure(Termination end) {
        return switch (end.getCode()) {
            case END_CODE_TIME_LIMIT -> TIMEOUT;
            case END_CODE_DEADLINE -> DEADLINE;
            case END_CODE_OUT_OF_MEMORY -> OUT_OF_MEMORY;
            case END_CODE_NODE_FAILED -> NODE_FAIL;
            default -> FAILED;
        };
    }

    /** Returns the state of a run after which the job was queued again. */
    static SlurmState beforeRestart(Termination end) {
        return switch (end.getCode()) {
            case END_CODE_NODE_FAILED -> NODE_FAIL;
            case END_CODE_PREEMPTED -> PREEMPTED;
            default -> REQUEUED;
        };
    }

    public static List<SlurmState> parse(String option, String text) {
        if (text.equalsIgnoreCase("all")) {
            return List.of(values());
        }
        return Values.list(text).stream()
                .map(word -> Stream.of(values())
                        .filter(state -> state.name().equalsIgnoreCase(word) || state.code.equalsIgnoreCase(word))
                        .findFirst()
                        .orElseThrow(
                                () -> Values.bad(option, word, "all, or states such as PENDING, PD, RUNNING or R")))
                .toList();
    }

    /** Returns the phases of the jobs that can have a line in one of these states. An empty list stands for all that are listed. */
    static List<JobPhase> phases(List<SlurmState> states) {
        // An array in any phase may have elements that were cancelled while they were queued.
        if (states.contains(CANCELLED) || Set.copyOf(states).equals(UNFINISHED)) {
            return List.of();
        }
        return states.stream().flatMap(SlurmState::phases).distinct().toList();
    }

    private Stream<JobPhase> phases() {
        return switch (this) {
            case PENDING, SPECIAL_EXIT ->
                Stream.of(JobPhase.JOB_PHASE_PENDING, JobPhase.JOB_PHASE_NOMINATED, JobPhase.JOB_PHASE_RUNNING);
            case RUNNING -> Stream.of(JobPhase.JOB_PHASE_RUNNING);
            case COMPLETING ->
                Stream.of(JobPhase.JOB_PHASE_RUNNING, JobPhase.JOB_PHASE_FAILING, JobPhase.JOB_PHASE_CANCELLING);
            case REQUEUED -> Stream.of(JobPhase.JOB_PHASE_RESTARTING);
            case COMPLETED -> Stream.of(JobPhase.JOB_PHASE_SUCCEEDED);
            default -> Stream.of(JobPhase.JOB_PHASE_FAILED);
        };
    }

    public boolean isFinal() {
        return this != SPECIAL_EXIT && !UNFINISHED.contains(this);
    }
}
