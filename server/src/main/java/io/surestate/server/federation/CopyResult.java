package io.surestate.server.federation;

import io.surestate.api.v1.Job;

/**
 * What a change has done to the copy of one job.
 *
 * @param job its name here
 * @param problem why the change has missed it, beginning with the region; empty = it has not
 */
public record CopyResult(String job, boolean changed, String problem) {
    static CopyResult changed(Job job) {
        return new CopyResult(job.getName(), true, "");
    }

    static CopyResult unaffected(Job job) {
        return new CopyResult(job.getName(), false, "");
    }

    static CopyResult missed(Job job, String why) {
        return new CopyResult(
                job.getName(), false, "region " + job.getStatus().getRouting().getRegion() + ": " + why);
    }

    /** The message of a failed call names the region already. */
    static CopyResult failed(Job job, Throwable failure) {
        return new CopyResult(job.getName(), false, RemoteJobs.message(failure));
    }
}
