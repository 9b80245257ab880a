package io.surestate.scheduler.gang;

import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.fabric.Fabric;
import io.surestate.scheduler.placer.Placer;
import java.util.List;

/** These collaborators of a search stay valid until the indices of the nodes change. */
record SearchParts(ClusterCapacity capacity, Placer placer, Fabric fabric, DomainChooser chooser) {
    SearchParts(ClusterCapacity capacity, Placer placer, Fabric fabric) {
        this(capacity, placer, fabric, new DomainChooser(capacity, fabric));
    }

    void undo(List<TaskPlacement> tasks) {
        placer.undo(tasks.stream().map(TaskPlacement::place).toList());
    }
}
