package io.surestate.scheduler.capacity;

import io.surestate.api.v1.Countable;
import java.util.List;

/**
 * What a task asks for besides CPU, memory and devices. Immutable.
 *
 * @param networkBits bit/s of the node's NICs, taken from a single NIC if one suffices
 * @param storageBytes bytes of a single local storage
 * @param consumables amounts of the node's consumable resources
 * @param ofCluster amounts of cluster-wide resources, which do not constrain the node
 * @param numaAligned whether all cores and devices must be in one NUMA node
 * @param deviceLinkBits the bit/s that must link each pair of its devices, or 0
 * @param filters the constraints on its node
 */
public record ExtendedRequirements(
        long networkBits,
        long storageBytes,
        List<Countable> consumables,
        List<Countable> ofCluster,
        boolean numaAligned,
        long deviceLinkBits,
        List<TaskFilter> filters) {
    /** This instance requires nothing. */
    public static final ExtendedRequirements NONE =
            new ExtendedRequirements(0, 0, List.of(), List.of(), false, 0, List.of());

    public ExtendedRequirements {
        consumables = List.copyOf(consumables);
        ofCluster = List.copyOf(ofCluster);
        filters = List.copyOf(filters);
    }

    /** Returns whether the task requests no consumable of the node. */
    boolean takesNothing() {
        return networkBits == 0 && storageBytes == 0 && consumables.isEmpty();
    }
}
