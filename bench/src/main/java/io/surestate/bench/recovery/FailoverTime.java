package io.surestate.bench.recovery;

import io.surestate.bench.harness.BenchCluster;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.Digests;
import io.surestate.testkit.cluster.ProcessCluster;
import java.util.List;
import java.util.stream.IntStream;

/** Measures the time from SIGKILL of the leader to the next acknowledged submission through a survivor. */
public final class FailoverTime {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final int WARM_UP_JOBS = 200;

    private FailoverTime() {}

    /** Milliseconds of each trial, sorted. */
    public static List<Long> measure(ProcessCluster cluster, Api api, int trials) {
        return IntStream.range(0, trials)
                .mapToObj(trial -> failover(cluster, api, trial))
                .sorted()
                .toList();
    }

    private static long failover(ProcessCluster cluster, Api api, int trial) {
        Digests.awaitEqual(cluster.layout());
        for (int i = 0; i < WARM_UP_JOBS; i++) {
            submit(api, "before-" + trial + "-" + i);
        }
        int leader = BenchCluster.leaderIndex(api);
        long killed = System.nanoTime();
        cluster.killServer(leader);
        submit(api, "after-" + trial);
        long took = System.nanoTime() - killed;
        cluster.restartServer(leader);
        return took / NANOS_PER_MILLI;
    }

    /** The client retries under the same request id. */
    private static void submit(Api api, String name) {
        api.submit(Api.shellJob(name, 1, "true"), name);
    }
}
