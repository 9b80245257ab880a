package io.surestate.scheduler.view;

import io.surestate.api.v1.Telemetry;
import io.surestate.scheduler.rule.Rule;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
        public Map<String, Set<Rule>> underPressure(List<NodeEntry> nodes) {
            return Collections.emptyMap();
        }

        @Override
        public Telemetry of(String node) {
            return Telemetry.getDefaultInstance();
        }
    };

    /** Returns the pressure rules that apply to a node. */
    Set<Rule> pressure(String node);

    /** Returns the {@link #pressure} of at least those of these nodes that have any, by name. */
    default Map<String, Set<Rule>> underPressure(List<NodeEntry> nodes) {
        Map<String, Set<Rule>> pressed = new LinkedHashMap<>();
        for (NodeEntry entry : nodes) {
            Set<Rule> rules = pressure(entry.node().getName());
            if (!rules.isEmpty()) {
                pressed.put(entry.node().getName(), rules);
            }
        }
        return pressed;
    }

    /** Returns the node's telemetry to record with a placement, or the default instance if it is unknown. */
    Telemetry of(String node);

    /** Returns whether the node has cached all of these images, given by complete references. */
    default boolean hasImages(String node, List<String> references) {
        return false;
    }

    /** Returns the nodes that have a copy of a data set, or are making one, in no particular order. */
    default Set<String> holdersOf(String dataSetId) {
        return Set.of();
    }
}
