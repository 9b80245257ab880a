package io.surestate.scheduler.view;

import io.surestate.api.v1.Telemetry;
import io.surestate.scheduler.rule.Rule;
import java.util.List;
import java.util.Set;

/** The live telemetry that placement takes into account. */
public interface NodeSignals {
    /** For simulations, which have no telemetry. */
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

    /** The pressure rules that apply to a node. */
    Set<Rule> pressure(String node);

    /** Node-level telemetry to record with a placement; the default instance if unknown. */
    Telemetry of(String node);

    /** Whether the node has cached all of these images, given by complete references. */
    default boolean hasImages(String node, List<String> references) {
        return false;
    }
}
