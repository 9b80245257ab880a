package io.surestate.scheduler.autoscale;

import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which nodes of the backfill reservation are to be on. A boot at its start would leave all of them idle, and hold up the
 * whole queue. Pure.
 *
 * @param head has a start
 */
record ReservedNodes(QueueSnapshot queue, BackfillReservation head, long bootMillis) {
    /** Empty nodes may idle this many times as long in all as such a boot would make the job's nodes idle. */
    private static final int DELAY_WEIGHT = 4;

    /** Returns the cluster time at which nodes must boot to be ready at the start. */
    long dueMillis() {
        return ClusterTime.at(start(), queue.state()).millis() - bootMillis;
    }

    /** Nodes boot only for a start that is certain. Those that are on also stay on for one that is near. */
    Collection<String> wanted() {
        Set<String> all = head.reserved().nodes();
        if (dueMillis() <= queue.clusterMillis() && !reliesOnPrediction()) {
            return all;
        }
        List<NodeEntry> empty =
                nodes().filter(entry -> entry.allocations().isEmpty()).toList();
        boolean near = empty.size() * (start() - queue.now()) <= bootMillis * all.size() * DELAY_WEIGHT;
        return near
                ? empty.stream()
                        .filter(NodeEntry::registered)
                        .map(entry -> entry.node().getName())
                        .toList()
                : List.of();
    }

    /** Returns whether the start needs a job to end before its time limit. */
    private boolean reliesOnPrediction() {

        return head.tentative()
                && nodes().flatMap(node -> node.allocations().stream())
                        .flatMap(held -> queue.state().job(held.getTask().getJobUid()).stream())
                        .map(entry -> entry.job().getStatus())
                        .filter(status -> new ClusterTime(status.getExpiresMillis()).timestamp(queue.state()) > start())
                        .mapToLong(status -> status.getAllocatedMillis() + status.getPredictedRunMillis())
                        .anyMatch(predicted -> predicted <= start() && predicted >= Math.min(start(), queue.now()));
    }

    private long start() {
        return head.start().orElseThrow();
    }

    private Stream<NodeEntry> nodes() {
        return head.reserved().nodes().stream().flatMap(name -> queue.state().node(name).stream());
    }
}
