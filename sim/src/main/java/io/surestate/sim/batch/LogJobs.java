package io.surestate.sim.batch;

import io.surestate.api.Names;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import io.surestate.statemachine.state.value.Amounts;

/** Turns the entries of a batch log into jobs for the ledger. */
public final class LogJobs {
    private LogJobs() {}

    /** Returns a batch job with a task of one core for each processor. */
    public static Job.Builder onCores(int processors) {
        Job.Builder job = Job.newBuilder().setTenant("log");
        job.getSpecBuilder()
                .setScheduler(Names.SCHEDULER_DEFAULT)
                .setType(JobType.JOB_TYPE_BATCH)
                .addGroupsBuilder()
                .setName("rank")
                .setCount(processors)
                .getResourcesBuilder()
                .setCpuMillicores(Amounts.WHOLE_MILLI);
        return job;
    }

    /** Gives a job its name, owner and time limit. */
    public static Job complete(Job.Builder job, int number, int user, long limitSeconds) {
        job.getSpecBuilder().setTimeLimitMillis(1_000 * Math.max(1, limitSeconds));
        return job.setName("j" + number).setPrincipal("u" + user).build();
    }
}
