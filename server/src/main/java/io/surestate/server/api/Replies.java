package io.surestate.server.api;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ErrorDetail;
import io.surestate.api.v1.RequestHeader;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.log.ProposalFailedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns what a service method computes into what the caller gets: one answer, or one refusal, within the request's deadline. */
public final class Replies {
    private static final Logger LOG = LoggerFactory.getLogger(Replies.class);

    private Replies() {}

    /** Answers a read: when time runs out nothing was changed. */
    public static <R> void read(StreamObserver<R> caller, Supplier<CompletableFuture<R>> work) {
        Refused late = unconfirmed();
        send(caller, () -> inTime(work.get()), late, failure -> toGrpc(failure, late));
    }

    /**
     * Answers a read that may take long once it has its view. Only the wait for the view is blamed on the quorum.
     *
     * @param work runs as a part of the call, and must end by itself, as that of a {@link ReadPool} does
     */
    public static <V, R> void longRead(
            StreamObserver<R> caller, Supplier<CompletableFuture<V>> view, Function<V, CompletableFuture<R>> work) {
        Context call = Context.current();
        Refused late = unconfirmed();
        send(
                caller,
                () -> inTime(view.get()).thenComposeAsync(work, call.fixedContextExecutor(Runnable::run)),
                late,
                failure -> toGrpc(failure, late));
    }

    /**
     * Answers a read that computes once a quorum has confirmed it, all within the request's deadline. Only the wait for the
     * confirmation is blamed on the quorum.
     *
     * @param confirmed completes with the work, which runs as a part of the call
     */
    public static <R> void confirmedRead(
            StreamObserver<R> caller, Supplier<CompletableFuture<Supplier<CompletableFuture<R>>>> confirmed) {
        longRead(
                caller,
                confirmed,
                work -> inTime(work.get())
                        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                                cause(failure) instanceof TimeoutException
                                        ? Refused.of(
                                                ErrorCode.ERROR_CODE_UNAVAILABLE,
                                                "answer: not computed in time (expected: a leader that is less busy; try again)")
                                        : failure)));
    }

    private static Refused unconfirmed() {
        return Refused.of(
                ErrorCode.ERROR_CODE_UNAVAILABLE,
                "read: not confirmed in time (expected: a quorum, and no minRevision beyond the newest)");
    }

    /** It returns a copy, so that running out of time does not complete what others may share. */
    private static <R> CompletableFuture<R> inTime(CompletableFuture<R> answer) {
        return answer.copy().orTimeout(RequestDeadline.remainingMillis(), TimeUnit.MILLISECONDS);
    }

    /** Answers a mutation. Once it is under way, anything but a verdict means that it may have taken effect. */
    public static <R> void mutation(Message request, StreamObserver<R> caller, Supplier<CompletableFuture<R>> work) {
        Refused late = Refused.outcomeUnknown("commit: not confirmed in time (expected: a quorum)");
        send(caller, () -> inTime(work.get()), late, failure -> {
            ErrorDetail.Builder detail = ofMutation(cause(failure), late).toBuilder();
            if (detail.getOutcomeUnknown()) {
                detail.setRequestId(requestId(request));
            }
            return new Refused(detail.build()).toGrpc();
        });
    }

    private static <R> void send(
            StreamObserver<R> caller,
            Supplier<CompletableFuture<R>> work,
            Refused late,
            UnaryOperator<Throwable> underWay) {
        CompletableFuture<R> answer;
        try {
            answer = work.get();
        } catch (RuntimeException refused) {
            caller.onError(toGrpc(refused, late));
            return;
        }
        answer.whenComplete((reply, failure) -> {
            if (failure == null) {
                caller.onNext(reply);
                caller.onCompleted();
            } else {
                caller.onError(underWay.apply(failure));
            }
        });
    }

    private static ErrorDetail ofMutation(Throwable cause, Refused late) {
        if (cause instanceof Refused refused) {
            return refused.detail();
        }
        if (cause instanceof StatusRuntimeException || cause instanceof StatusException) {
            return Refused.attached(cause).orElse(leaderGone(late).detail());
        }
        if (cause instanceof ProposalFailedException failed) {
            return noQuorum(failed).detail().toBuilder()
                    .setOutcomeUnknown(failed.outcomeUnknown())
                    .build();
        }
        return cause instanceof TimeoutException
                ? late.detail()
                : Refused.outcomeUnknown(logged(cause)).detail();
    }

    /** Empty for a request without a header. */
    private static String requestId(Message request) {
        FieldDescriptor field = request.getDescriptorForType().findFieldByName("header");
        return field != null && request.getField(field) instanceof RequestHeader header ? header.getRequestId() : "";
    }

    /** Whether a forwarded request failed without a response from the leader. gRPC reports a closed connection as any of these. */
    private static boolean isSilence(Throwable passedOn) {
        return Refused.attached(passedOn).isEmpty()
                && switch (Status.fromThrowable(passedOn).getCode()) {
                    case UNAVAILABLE, CANCELLED, DEADLINE_EXCEEDED, UNKNOWN, INTERNAL -> true;
                    default -> false;
                };
    }

    private static Refused leaderGone(Refused late) {
        return new Refused(late.detail().toBuilder()
                .setMessage("leader: did not answer this server (expected: one that does; another is elected soon)")
                .build());
    }

    /** The gRPC form of any failure; bugs are logged here, once, and returned as INTERNAL. */
    public static Throwable toGrpc(Throwable failure, Refused late) {
        Throwable cause = cause(failure);
        if (cause instanceof Refused refused) {
            return refused.toGrpc();
        }
        if (cause instanceof StatusRuntimeException || cause instanceof StatusException) {
            return isSilence(cause) ? leaderGone(late).toGrpc() : cause;
        }
        if (cause instanceof ProposalFailedException failed) {
            return noQuorum(failed).toGrpc();
        }
        if (cause instanceof TimeoutException) {
            return late.toGrpc();
        }
        return Refused.of(ErrorCode.ERROR_CODE_INTERNAL, logged(cause)).toGrpc();
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    private static Refused noQuorum(ProposalFailedException failed) {
        return Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, "quorum: " + failed.getMessage());
    }

    /** Logs a bug and returns the error for the caller. */
    private static String logged(Throwable bug) {
        LOG.error("Internal error while handling a request", bug);
        return "internal error: " + bug.getClass().getSimpleName();
    }
}
