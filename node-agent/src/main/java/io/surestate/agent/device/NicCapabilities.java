package io.surestate.agent.device;

import io.surestate.api.Capabilities;
import io.surestate.api.v1.Nic;
import io.surestate.api.v1.NodeSpec;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Merges what plug-ins say of a node's NICs, and labels the node for selectors. Pure. */
final class NicCapabilities {
    private NicCapabilities() {}

    /** @param reported only names and capabilities count; a NIC that the node lacks is ignored */
    static void addTo(NodeSpec.Builder spec, List<Nic> reported) {
        Set<String> all = new TreeSet<>();
        for (Nic.Builder nic : spec.getNicsBuilderList()) {
            Set<String> own = new TreeSet<>(nic.getCapabilitiesList());
            reported.stream()
                    .filter(other -> other.getName().equals(nic.getName()))
                    .forEach(other -> own.addAll(other.getCapabilitiesList()));
            nic.clearCapabilities().addAllCapabilities(own);
            all.addAll(own);
        }
        for (String capability : all) {
            String key = Capabilities.NIC_LABEL + capability;
            if (spec.getLabelsList().stream().noneMatch(label -> label.getKey().equals(key))) {
                spec.addLabelsBuilder().setKey(key).setValue("true");
            }
        }
    }
}
