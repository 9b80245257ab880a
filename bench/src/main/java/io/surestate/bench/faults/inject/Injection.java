package io.surestate.bench.faults.inject;

import java.util.Optional;
import java.util.function.Supplier;

/** A fault that is in force. */
@FunctionalInterface
public interface Injection {
    /** Called several times a second. The fault stays in force while this is false, up to a limit. */
    default boolean hasTakenEffect() {
        return true;
    }

    /** Ends the fault as an operator would. Returns the evidence that it took effect; empty if there is none. */
    Optional<String> heal();

    /** A fault that stays until {@code evidence} shows it. */
    static Injection until(Supplier<Optional<String>> evidence, Runnable heal) {
        return new Injection() {
            private Optional<String> seen = Optional.empty();

            @Override
            public boolean hasTakenEffect() {
                Optional<String> now = evidence.get();
                seen = seen.or(() -> now);
                return seen.isPresent();
            }

            @Override
            public Optional<String> heal() {
                heal.run();
                return seen;
            }
        };
    }
}
