package io.surestate.cli.slurm;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.UpdateJobResponse;
import io.surestate.cli.CliContext;
import io.surestate.cli.Warnings;
import io.surestate.client.SurestateException;
import java.util.List;
import java.util.function.Function;

/** Changes several jobs. As in Slurm, one that refuses does not keep the change from the others. */
final class JobChangeLoop {
    private JobChangeLoop() {}

    /** Throws the last refusal, after printing the earlier ones. A failure of the cluster ends the loop at once. */
    static void run(CliContext context, List<Job> jobs, Function<Job, UpdateJobResponse> change) {
        SurestateException last = null;
        for (Job job : jobs) {
            try {
                Warnings.print(context, change.apply(job).getWarningsList());
            } catch (SurestateException refused) {
                if (last != null) {
                    context.err().println(last.getMessage());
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
