package io.surestate.server.provider;

import java.io.IOException;

/** The power control of single machines. Thread-safe; calls block. */
interface PowerSwitch {
    /** Whether the machine is fully off. One that is on its way in either direction is not. */
    boolean isOff(String node) throws IOException;

    void on(String node) throws IOException;

    /** Asks for a shutdown, or with {@code force} cuts the power. */
    void off(String node, boolean force) throws IOException;
}
