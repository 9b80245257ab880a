package io.surestate.bench.replay;

import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.bench.harness.FakeJobs;
import io.surestate.bench.harness.StallTimeout;
import io.surestate.testkit.cluster.Api;
import java.time.Duration;
import java.util.Arrays;

/** How much longer than its tasks run a job holds simulated nodes: the time to launch them and to report their end. */
record JobOverhead(long oneTaskMillis, double furtherTaskMillis) {
    private static final int SAMPLES = 21;
    private static final long RUN_MILLIS = 100;
    private static final long LIMIT_MILLIS = 60_000;
    private static final Duration CALL = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(300);

    /** From jobs of one task and of half the nodes, one at a time on an idle cluster. */
    static JobOverhead measure(Api api, int nodes, String tenant) throws InterruptedException {
        int further = nodes / 2;
        long one = median(api, "overhead-small-", 1, tenant);
        long many = median(api, "overhead-large-", 1 + further, tenant);
        return new JobOverhead(one, (double) Math.max(0, many - one) / Math.max(1, further));
    }

    long millis(int tasks) {
        return oneTaskMillis + Math.round((tasks - 1) * furtherTaskMillis);
    }

    private static long median(Api api, String prefix, int tasks, String tenant) throws InterruptedException {
        long[] samples = new long[SAMPLES];
        for (int sample = 0; sample < SAMPLES; sample++) {
            long finished = api.status().getJobsFinished() + 1;
            String name = prefix + sample;
            Job job = FakeJobs.job(name, tasks, 1, LIMIT_MILLIS, RUN_MILLIS)
                    .setTenant(tenant)
                    .build();
            api.submit(job);
            StallTimeout.ORDINARY.awaitNone(
                    () -> finished - api.status().getJobsFinished(), POLL, () -> name + " does not end");
            JobStatus status = api.client()
                    .call(
                            JobsGrpc.getGetJobMethod(),
                            GetJobRequest.newBuilder()
                                    .setTenant(tenant)
                                    .setJob(name)
                                    .build(),
                            CALL)
                    .getJob()
                    .getStatus();
            samples[sample] = status.getFinishedMillis() - status.getAllocatedMillis() - RUN_MILLIS;
        }
        Arrays.sort(samples);
        return samples[SAMPLES / 2];
    }
}
