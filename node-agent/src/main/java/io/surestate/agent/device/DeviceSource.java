package io.surestate.agent.device;

import io.surestate.api.v1.Domain;
import io.surestate.api.v1.NodeSpec;
import io.surestate.manifest.hardware.DeviceReading;
import java.util.List;
import java.util.Map;

/**
 * A source of device information: a vendor tool or a plug-in. Called by one thread at a time; may block as long as its
 * programs.
 */
public interface DeviceSource {
    /** Such as {@code nvidia-smi}; each source has another. */
    String name();

    Finding refresh();

    /** Returns the domains that the source gives the node after a finding, given those that it gave before. */
    default List<Domain> domains(List<Domain> before, Finding finding) {
        return finding instanceof Found found ? found.part().getDomainsList() : List.of();
    }

    /** The result of a poll. */
    sealed interface Finding {}

    /** There is nothing of this kind here. */
    record Absent() implements Finding {}

    /**
     * The devices could not be listed.
     *
     * @param faults of devices that the error names, by PCI address
     */
    record Failed(String reason, Map<String, String> faults) implements Finding {
        public Failed(String reason) {
            this(reason, Map.of());
        }
    }

    /**
     * Everything that is there now.
     *
     * @param part devices, links, domains, labels and consumable resources; ordinals count within this finding only
     * @param readings of devices, by their ordinals in the part
     * @param trouble a non-fatal problem; empty = nothing
     * @param stableIds by ordinal in the part: what a device is numbered by, for those whose hardware id is not always
     *     available
     */
    record Found(NodeSpec part, List<DeviceReading> readings, String trouble, Map<Integer, String> stableIds)
            implements Finding {
        public Found(NodeSpec part, List<DeviceReading> readings, String trouble) {
            this(part, readings, trouble, Map.of());
        }

        public Found {
            readings = List.copyOf(readings);
            stableIds = Map.copyOf(stableIds);
        }

        Found inDomains(List<Domain> domains) {
            return new Found(
                    part.toBuilder().clearDomains().addAllDomains(domains).build(), readings, trouble, stableIds);
        }
    }
}
