package io.surestate.agent.device;

import io.surestate.api.DeviceCondition;
import io.surestate.api.v1.NodeSpec;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Checks whether tasks could use the devices of one source. Called by one thread at a time; may block. */
public interface Readiness {
    /**
     * Returns a check for each condition that it can check now. A check gives reason and remedy, or an empty text if the condition does not hold.
     *
     * @param devices those that the source has listed now, or else those known from before
     */
    Map<DeviceCondition, Supplier<String>> checks(NodeSpec devices, DeviceSource.Finding finding);

    /** Runs all checks. */
    default Map<DeviceCondition, String> check(NodeSpec devices, DeviceSource.Finding finding) {
        Map<DeviceCondition, String> problems = new TreeMap<>();
        checks(devices, finding).forEach((condition, check) -> problems.put(condition, check.get()));
        return problems;
    }

    /** Returns the same checks, except that this condition does not hold while its cause is intended. */
    default Readiness unless(DeviceCondition condition, BooleanSupplier intended) {
        return (devices, finding) -> {
            Map<DeviceCondition, Supplier<String>> checks = new TreeMap<>(checks(devices, finding));
            checks.computeIfPresent(condition, (same, check) -> () -> {
                String problem = check.get();
                return problem.isEmpty() || intended.getAsBoolean() ? "" : problem;
            });
            return checks;
        };
    }

    /** The same without these conditions, whose checks never run. */
    default Readiness ignoring(Set<DeviceCondition> ignored) {
        return (devices, finding) -> {
            Map<DeviceCondition, Supplier<String>> checks = new TreeMap<>(checks(devices, finding));
            checks.keySet().removeAll(ignored);
            return checks;
        };
    }
}
