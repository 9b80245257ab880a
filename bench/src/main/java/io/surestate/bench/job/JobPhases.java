package io.surestate.bench.job;

import io.surestate.api.ErrorCodes;
import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.client.ClusterClient;
import io.surestate.client.SurestateException;
import java.time.Duration;

/** Asks a cluster for the phase of a job. */
final class JobPhases {
    private static final Duration CALL = Duration.ofSeconds(5);
    private static final String PREFIX = "JOB_PHASE_";

    private JobPhases() {}

    /** As users know it, such as RUNNING, or the error code of the refused call. */
    static String now(ClusterClient client, String job) {
        try {
            return client.call(
                            JobsGrpc.getGetJobMethod(),
                            GetJobRequest.newBuilder().setJob(job).build(),
                            CALL)
                    .getJob()
                    .getStatus()
                    .getPhase()
                    .name()
                    .substring(PREFIX.length());
        } catch (SurestateException refused) {
            return ErrorCodes.shortName(refused.code());
        }
    }
}
