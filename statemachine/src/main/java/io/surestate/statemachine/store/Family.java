package io.surestate.statemachine.store;

import java.util.Arrays;

/** A column family of the state store. */
public enum Family {
    /** Indexes of history, which no digest covers. Its label is that of RocksDB's own family, so servers without them can open a snapshot. */
    INDEX("default"),
    /** The last applied log position. */
    META("meta"),
    /** One row per live entity. */
    LIVE("live"),
    /** Rows that are written once and never changed. */
    HISTORY("history"),
    /** Digests by revision and the history's sums. */
    DIGEST("digest");

    private final String label;

    Family(String label) {
        this.label = label;
    }

    /** Its name on disk. */
    public String label() {
        return label;
    }

    static Family labelled(String label) {
        return Arrays.stream(values())
                .filter(family -> family.label.equals(label))
                .findFirst()
                .orElseThrow();
    }
}
