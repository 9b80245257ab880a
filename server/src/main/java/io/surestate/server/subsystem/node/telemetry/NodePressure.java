package io.surestate.server.subsystem.node.telemetry;

import io.surestate.api.v1.Telemetry;
import io.surestate.scheduler.rule.Rule;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** A node's pressure signals (heat, overload), with hysteresis so that they do not flap at a threshold. Immutable. */
record NodePressure(Set<Signal> pressure) {
    static final NodePressure NONE = new NodePressure(Set.of());

    /**
     * Thresholds in the units of {@link Telemetry}. Full utilization is not pressure: a node with all cores busy has a
     * load of 1,000.
     */
    enum Signal {
        LOAD(Rule.LOAD, 1_500, 1_200, Telemetry::getLoadMilli),
        NETWORK(Rule.NETWORK, 900, 700, Telemetry::getNetworkMilli),
        TEMPERATURE(Rule.TEMPERATURE, 85, 78, Telemetry::getTemperatureCelsius),
        POWER(Rule.POWER, 950, 880, Telemetry::getPowerMilli);

        private final Rule rule;
        private final int from;
        private final int below;
        // Never modified.
        @SuppressWarnings("ImmutableEnumChecker")
        private final ToIntFunction<Telemetry> reading;

        Signal(Rule rule, int from, int below, ToIntFunction<Telemetry> reading) {
            this.rule = rule;
            this.from = from;
            this.below = below;
            this.reading = reading;
        }

        private boolean shows(Telemetry now, boolean before) {
            return reading.applyAsInt(now) >= (before ? below : from);
        }
    }

    NodePressure {
        pressure = Set.copyOf(pressure);
    }

    NodePressure after(Telemetry now) {
        EnumSet<Signal> shown = EnumSet.noneOf(Signal.class);
        for (Signal signal : Signal.values()) {
            if (signal.shows(now, pressure.contains(signal))) {
                shown.add(signal);
            }
        }
        return new NodePressure(shown);
    }

    /** Whether the node is about to harm itself or what runs there. */
    boolean severe() {
        return pressure.contains(Signal.TEMPERATURE) || pressure.contains(Signal.POWER);
    }

    /** The pressure rules that apply to the node. */
    Set<Rule> rules() {
        return pressure.stream().map(signal -> signal.rule).collect(Collectors.toUnmodifiableSet());
    }

    /** The number of active signals. */
    int level() {
        return pressure.size();
    }
}
