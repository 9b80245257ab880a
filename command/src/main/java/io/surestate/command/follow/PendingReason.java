package io.surestate.command.follow;

import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.TaskState;
import io.surestate.command.CliContext;
import io.surestate.command.connect.Session;
import io.surestate.manifest.dialect.EnumNames;

/**
 * Prints what a job waits for to standard error, after a delay. Prints it only once, since the reason changes whenever
 * another job starts or ends.
 */
public final class PendingReason {

    private final CliContext context;
    private final long begunMillis;
    private boolean printed;
    private boolean printedReason;

    public PendingReason(CliContext context) {
        this.context = context;
        this.begunMillis = context.time().millis();
    }

    /** Takes the job's current state. */
    public void observe(GetJobResponse reply) {
        boolean late = context.time().millis() - begunMillis >= Session.UNEXPLAINED_MAX.toMillis();
        boolean specific = !reply.getPendingReason().isEmpty();
        if (late && !JobPhases.isFinished(reply.getJob()) && !(specific ? printedReason : printed)) {
            context.err()
                    .println(reply.getJob().getName()
                            + (specific ? " waits for: " + reply.getPendingReason() : progress(reply)));
            printed = true;
            printedReason = specific;
        }
    }

    private static String progress(GetJobResponse reply) {
        JobStatus status = reply.getJob().getStatus();
        return reply.getTasksList().stream()
                .filter(task -> task.getState() == TaskState.TASK_STATE_ALLOCATED
                        || task.getState() == TaskState.TASK_STATE_STARTING)
                .findFirst()
                .map(task -> " waits for: node " + task.getNode() + " to start task " + task.getGroup() + "/"
                        + task.getIndex())
                .orElseGet(() -> " is " + EnumNames.shortName(status.getPhase().getValueDescriptor())
                        + (status.getReason().isEmpty() ? "" : " (" + status.getReason() + ")")
                        + "; waiting for it to finish");
    }
}
