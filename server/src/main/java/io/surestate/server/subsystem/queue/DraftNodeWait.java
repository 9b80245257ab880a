package io.surestate.server.subsystem.queue;

import io.surestate.scheduler.autoscale.Autoscaler;
import io.surestate.scheduler.autoscale.ExpectedDemand;
import io.surestate.scheduler.autoscale.NodeWait;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.statemachine.state.query.PoolMembers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds what the node pools would do for a job that has not been submitted. Pure. */
final class DraftNodeWait {
    private DraftNodeWait() {}

    /** @param snapshot has selected the draft */
    static Optional<NodeWait> of(QueueSnapshot snapshot, String uid) {
        if (PoolMembers.elastic(snapshot.state()).isEmpty()) {
            return Optional.empty();
        }
        int own = snapshot.selected().get(0).position();
        // The jobs ahead of the draft get their nodes first.
        List<QueueSnapshot.Position> jobs = Stream.concat(
                        snapshot.first().stream().takeWhile(position -> position.position() < own),
                        snapshot.selected().stream())
                .toList();
        return Optional.ofNullable(new Autoscaler(ExpectedDemand.NONE)
                .decide(snapshot.withSelected(jobs), Map.of())
                .waits()
                .get(uid));
    }
}
