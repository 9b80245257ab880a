package io.surestate.agent.batch;

import io.surestate.api.StepProtocol;
import io.surestate.api.v1.EndCode;
import java.util.List;
import java.util.Map;

/** Has the words in which Slurm reports that a job was stopped or a task was killed. Users search their output for them. Pure. */
final class EndMessages {
    /** Slurm does not know stalls. */
    private static final Map<EndCode, String> CAUSES = Map.of(
            EndCode.END_CODE_CANCELLED,
            "",
            EndCode.END_CODE_TIME_LIMIT,
            " DUE TO TIME LIMIT",
            EndCode.END_CODE_DEADLINE,
            " DUE TO TIME LIMIT",
            EndCode.END_CODE_PREEMPTED,
            " DUE TO PREEMPTION",
            EndCode.END_CODE_NODE_FAILED,
            " DUE TO NODE FAILURE",
            EndCode.END_CODE_REQUEUED,
            " DUE TO JOB REQUEUE",
            EndCode.END_CODE_MOVED,
            " DUE TO JOB REQUEUE",
            EndCode.END_CODE_STALLED,
            " DUE TO STALL");

    /** These fields have the C library's names of the signals that end a process. */
    static final List<String> SIGNAL_NAMES = List.of(
            "signal-1 Hangup",
            "signal-2 Interrupt",
            "signal-3 Quit",
            "signal-4 Illegal instruction",
            "signal-5 Trace/breakpoint trap",
            "signal-6 Aborted",
            "signal-7 Bus error",
            "signal-8 Floating point exception",
            "signal-9 Killed",
            "signal-10 User defined signal 1",
            "signal-11 Segmentation fault",
            "signal-12 User defined signal 2",
            "signal-13 Broken pipe",
            "signal-14 Alarm clock",
            "signal-15 Terminated",
            "signal-24 CPU time limit exceeded",
            "signal-25 File size limit exceeded",
            "signal-31 Bad system call");

    private EndMessages() {}

    /** Returns a field for each cause, with the name of the agent's mark, and a line in which {@code %T} stands for the time. */
    static List<String> stopLines(Map<String, String> environment) {
        String job = environment.get("SLURM_JOB_ID");
        String subject = environment.containsKey(StepProtocol.SRUN_JOB_VARIABLE) ? "STEP " + job + ".0" : "JOB " + job;
        return CAUSES.entrySet().stream()
                .map(cause -> "stop-line " + StepProtocol.STOP_CAUSE_PREFIX
                        + cause.getKey().name() + " slurmstepd: error: *** " + subject + " ON "
                        + environment.get("SURESTATE_NODE") + " CANCELLED AT %T" + cause.getValue() + " ***")
                .toList();
    }
}
