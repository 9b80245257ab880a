package io.surestate.agent.power;

import java.io.IOException;
import java.util.Map;

/** Reads and sets the limits of one kind. Calls block. */
interface LimitSource {
    /** Of its ids. */
    String prefix();

    /** By id; empty if the node has none. */
    Map<String, Limit> read() throws IOException;

    void set(String id, long value) throws IOException;
}
