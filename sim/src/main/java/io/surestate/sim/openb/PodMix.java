package io.surestate.sim.openb;

import io.surestate.api.Names;
import io.surestate.scheduler.capacity.DeviceRequirement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A workload derived from a pod list by repeating or thinning its classes of pods, evenly and without randomness. All factors are more
 * than 0 and at most {@value #FACTOR_MAX}; 1 changes nothing.
 *
 * @param cpuOnly factor on the number of pods without devices
 * @param shares factor on the number of pods that ask for a part of one device
 * @param multiGpu factor on the number of pods with several devices
 * @param cpuRequests factor on the CPU request of every pod
 */
public record PodMix(String name, double cpuOnly, double shares, double multiGpu, double cpuRequests) {
    /** The mixes on which policies are compared. */
    public static final List<PodMix> STANDARD = List.of(
            new PodMix("cpu-only-x0.5", 0.5, 1, 1, 1),
            new PodMix("cpu-only-x1", 1, 1, 1, 1),
            new PodMix("cpu-only-x1.5", 1.5, 1, 1, 1),
            new PodMix("cpu-only-x2", 2, 1, 1, 1),
            new PodMix("cpu-only-x3", 3, 1, 1, 1),
            new PodMix("cpu-requests-x1.25", 1, 1, 1, 1.25),
            new PodMix("cpu-requests-x1.5", 1, 1, 1, 1.5),
            new PodMix("shares-x3", 1, 3, 1, 1),
            new PodMix("multi-gpu-x8", 1, 1, 8, 1),
            new PodMix("combined", 3, 2, 4, 1.25));

    private static final int FACTOR_MAX = 10;

    public PodMix {
        check("cpuOnly", cpuOnly);
        check("shares", shares);
        check("multiGpu", multiGpu);
        check("cpuRequests", cpuRequests);
    }

    private static void check(String name, double factor) {
        if (!(factor > 0 && factor <= FACTOR_MAX)) {
            String expected = "more than 0, at most " + FACTOR_MAX;
            throw new IllegalArgumentException(Names.message(name, Double.toString(factor), expected));
        }
    }

    /** The pods of this mix. A first copy keeps its name, so that factors of 1 give the same list. */
    public List<OpenbPod> of(List<OpenbPod> pods) {
        List<OpenbPod> mix = new ArrayList<>();
        // The fraction of a copy that is carried to the next pod with the same factor.
        Map<Double, Double> carried = new HashMap<>();
        for (OpenbPod pod : pods) {
            double factor = factor(pod);
            double wanted = carried.getOrDefault(factor, 0.0) + factor;
            int copies = (int) wanted;
            carried.put(factor, wanted - copies);
            long cpuMilli = Math.round(pod.cpuMilli() * cpuRequests);
            for (int copy = 0; copy < copies; copy++) {
                String name = copy == 0 ? pod.name() : pod.name() + "/" + copy;
                mix.add(new OpenbPod(name, cpuMilli, pod.memoryMib(), pod.gpus(), pod.gpuMilli(), pod.models()));
            }
        }
        return mix;
    }

    private double factor(OpenbPod pod) {
        if (pod.gpus() == 0) {
            return cpuOnly;
        }
        if (pod.gpus() > 1) {
            return multiGpu;
        }
        return pod.gpuMilli() < DeviceRequirement.WHOLE_MILLI ? shares : 1;
    }
}
