package io.surestate.scheduler.view;

import io.surestate.api.v1.Telemetry;
import io.surestate.scheduler.rule.Rule;
import java.util.List;
import java.util.Set;

/** The live telemetry that placement takes into account. */
public interface NodeSignals {
    /** Simulations use this instance, which has no telemetry. */
    NodeSignals NONE = new NodeSignals() {
        @Override
        public Set<Rule> pressure(String node) {
            return Set.of();
        }

        @Override
        public Telemetry of(String node) {
            return Telemetry.getDefaultInstance();
        }
    };

    /** Returns the pressure rules that apply to a node. */
    Set<Rule> pressure(String node);

    /** Returns the node's telemetry to record with a placement, or the default instance if it is unknown. */
    Telemetry of(String node);

    /** Returns whether the node has cached all of these images, given by complete references. */
    default boolean hasImages(String node, List<String> references) {
        return false;
    }
}
