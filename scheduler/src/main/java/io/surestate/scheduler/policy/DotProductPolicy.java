package io.surestate.scheduler.policy;

import io.surestate.scheduler.capacity.DeviceChoice;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.Shape;

/**
 * Prefers the node whose free amounts have the smallest dot product with the task's request, so that little of what the
 * task asks for is left there.
 */
public final class DotProductPolicy implements Policy {
    private static final int SCORE_MAX = 100;

    @Override
    public double score(Shape shape, NodeRow node, DeviceChoice choice) {
        double cpu = (node.cpuFreeMilli() / BestFitPolicy.CPU_MILLI_SCALE)
                * (shape.cpuMilli() / BestFitPolicy.CPU_MILLI_SCALE);
        double devices = (node.devicesFreeMilli() / BestFitPolicy.DEVICE_MILLI_SCALE)
                * (shape.deviceMilli() / BestFitPolicy.DEVICE_MILLI_SCALE);
        return (int) (SCORE_MAX * (1 - (cpu + devices) / 2));
    }
}
