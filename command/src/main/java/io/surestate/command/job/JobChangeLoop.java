package io.surestate.command.job;

import io.surestate.api.v1.UpdateJobResponse;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.Warnings;
import java.util.List;
import java.util.function.Function;

/** Changes several jobs. As in Slurm, one that refuses does not keep the change from the others. */
public final class JobChangeLoop {
    private JobChangeLoop() {}

    /** Throws the last refusal, after printing the earlier ones. A failure of the cluster ends the loop at once. */
    public static <T> void run(CliContext context, List<T> jobs, Function<T, UpdateJobResponse> change) {
        SurestateException last = null;
        for (T job : jobs) {
            try {
                Warnings.print(context, change.apply(job).getWarningsList());
            } catch (SurestateException refused) {
                if (last != null) {
                    context.err().print(last.getMessage() + "\n");
                }
                if (refused.detail().getRetryable() || refused.outcomeUnknown()) {
                    throw refused;
                }
                last = refused;
            }
        }
        if (last != null) {
            throw last;
        }
    }
}
