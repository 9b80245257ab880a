package io.surestate.daemon.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.surestate.api.Names;
import io.surestate.tls.LoginToken;
import io.surestate.tls.Pem;
import io.surestate.tls.TlsStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Makes the reply for each account: lines of {@code KEY=VALUE} with the servers, and either the authority and a token or an error.
 * An account has at most one lookup at a time, however often it asks. Thread-safe.
 */
public final class LoginReplies {
    /** For so long an account gets the same token. A change of its groups takes effect after that. */
    static final Duration TOKEN_REUSE = Duration.ofSeconds(15);

    static final Duration ERROR_REUSE = Duration.ofSeconds(1);
    /** Connections of one account that wait for its lookup. */
    static final int WAITING_MAX = 512;

    /** This line follows an error that says nothing about the account. */
    private static final String TEMPORARY = "temporary=true\n";

    private static final Duration REFRESH = Duration.ofMinutes(1);
    private static final int ACCOUNTS_KEPT = 1_024;

    /** The name service. */
    public interface Directory {
        /** May block. Throws with a message for the peer, and an {@link InterruptedIOException} if it took too long. */
        UnixAccount find(long uid) throws IOException;
    }

    private record Reply(String text, Instant made, Duration reuse) {}

    private final Supplier<List<String>> servers;
    private final TlsStore tls;
    private final Directory directory;
    private final InstantSource time;
    private final Executor lookups;
    private final Map<Long, CompletableFuture<Reply>> byAccount = new HashMap<>();

    public LoginReplies(
            Supplier<List<String>> servers, TlsStore tls, Directory directory, InstantSource time, Executor lookups) {
        this.servers = servers;
        this.tls = tls;
        this.directory = directory;
        this.time = time;
        this.lookups = lookups;
    }

    /** Never blocks. */
    public synchronized CompletableFuture<String> of(long uid) {
        CompletableFuture<Reply> reply = byAccount.get(uid);
        if (reply == null || isStale(reply)) {
            if (byAccount.size() >= ACCOUNTS_KEPT) {
                byAccount.values().removeIf(this::isStale);
            }
            reply = CompletableFuture.supplyAsync(() -> make(uid), lookups);
            byAccount.put(uid, reply);
        }
        return reply.getNumberOfDependents() < WAITING_MAX
                ? reply.thenApply(Reply::text)
                : CompletableFuture.completedFuture(error("more than " + WAITING_MAX
                                + " of your commands wait for the name service (expected: fewer)")
                        + TEMPORARY);
    }

    private boolean isStale(CompletableFuture<Reply> reply) {
        if (!reply.isDone() || reply.isCompletedExceptionally()) {
            return reply.isDone();
        }
        Duration age = Duration.between(reply.join().made(), time.instant());
        return age.isNegative() || age.compareTo(reply.join().reuse()) >= 0;
    }

    private Reply make(long uid) {
        try {
            UnixAccount account = directory.find(uid);
            Instant now = time.instant();
            String token = LoginToken.issue(
                    account.name(),
                    account.groups(),
                    now.plus(LoginToken.LIFETIME),
                    tls.key().orElseThrow());
            String authorities = Base64.getEncoder()
                    .encodeToString(Pem.encode(tls.authorities()).getBytes(UTF_8));
            return new Reply(
                    serverLine() + "ca=" + authorities + "\ntoken=" + token + "\nrefresh=" + REFRESH.toSeconds() + "\n",
                    now,
                    TOKEN_REUSE);
        } catch (InterruptedIOException slow) {
            return new Reply(error(String.valueOf(slow.getMessage())) + TEMPORARY, time.instant(), ERROR_REUSE);
        } catch (IOException | GeneralSecurityException refused) {
            return new Reply(error(String.valueOf(refused.getMessage())), time.instant(), ERROR_REUSE);
        }
    }

    private String serverLine() {
        return "server=" + String.join(",", servers.get()) + "\n";
    }

    /** The command service gets no token, and learns from this reply to which servers it may connect. */
    private String error(String message) {
        return "error=" + Names.printable(message) + "\n" + serverLine();
    }
}
