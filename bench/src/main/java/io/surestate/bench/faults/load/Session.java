package io.surestate.bench.faults.load;

import io.surestate.bench.faults.history.Event;
import io.surestate.bench.faults.history.Event.Answer;
import io.surestate.bench.faults.history.Event.Repeated;
import io.surestate.bench.faults.history.Event.Write;
import io.surestate.bench.faults.load.Requests.Request;
import io.surestate.bench.faults.testbed.Uptime;
import io.surestate.client.ClusterClient;
import io.surestate.client.Endpoint;
import io.surestate.client.SurestateException;
import java.util.function.Consumer;

/**
 * One client that knows all servers. It sends each write until it has a definite answer, and records that. One thread
 * sends; the other methods are thread-safe.
 */
final class Session {
    /** A longer gap between acknowledged writes is an interruption of service. */
    private static final long INTERRUPTION_MILLIS = 1_500;

    private static final long RETRY_MILLIS = 20;

    private final String name;
    private final ClusterClient client;
    private final Endpoint home;
    private final Consumer<Event> history;
    private volatile boolean atHome;
    private volatile long acknowledged;
    private volatile long resumed;

    Session(String name, ClusterClient client, Endpoint home, Consumer<Event> history) {
        this.name = name;
        this.client = client;
        this.home = home;
        this.history = history;
    }

    ClusterClient client() {
        return client;
    }

    /**
     * Asks its home server first until that keeps it waiting. Left alone, all clients would move to the leader, and no
     * fault of a follower would reach one.
     */
    void goHome() {
        atHome = true;
    }

    /** When the last write was acknowledged. */
    long acknowledged() {
        return acknowledged;
    }

    /** For how long writes have been acknowledged without interruption. */
    long servedMillis() {
        long now = Uptime.millis();
        return now - acknowledged > INTERRUPTION_MILLIS ? 0 : acknowledged - resumed;
    }

    Answer write(Request request) {
        long sent = Uptime.millis();
        Answer answer = send(request);
        long now = Uptime.millis();
        history.accept(new Write(name, request.operation(), request.name(), request.device(), sent, now, answer));
        if (answer.revision() > 0) {
            resumed = now - acknowledged > INTERRUPTION_MILLIS ? now : resumed;
            acknowledged = now;
        }
        return answer;
    }

    void repeat(Request request) {
        history.accept(new Repeated(request.name(), send(request)));
    }

    private Answer send(Request request) {
        if (atHome && Uptime.millis() - acknowledged <= INTERRUPTION_MILLIS) {
            client.endpoints().hint(home.toString());
        }
        long sent = Uptime.millis();
        try {
            return untilDefinite(request);
        } finally {
            if (Uptime.millis() - sent > INTERRUPTION_MILLIS / 2) {
                atHome = false;
            }
        }
    }

    private Answer untilDefinite(Request request) {
        while (true) {
            try {
                return request.call().apply(client);
            } catch (SurestateException failed) {
                if (!failed.outcomeUnknown() && !failed.detail().getRetryable()) {
                    return new Answer(
                            failed.detail().getRevision(), "", failed.code().name());
                }
                Uptime.sleep(RETRY_MILLIS);
            }
        }
    }
}
