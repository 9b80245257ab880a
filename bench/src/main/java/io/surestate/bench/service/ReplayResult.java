package io.surestate.bench.service;

import java.util.IntSummaryStatistics;

/**
 * One replay, from the first arrival to the last. The waits include those of requests that start later.
 *
 * @param meanReplicas those that hold GPUs
 * @param trainingGpuHours without the time for which it is paused after a resize
 * @param resizes steps in which the size of training changed
 * @param shortShare of the time, in which a request waits for a slot
 */
record ReplayResult(
        double meanReplicas,
        int mostReady,
        double trainingGpuHours,
        int resizes,
        double shortShare,
        double meanWaitSeconds,
        double p99WaitSeconds) {

    static ReplayResult of(RequestTrace trace, Split split, Assumptions assumed) {
        RequestQueue queue = new RequestQueue(trace, assumed);
        IntSummaryStatistics replicas = new IntSummaryStatistics();
        Split.Shares shares = split.step(0);
        int mostReady = 0;
        int resizes = 0;
        long resumeMillis = 0;
        long working = 0;
        long now = 0;
        for (; now < trace.lastMillis() + RequestQueue.STEP_MILLIS; now += RequestQueue.STEP_MILLIS) {
            queue.step(now, shares.ready());
            replicas.accept(shares.replicas());
            working += now >= resumeMillis ? shares.training() : 0;
            mostReady = Math.max(mostReady, shares.ready());
            Split.Shares next = split.step(queue.load());
            if (next.training() != shares.training()) {
                resizes++;
                resumeMillis = now + RequestQueue.STEP_MILLIS + 1_000L * assumed.resizeSeconds;
            }
            shares = next;
        }
        double shortShare = queue.shortShare();
        for (; queue.hasUnstarted(); now += RequestQueue.STEP_MILLIS) {
            queue.step(now, split.step(queue.load()).ready());
        }
        return new ReplayResult(
                replicas.getAverage(),
                mostReady,
                working * assumed.gpus * RequestQueue.STEP_MILLIS / 3_600_000.0,
                resizes,
                shortShare,
                queue.waits().getMean() / 1_000,
                queue.waits().getValueAtPercentile(99) / 1_000.0);
    }
}
