package io.surestate.server.subsystem.monitoring;

import java.util.HashSet;
import java.util.Set;

/** Bounds the values of a label that users or agents choose: those beyond the limit share one series. Not thread-safe. */
final class LabelLimit {
    /** No tenant or condition can have this name. */
    static final String OTHERS = "(others)";

    private final Set<String> admitted = new HashSet<>();
    private final int max;

    LabelLimit(int max) {
        this.max = max;
    }

    String of(String value) {
        if (admitted.size() < max) {
            admitted.add(value);
        }
        return admitted.contains(value) ? value : OTHERS;
    }
}
