package io.surestate.agent.device;

import io.surestate.api.DeviceCondition;
import io.surestate.api.v1.NodeSpec;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Checks whether tasks could use the devices of one source. Called by one thread at a time; may block. */
public interface Readiness {
    /**
     * Returns the reason and remedy of each condition that it could check; an empty text means that it does not hold.
     *
     * @param devices those that the source has listed now, or else those known from before
     */
    Map<DeviceCondition, String> check(NodeSpec devices, DeviceSource.Finding finding);

    /** The same without these conditions. */
    default Readiness ignoring(Set<DeviceCondition> ignored) {
        return (devices, finding) -> {
            Map<DeviceCondition, String> problems = new TreeMap<>(check(devices, finding));
            problems.keySet().removeAll(ignored);
            return problems;
        };
    }
}
