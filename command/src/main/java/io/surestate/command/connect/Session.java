package io.surestate.command.connect;

import io.grpc.MethodDescriptor;
import io.surestate.api.field.NeededLevel;
import io.surestate.api.limits.ClientLimits;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.ExecStart;
import io.surestate.api.v1.GetStatusRequest;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ListServersRequest;
import io.surestate.api.v1.PageInfo;
import io.surestate.api.v1.PageRequest;
import io.surestate.api.v1.ReadOptions;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.ServerRole;
import io.surestate.api.v1.WatchGrpc;
import io.surestate.api.v1.WatchRequest;
import io.surestate.client.AnswerStream;
import io.surestate.client.ClusterClient;
import io.surestate.client.ExecCall;
import io.surestate.client.RequestIds;
import io.surestate.client.ResumingWatch;
import io.surestate.command.Caller;
import io.surestate.command.CliException;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/** Makes the RPCs of one command to a cluster. Thread-safe. */
public final class Session implements AutoCloseable {
    /** A command that has waited this long says why. */
    public static final Duration UNEXPLAINED_MAX = Duration.ofSeconds(5);

    /** This matches the methods that change nothing. */
    private static final Pattern READING = Pattern.compile("(Get|List|Explain|Read|Watch)[A-Z]\\w*|WhoAmI");

    private final ClusterClient client;
    private final Duration timeout;
    private final String tenant;
    private final RequestIds requestIds;
    private final Hooks hooks;
    private final AtomicBoolean called;
    private final AtomicBoolean explained = new AtomicBoolean();

    /**
     * Holds the caller, and the callbacks for a session's first call and its first slow call.
     *
     * @param onFirstCall may throw, to fail that call
     */
    record Hooks(Caller caller, Runnable onFirstCall, Runnable onSlowCall) {}

    Session(ClusterClient client, Duration timeout, String tenant, RandomGenerator random, Hooks hooks) {
        this.hooks = hooks;
        this.client = client;
        this.timeout = timeout;
        this.tenant = tenant;
        this.requestIds = new RequestIds(random);
        this.called = new AtomicBoolean();
    }

    private Session(Session shared, String tenant) {
        this.hooks = shared.hooks;
        this.client = shared.client;
        this.timeout = shared.timeout;
        this.tenant = tenant;
        this.requestIds = shared.requestIds;
        this.called = shared.called;
    }

    /** Announces a call. */
    private ClusterClient clientFor(MethodDescriptor<?, ?> method) {
        if (method.getType() != MethodDescriptor.MethodType.UNARY) {
            hooks.caller().attach();
        }
        hooks.caller()
                .beforeCall(!READING.matcher(String.valueOf(method.getBareMethodName()))
                        .matches());
        // If the hook throws, it fails the next call too.
        if (!called.get()) {
            hooks.onFirstCall().run();
            called.set(true);
        }
        return client;
    }

    /** Returns a session for another tenant on the same connection, which ends when this one is closed. */
    public Session inTenant(String other) {
        return new Session(this, other);
    }

    /** Makes a call as {@link ClusterClient#call} does, with the session's timeout. */
    public <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        return explaining(() -> clientFor(method).call(method, request, timeout), hooks.onSlowCall());
    }

    /** Makes a call with at least this timeout, since a large request may take long on a slow link. */
    public <Q, R> R call(MethodDescriptor<Q, R> method, Q request, Duration atLeast) {
        return clientFor(method).call(method, request, timeout.compareTo(atLeast) < 0 ? atLeast : timeout);
    }

    /** Makes a call with at most this timeout, for an answer that the command can do without. */
    public <Q, R> R callWithin(MethodDescriptor<Q, R> method, Q request, Duration atMost) {
        return clientFor(method).call(method, request, timeout.compareTo(atMost) < 0 ? timeout : atMost);
    }

    /** Runs a blocking call. The session's first that lasts {@link #UNEXPLAINED_MAX} gets its explanation run, on another thread. */
    public <T> T explaining(Supplier<T> call, Runnable explanation) {
        CompletableFuture<Boolean> slow = new CompletableFuture<>();
        var _ = slow.completeOnTimeout(true, UNEXPLAINED_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(late -> {
                    if (late && !explained.getAndSet(true)) {
                        explanation.run();
                    }
                });
        try {
            return call.get();
        } finally {
            slow.complete(false);
        }
    }

    /**
     * Iterates over the responses of a paginated call, fetching each page on demand.
     *
     * @param request builds the request for a page
     * @param paging extracts the continuation token from a response
     */
    public <Q, R> Iterable<R> pages(
            MethodDescriptor<Q, R> method, Function<PageRequest, Q> request, Function<R, PageInfo> paging) {
        return () -> new PageIterator<>(page -> call(method, request.apply(page)), paging, hooks.caller(), false);
    }

    /** Iterates as {@link #pages} does, but the servers work on the next page while the caller works on this one. */
    public <Q, R> Iterable<R> pagesAhead(
            MethodDescriptor<Q, R> method, Function<PageRequest, Q> request, Function<R, PageInfo> paging) {
        return () -> new PageIterator<>(page -> call(method, request.apply(page)), paging, hooks.caller(), true);
    }

    /** Opens a stream as {@link ClusterClient#stream} does, with the session's timeout. */
    public <Q, R> AnswerStream<R> stream(MethodDescriptor<Q, R> method, Q request) {
        return clientFor(method).stream(method, request, timeout);
    }

    /** Starts a command as {@link ClusterClient#exec} does, with the session's timeout. */
    public ExecCall exec(ExecStart start) {
        return clientFor(JobsGrpc.getExecMethod()).exec(start, timeout);
    }

    /**
     * Opens a watch that resumes on other servers, and throws when none serves it for {@link
     * ClientLimits#WATCH_PATIENCE_MILLIS}.
     */
    public ResumingWatch watch(WatchRequest request) {
        return new ResumingWatch(
                clientFor(WatchGrpc.getWatchChangesMethod()),
                request,
                Duration.ofMillis(ClientLimits.WATCH_PATIENCE_MILLIS));
    }

    /** Announces that the command no longer holds the replies that it has got. */
    public void forgetReplies() {
        hooks.caller().forgetReplies();
    }

    /** Returns the timeout of each call. */
    public Duration timeout() {
        return timeout;
    }

    /** Returns the tenant, or an empty string if none was given. */
    public String tenant() {
        return tenant;
    }

    /**
     * Creates the header of a mutation.
     *
     * @param requestId is empty if an id is to be generated
     */
    public RequestHeader header(String requestId) {
        return RequestHeader.newBuilder()
                .setRequestId(requestId.isEmpty() ? requestIds.next() : requestId)
                .setTenant(tenant)
                .build();
    }

    /** Returns the status as any server knows it, even without a quorum. */
    public GetStatusResponse status() {
        GetStatusRequest stale = GetStatusRequest.newBuilder()
                .setRead(ReadOptions.newBuilder().setStale(true))
                .build();
        return call(ClusterGrpc.getGetStatusMethod(), stale);
    }

    /** Refuses a job that needs a higher feature level, since a server that does not know a field would drop it and report success. */
    public void requireLevelFor(JobSpec spec) {
        NeededLevel needed = NeededLevel.of(spec);
        if (!needed.equals(NeededLevel.ANY)) {
            requireLevel(needed.level(), needed.path());
        }
    }

    /** Refuses a request with this field below a feature level. */
    public void requireLevel(int level, String field) {
        if (status().getMeta().getFeatureLevel() < level) {
            throw CliException.refused(
                    "ILLEGAL_STATE: " + field + ": set (expected: a cluster at feature level " + level + ")");
        }
    }

    /** Sends the next calls to the follower that has applied most, if there is one. If it is slow or gone, they fail over as usual. */
    public void preferFollower() {
        call(ClusterGrpc.getListServersMethod(), ListServersRequest.getDefaultInstance()).getServersList().stream()
                .filter(server -> server.getRole() == ServerRole.SERVER_ROLE_FOLLOWER)
                .max(Comparator.comparingLong(Server::getAppliedRevision))
                .ifPresent(follower -> client.endpoints().hint(follower.getClientAddress()));
    }

    @Override
    public void close() {
        client.close();
    }
}
