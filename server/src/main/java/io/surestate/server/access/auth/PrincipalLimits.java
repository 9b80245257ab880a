package io.surestate.server.access.auth;

import io.surestate.api.access.Portals;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Role;
import io.surestate.server.error.Refused;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Limits the request rate and the open calls of each principal on this server. Thread-safe. */
final class PrincipalLimits {
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    static final int UNARY_CALLS_MAX = 2_000;

    private final int requestsPerSecond;
    private final int streamsMax;
    private final LongSupplier nanos;
    private final Map<String, Usage> byPrincipal = new HashMap<>();

    private static final class Usage {
        /** When the admitted requests would be over at the allowed rate; up to a second ahead, which allows bursts. */
        long paidUntilNanos;

        int streams;
        int unaryCalls;
    }

    PrincipalLimits(int requestsPerSecond, int streamsMax, LongSupplier nanos) {
        this.requestsPerSecond = requestsPerSecond;
        this.streamsMax = streamsMax;
        this.nanos = nanos;
    }

    /** Admits a call or throws {@link Refused}. Returns what to run once when the call ends. */
    synchronized Runnable admit(Identity caller, boolean stream) {
        if (caller.getRole() == Role.ROLE_SERVER) {
            return () -> {};
        }
        long now = nanos.getAsLong();
        String principal = Portals.credentialHolder(caller.getPrincipal());
        Usage usage = byPrincipal.computeIfAbsent(principal, key -> {
            Usage fresh = new Usage();
            fresh.paidUntilNanos = now;
            return fresh;
        });
        // An agent opens a stream for each reader of its tasks, and those are counted already.
        if (stream && usage.streams >= streamsMax && caller.getRole() != Role.ROLE_AGENT) {
            throw Refused.exhausted("watches and other streams of " + principal + ": " + usage.streams
                    + " (expected: fewer than auth.streamsPerPrincipal, " + streamsMax + ")");
        }
        if (!stream && usage.unaryCalls >= UNARY_CALLS_MAX) {
            throw Refused.exhausted(
                    "requests of " + principal + " in flight: " + usage.unaryCalls + " (expected: fewer)");
        }
        if (caller.getRole() != Role.ROLE_ADMIN) {
            long debt = Math.max(0, usage.paidUntilNanos - now) + SECOND_NANOS / requestsPerSecond;
            if (debt > SECOND_NANOS) {
                throw Refused.exhausted("request rate of " + principal
                        + ": too high (expected: at most auth.requestsPerSecond, " + requestsPerSecond + ")");
            }
            usage.paidUntilNanos = now + debt;
        }
        count(usage, stream, 1);
        return () -> count(usage, stream, -1);
    }

    private synchronized void count(Usage usage, boolean stream, int change) {
        if (stream) {
            usage.streams += change;
        } else {
            usage.unaryCalls += change;
        }
    }

    synchronized void forgetIdle() {
        long now = nanos.getAsLong();
        byPrincipal
                .values()
                .removeIf(usage -> usage.streams == 0 && usage.unaryCalls == 0 && now - usage.paidUntilNanos >= 0);
    }
}
