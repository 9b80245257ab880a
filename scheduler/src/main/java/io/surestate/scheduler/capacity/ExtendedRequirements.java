package io.surestate.scheduler.capacity;

import io.surestate.api.v1.Countable;
import java.util.List;

/**
 * What a task asks for beside CPU, memory and devices. Immutable.
 *
 * @param networkBits bit/s of the node's NICs, from one where one has it
 * @param storageBytes of one local storage
 * @param consumables amounts by name, of the node
 * @param ofCluster amounts by name, of the whole cluster: they say nothing of the node
 * @param numaAligned all cores and devices of one NUMA node
 * @param deviceLinkBits bit/s that join each two of its devices; 0 = none need to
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
    /** Nothing. */
    public static final ExtendedRequirements NONE = new ExtendedRequirements(0, 0, List.of(), List.of(), false, 0);

    public ExtendedRequirements {
        consumables = List.copyOf(consumables);
        ofCluster = List.copyOf(ofCluster);
        filters = List.copyOf(filters);
    }

    /** On any node, beside other tasks. */
    public ExtendedRequirements(
            long networkBits,
            long storageBytes,
            List<Countable> consumables,
            List<Countable> ofCluster,
            boolean numaAligned,
            long deviceLinkBits) {
        this(networkBits, storageBytes, consumables, ofCluster, numaAligned, deviceLinkBits, List.of());
    }

    /** Whether no consumable of the node is requested. */
    boolean takesNothing() {
        return networkBits == 0 && storageBytes == 0 && consumables.isEmpty();
    }
}
