package io.surestate.server.api;

import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A request's server-side timeout: the caller's deadline minus time for the response, capped by the server's own. */
public final class RequestDeadline {
    /** Without a quorum every request is answered within this time. */
    public static final Duration WAIT_MAX = Duration.ofSeconds(5);

    /** A read that a quorum has confirmed may go on for this long. */
    private static final Duration LONG_READ_MAX = Duration.ofMinutes(5);

    private static final long WAY_BACK_MILLIS = 50;

    private static final Context.Key<Deadline> OF_COMMAND = Context.key("surestate-command-deadline");

    private RequestDeadline() {}

    /**
     * Starts a command of a stream, which has a timeout of its own. Unlike a gRPC deadline, this needs no timer.
     *
     * @param timeoutMillis 0 or less = none
     */
    public static <T> T within(long timeoutMillis, Supplier<T> start) {
        if (timeoutMillis <= 0) {
            return start.get();
        }
        Context command = Context.current().withValue(OF_COMMAND, Deadline.after(timeoutMillis, TimeUnit.MILLISECONDS));
        Context previous = command.attach();
        try {
            return start.get();
        } finally {
            command.detach(previous);
        }
    }

    /** Reads the deadline of the call that this thread works on. */
    public static long remainingMillis() {
        return remainingMillis(WAIT_MAX.toMillis());
    }

    /** Returns the time for a read that needs no more quorum. */
    public static long longReadMillis() {
        return remainingMillis(LONG_READ_MAX.toMillis());
    }

    private static long remainingMillis(long ours) {
        Deadline ofCommand = OF_COMMAND.get();
        Deadline deadline = ofCommand != null ? ofCommand : Context.current().getDeadline();

        if (deadline == null) {
            return ours;
        }
        long theirs = deadline.timeRemaining(TimeUnit.MILLISECONDS) - WAY_BACK_MILLIS;
        return Math.max(1, Math.min(ours, theirs));
    }
}
