package io.surestate.server.api;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.MetadataUtils;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Role;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.log.ReplicatedLog;
import io.surestate.server.replication.log.Voter;
import io.surestate.server.replication.peer.FutureReply;
import io.surestate.server.replication.peer.ServerChannels;
import io.surestate.statemachine.StateView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Forwards requests to the leader, so that any server accepts any request. At most one hop: a follower refuses a
 * forwarded request with NOT_LEADER and a hint. Thread-safe.
 */
public final class LeaderCalls {
    private static final Metadata.Key<String> FORWARDED =
            Metadata.Key.of("surestate-forwarded", Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<Boolean> IS_FORWARDED = Context.keyWithDefault("surestate-forwarded", false);

    private static final long REPLACED_POLL_MILLIS = 200;

    private final ReplicatedLog log;
    private final String self;
    private final ServerChannels channels;

    public LeaderCalls(ReplicatedLog log, String self, ServerChannels channels) {
        this.log = log;
        this.self = self;
        this.channels = channels;
    }

    /** Whether this server should answer by itself. */
    public boolean leading() {
        return log.leadership().leading();
    }

    /** Whether the view has an entry of the current term, and so everything that earlier leaders committed. */
    public boolean isOfCurrentTerm(StateView view) {
        return view.term() == log.leadership().term();
    }

    /** Client address of the leader, empty if none is known. */
    public String leaderHint() {
        return log.leadership().leaderId().flatMap(channels::address).orElse("");
    }

    /** Sends a unary request to the leader. Fails with {@link Refused} if none is known or the request was forwarded already. */
    public <Q, R> CompletableFuture<R> unary(MethodDescriptor<Q, R> method, Q request) {
        return unary(method, request, RequestDeadline.remainingMillis());
    }

    /** Sends a request as {@link #unary(MethodDescriptor, Object)} does, with a timeout of its own. */
    public <Q, R> CompletableFuture<R> unary(MethodDescriptor<Q, R> method, Q request, long timeoutMillis) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS);
        String leader = log.leadership().leaderId().orElse("unknown");
        CompletableFuture<R> answer = new CompletableFuture<>();
        FutureReply.to(leaderChannel(), method, options, request).whenComplete((reply, failure) -> {
            if (failure == null) {
                answer.complete(reply);
            } else {
                answer.completeExceptionally(attributed(failure, leader));
            }
        });
        failOnceReplaced(answer, leader);
        return answer;
    }

    /**
     * A leader that is frozen or cut off closes no connection. The failure is that of a closed one, so the client knows
     * that the request may have taken effect, and repeats it.
     */
    private void failOnceReplaced(CompletableFuture<?> answer, String leader) {
        answer.copy().orTimeout(REPLACED_POLL_MILLIS, TimeUnit.MILLISECONDS).whenComplete((reply, failure) -> {
            if (answer.isDone()) {
                return;
            }
            if (log.leadership().leaderId().filter(id -> !id.equals(leader)).isPresent()) {
                answer.completeExceptionally(Status.UNAVAILABLE
                        .withDescription("leader " + leader + " was replaced before it answered")
                        .asRuntimeException());
            } else {
                failOnceReplaced(answer, leader);
            }
        });
    }

    /** A client would blame a bare UNIMPLEMENTED on the server that it asked, so the leader is named here. */
    static Throwable attributed(Throwable failure, String leader) {
        boolean explained = Optional.ofNullable(StatusProto.fromThrowable(failure))
                .filter(status -> status.getDetailsCount() > 0)
                .isPresent();
        if (explained || Status.fromThrowable(failure).getCode() != Status.Code.UNIMPLEMENTED) {
            return failure;
        }
        return Refused.of(
                ErrorCode.ERROR_CODE_UNSUPPORTED,
                "leader: " + leader + " does not support this request (expected: a newer version; upgrade " + leader
                        + ")");
    }

    /** Channel to the leader that marks what it sends as forwarded. */
    public Channel leaderChannel() {
        if (IS_FORWARDED.get()) {
            throw notLeader();
        }
        Optional<ManagedChannel> leader =
                log.leadership().leaderId().filter(id -> !id.equals(self)).flatMap(channels::to);
        if (leader.isEmpty()) {
            throw Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, "leader: none known (expected: " + quorum() + ")");
        }
        Metadata mark = new Metadata();
        mark.put(FORWARDED, self);
        // The leader looks the tenants of a portal up again, since there may be too many for a header.
        Identity caller = Callers.current();
        mark.put(
                Callers.FORWARDED,
                (caller.getRole() == Role.ROLE_PORTAL
                                ? caller.toBuilder().clearTenants().build()
                                : caller)
                        .toByteArray());
        return ClientInterceptors.intercept(leader.get(), MetadataUtils.newAttachHeadersInterceptor(mark));
    }

    private String quorum() {
        List<String> voters = log.voters().stream().map(Voter::id).toList();
        return voters.size() / 2 + 1 + " of " + String.join(", ", voters) + " that run and reach each other";
    }

    /** Refusal with a hint where to go. */
    public Refused notLeader() {
        String hint = leaderHint();
        return new Refused(Refused.detail(
                        ErrorCode.ERROR_CODE_NOT_LEADER,
                        "server: " + self + " (expected: the leader"
                                + (hint.isEmpty() ? ", none known yet" : ", " + hint) + ")")
                .setLeaderHint(hint)
                .build());
    }

    /** Remembers, for the length of a call, that another server sent it on. */
    public static ServerInterceptor recogniseForwarded() {
        return new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                Context context = Context.current().withValue(IS_FORWARDED, headers.containsKey(FORWARDED));
                return Contexts.interceptCall(context, call, headers, next);
            }
        };
    }
}
