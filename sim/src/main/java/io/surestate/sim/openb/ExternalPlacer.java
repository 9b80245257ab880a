package io.surestate.sim.openb;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Resources;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.sim.external.ExternalScheduler;
import io.surestate.sim.external.PlainNodes;
import io.surestate.sim.external.SchedulerFailure;
import io.surestate.statemachine.state.value.Amounts;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Has a user's scheduler place pods. As on a cluster, a task gets whole cores and a share of one more, and not a part of their sum. */
final class ExternalPlacer implements PodPlacer {
    private static final int MEBIBYTE_SHIFT = 20;

    private final VirtualCluster cluster = VirtualCluster.empty();
    private final ExternalScheduler scheduler;
    private final LongSupplier nanos;
    private long pods;

    ExternalPlacer(OpenbCluster nodes, String command, LongSupplier nanos) {
        for (OpenbNode node : nodes.nodes()) {
            long cores = node.cpuMilli() / Amounts.WHOLE_MILLI;
            if (cores > NodeLimits.CORES_PER_NODE_MAX) {
                throw new SchedulerFailure("cannot have a node of " + cores + " cores (expected: at most "
                        + NodeLimits.CORES_PER_NODE_MAX + ")");
            }
            cluster.register(
                    node.name(),
                    PlainNodes.spec((int) cores, node.memoryMib() << MEBIBYTE_SHIFT, node.gpus(), node.model()));
        }
        this.scheduler = new ExternalScheduler(command, cluster);
        this.nanos = nanos;
    }

    String name() {
        return scheduler.name();
    }

    @Override
    public boolean place(OpenbPod pod, LongConsumer decided) {
        Resources request = PodLedger.request(pod).toBuilder()
                .clearCountables()
                .setCpuMillicores(pod.cpuMilli())
                .build();
        Job job = PodLedger.job(++pods, request);
        String uid = scheduler.submit(job);
        long begun = nanos.getAsLong();
        List<GangPlacement> gangs = scheduler.round();
        decided.accept(nanos.getAsLong() - begun);
        if (!cluster.victims(gangs).isEmpty()) {
            throw new SchedulerFailure("preempted a pod (expected: that only on a trace with times, such as philly:)");
        }
        gangs.forEach(scheduler::commit);
        if (gangs.isEmpty()) {
            scheduler.cancel(job.getTenant(), uid);
        }
        return !gangs.isEmpty();
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
