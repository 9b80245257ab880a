package io.surestate.agent.launch;

import java.util.Optional;
import java.util.Set;

/**
 * How a program ended.
 *
 * @param code 0-255; 0 when {@code signal} is not 0
 * @param signal that killed it; 0 = it exited
 */
public record Exit(int code, int signal) {
    private static final int SIGNAL_BASE = 128;
    private static final int SIGNAL_MAX = 64;

    /** They are SIGHUP, SIGKILL and SIGTERM. */
    private static final Set<Integer> SHUTDOWN_SIGNALS = Set.of(1, 9, 15);

    /** Reads the launcher's {@code CODE SIGNAL}. */
    static Optional<Exit> parse(String text) {
        String[] parts = text.split(" ", -1);
        if (parts.length != 2) {
            return Optional.empty();
        }
        try {
            return Optional.of(new Exit(Integer.parseInt(parts[0]), Integer.parseInt(parts[1])));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** What an OCI runtime's own exit says of the program: it ends with 128 + n for one that was killed by signal n, and cannot say it otherwise. */
    public Exit ofRuntime() {
        int killer = code - SIGNAL_BASE;
        return signal == 0 && killer > 0 && killer <= SIGNAL_MAX ? new Exit(0, killer) : this;
    }

    /** Returns whether a signal that init sends at a shutdown killed the program, or the child whose status it passed on. */
    public boolean isByShutdownSignal() {
        return SHUTDOWN_SIGNALS.contains(ofRuntime().signal());
    }
}
