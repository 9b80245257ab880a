package io.surestate.command.job;

import io.surestate.api.ElementName;
import io.surestate.api.IndexSet;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.RequeueJobRequest;
import io.surestate.api.v1.UpdateJobResponse;
import io.surestate.client.SurestateException;
import io.surestate.command.connect.Session;
import java.util.List;
import java.util.stream.Stream;

/** Requeues jobs that may have finished, for ssctl and scontrol. */
public record Requeues(Session session, JobLookup jobs) {
    private static final int TRIES = 20;

    /** Repeats a request that lost a race with another change of history, unless the caller has chosen its id. */
    public UpdateJobResponse send(RequeueJobRequest.Builder request, String tenant, String requestId) {
        int triesLeft = requestId.isEmpty() ? TRIES : 1;
        while (true) {
            try {
                return session.call(
                        JobsGrpc.getRequeueJobMethod(),
                        request.setHeader(session.header(requestId).toBuilder().setTenant(tenant))
                                .build());
            } catch (SurestateException refused) {
                if (refused.code() != ErrorCode.ERROR_CODE_GENERATION_MISMATCH || --triesLeft == 0) {
                    throw refused;
                }
            }
        }
    }

    /**
     * Returns the ids for requeueing all of a job. For an array, they are its own id if it is live, and then that of each finished
     * element.
     */
    public List<String> idsOf(Job job) {
        if (!job.getStatus().hasArray()) {
            return List.of(job.getUid());
        }
        IndexSet live = IndexSet.of(jobs.elements(job, false).stream()
                .mapToInt(element -> element.getElement().getIndex()));
        IndexSet finished = IndexSet.parse(job.getSpec().getArray().getIndices())
                .minus(IndexSet.parse(job.getStatus().getArray().getQueued()))
                .minus(live);
        return Stream.concat(
                        Stream.of(job.getUid()).filter(uid -> job.getStatus().getFinishedMillis() == 0),
                        finished.stream().mapToObj(index -> new ElementName(job.getUid(), index).toString()))
                .toList();
    }
}
