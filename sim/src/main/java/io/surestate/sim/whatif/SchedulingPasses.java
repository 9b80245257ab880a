package io.surestate.sim.whatif;

import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.wait.WaitExplainer;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.scheduler.virtual.VirtualScheduler;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;

/** Runs the servers' queue over the pending jobs until nothing more starts. Not thread-safe. */
final class SchedulingPasses {
    private final VirtualCluster cluster;

    SchedulingPasses(VirtualCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns why jobs wait, by uid. */
    Map<String, String> run() {
        ClusterQueue queue = new ClusterQueue(new SplittableRandom(1));
        VirtualScheduler scheduler = new VirtualScheduler(cluster, queue);
        cluster.state().jobs().forEach(entry -> queue.update(entry.job()));
        scheduler.settle(plan -> {});
        Map<String, String> reasons = new LinkedHashMap<>();
        WaitExplainer waits = queue.waits();
        cluster.state().pending().forEach(job -> waits.reason(job.uid()).ifPresent(why -> reasons.put(job.uid(), why)));
        return reasons;
    }
}
