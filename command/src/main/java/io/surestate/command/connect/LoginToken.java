package io.surestate.command.connect;

import io.surestate.command.CliContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Supplier;

/** Supplies the token of a login socket to each call, and asks for a new one when it is due. Thread-safe; blocks while it asks. */
public final class LoginToken implements Supplier<String> {
    /** A token is still used for this long once a new one is due. It lasts five minutes, and is due after one. */
    public static final Duration GRACE = Duration.ofMinutes(2);
    /** A call waits this long for the service when the token is past its {@link #GRACE}. */
    static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final LoginClient socket;
    private final InstantSource time;
    private final CliContext.Pause pause;
    private String token;
    private Instant due;

    public LoginToken(LoginClient socket, LoginAnswer first, InstantSource time, CliContext.Pause pause) {
        this.socket = socket;
        this.time = time;
        this.pause = pause;
        this.token = first.token();
        this.due = time.instant().plus(first.refresh());
    }

    @Override
    public synchronized String get() {
        Instant began = time.instant();
        while (!time.instant().isBefore(due)) {
            try {
                LoginAnswer answer = socket.ask();
                token = answer.token();
                due = time.instant().plus(answer.refresh());
                break;
            } catch (IOException failed) {
                Instant now = time.instant();
                if (now.isBefore(due.plus(GRACE))) {
                    break;
                }
                if (now.isAfter(began.plus(PATIENCE)) || Thread.currentThread().isInterrupted()) {
                    throw new UncheckedIOException(failed.getMessage(), failed);
                }
                pause.sleep(RETRY_INTERVAL);
            }
        }
        return token;
    }
}
