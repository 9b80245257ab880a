package io.surestate.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.surestate.api.limits.ClientLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ErrorDetail;
import io.surestate.api.v1.ExecStart;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Client of a Surestate cluster: follows the leader, retries idempotent calls, and throws {@link SurestateException}
 * for every error. Thread-safe.
 */
public final class ClusterClient implements AutoCloseable {
    /** With this option set to true, a stub on {@link #channel} makes a unary call for each command and uses no stream. */
    public static final CallOptions.Key<Boolean> UNARY_ONLY = CallOptions.Key.createWithDefault("unary-only", false);

    private static final int UNAVAILABLE_ROUNDS_PER_DOUBLING = 3;

    private final Endpoints endpoints;
    private final ExecPacing execs;
    private final Channels channels;
    private final Optional<SharedCalls> shared;
    private final LeaderRouting routing;
    private final Hedging hedging;
    private final ClientClock clock;
    private final RandomGenerator random;
    private final RequestIds requestIds;
    private final ClusterTime clusterTime;
    private final Acknowledgements acknowledgements;
    private final KnownHistory history = new KnownHistory();

    /** A client on the machine's clock with one network thread. */
    public ClusterClient(List<Endpoint> servers, RandomGenerator random) {
        this(servers, random, ClientClock.system(), 1);
    }

    /** A client of a secured cluster, on the machine's clock with one network thread. */
    public ClusterClient(List<Endpoint> servers, RandomGenerator random, Credentials credentials) {
        this(servers, random, ClientClock.system(), 1, credentials);
    }

    /** @param networkThreads threads that carry all connections, at least 1 */
    public ClusterClient(List<Endpoint> servers, RandomGenerator random, ClientClock clock, int networkThreads) {
        this(servers, random, clock, networkThreads, Credentials.plaintext());
    }

    /** As above, with credentials. */
    public ClusterClient(
            List<Endpoint> servers,
            RandomGenerator random,
            ClientClock clock,
            int networkThreads,
            Credentials credentials) {
        this(new Endpoints(servers), random, clock, new Channels(networkThreads, credentials, clock), Optional.empty());
    }

    /** A client of {@link SharedConnections}. */
    ClusterClient(List<Endpoint> servers, RandomGenerator random, Channels channels, SharedCalls calls) {
        this(new Endpoints(servers), random, ClientClock.system(), channels, Optional.of(calls));
    }

    private ClusterClient(
            Endpoints endpoints,
            RandomGenerator random,
            ClientClock clock,
            Channels channels,
            Optional<SharedCalls> shared) {
        this.endpoints = endpoints;
        this.channels = channels;
        this.shared = shared;
        this.routing = new LeaderRouting(endpoints, channels);
        this.hedging = new Hedging(endpoints, clock);
        this.execs = new ExecPacing(clock, random);
        this.clock = clock;
        this.random = random;
        this.requestIds = new RequestIds(random);
        this.clusterTime = new ClusterTime(clock);
        this.acknowledgements = new Acknowledgements(this);
    }

    /**
     * Sends one request and waits for the answer, over as many servers and attempts as {@code timeout} allows. A
     * mutation without a request id gets one, and an expiry if cluster time is known; both stay the same over all
     * attempts. Outcomes under such an id are acknowledged once their answers are here, so that the servers can drop
     * them; under an id of the caller's own they are kept.
     *
     * @throws SurestateException if it was refused or no server answered; {@link SurestateException#outcomeUnknown} if
     *     it is a mutation that may have taken effect; HISTORY_CHANGED, once, if the cluster was restored from a backup
     *     since the last answer
     */
    public <Q, R> R call(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        Stamped<Q> stamped = Stamped.of(request, requestIds, clusterTime);
        try {
            R reply = new UnaryCall<>(this, method, stamped.request(), timeout).run();
            clusterTime.learn(reply);
            acknowledgements.answered(stamped);
            return reply;
        } catch (SurestateException refused) {
            if (refused.code() == ErrorCode.ERROR_CODE_HISTORY_CHANGED) {
                history.forget();
                clusterTime.forget();
            }
            if (refused.code() == ErrorCode.ERROR_CODE_REQUEST_EXPIRED) {
                clusterTime.forget();
            }
            if (refused.detail().getRevision() > 0 && !refused.outcomeUnknown()) {
                acknowledgements.answered(stamped);
            }
            throw refused;
        }
    }

    /** Cluster time as estimated from responses. */
    public ClusterTime clusterTime() {
        return clusterTime;
    }

    /**
     * Opens a response stream, trying each server until the first response arrives or {@code openTimeout} expires.
     * Later failures are thrown, and the caller resumes with a new stream.
     */
    public <Q, R> AnswerStream<R> stream(MethodDescriptor<Q, R> method, Q request, Duration openTimeout) {
        return new AnswerStream<>(new StreamOpener<>(this, method, request), new Retries(this, openTimeout));
    }

    /** Runs a command inside a task, trying each server until it starts or {@code openTimeout} expires. */
    public ExecCall exec(ExecStart start, Duration openTimeout) {
        return execs.counting(() -> new ExecCall(this, start, new Retries(this, openTimeout), execs));
    }

    /** The endpoint selector, for callers that manage their own streams and report failures to it. */
    public Endpoints endpoints() {
        return endpoints;
    }

    /**
     * The connection to {@code endpoint}, for generated stubs. Like {@link #call}, it sends concurrent commands on one stream.
     * Callbacks run on the network thread and must not block.
     */
    public Channel channel(Endpoint endpoint) {
        return shared.isPresent() ? shared.get().on(channels.to(endpoint)) : channels.forCalls(endpoint);
    }

    /** Whether a connection to the server that would get the next call is open. Opens none. */
    public boolean isConnected() {
        return channels.isConnected(endpoints.current());
    }

    LeaderRouting routing() {
        return routing;
    }

    Hedging hedging() {
        return hedging;
    }

    KnownHistory history() {
        return history;
    }

    ClientClock clock() {
        return clock;
    }

    /**
     * Exponential backoff with jitter after attempt {@code attempt} (from 1), in milliseconds. While servers are
     * unavailable it doubles only after some rounds over all of them, or the client would wait longer than an election takes.
     */
    long backoffMillis(int attempt, ErrorDetail detail) {
        int perDoubling = detail.getCode() == ErrorCode.ERROR_CODE_UNAVAILABLE
                ? UNAVAILABLE_ROUNDS_PER_DOUBLING * endpoints.listed().size()
                : 1;
        int doublings = Math.min(Math.max(attempt - 1, 0) / perDoubling, 10);
        long full = Math.min(ClientLimits.CALL_BACKOFF_MILLIS_MAX, ClientLimits.CALL_BACKOFF_MILLIS_MIN << doublings);
        return Math.max(full / 2 + random.nextLong(full / 2 + 1), detail.getRetryAfterMillis());
    }

    /**
     * Flushes pending acknowledgements if a server answers soon, then cancels all calls and stops the network thread.
     * {@link SharedConnections} stay open.
     */
    @Override
    public void close() {
        if (shared.isPresent()) {
            acknowledgements.sendAll(() -> shared.get().detachedOn(channels.to(endpoints.current())));
            shared.get().close();
        } else {
            acknowledgements.close();
            channels.close();
        }
    }
}
