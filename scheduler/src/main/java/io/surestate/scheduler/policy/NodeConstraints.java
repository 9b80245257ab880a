package io.surestate.scheduler.policy;

import io.surestate.scheduler.capacity.DeviceRequirement;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.Shape;
import io.surestate.scheduler.capacity.TaskFilter;
import java.util.List;

/** Says which nodes a task could ever use, by its partition, pool, node selector and classes of devices. */
record NodeConstraints(List<TaskFilter> filters, List<DeviceRequirement> devices) {
    static NodeConstraints of(Shape shape) {
        return new NodeConstraints(
                shape.others().filters().stream().filter(TaskFilter::isStatic).toList(), shape.devices());
    }

    boolean allows(NodeRow node) {
        if (!TaskFilter.allAllow(filters, node)) {
            return false;
        }
        for (DeviceRequirement request : devices) {
            if (node.deviceClasses().stream().noneMatch(request::accepts)) {
                return false;
            }
        }
        return node.hasAnything();
    }
}
