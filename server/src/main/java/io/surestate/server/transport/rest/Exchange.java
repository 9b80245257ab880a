package io.surestate.server.transport.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.FetchFilesResponse;
import io.surestate.api.v1.ProblemDetails;
import io.surestate.api.v1.ReadOutputRequest;
import io.surestate.api.v1.ReadOutputResponse;
import io.surestate.api.v1.WatchResponse;
import io.surestate.server.access.auth.Credentials;
import io.surestate.server.access.auth.LocalCalls;
import io.surestate.server.api.Problems;
import io.surestate.server.error.Refused;
import io.surestate.server.transport.grpc.ByteBudget;
import io.surestate.server.transport.grpc.CallOwner;
import io.surestate.server.transport.http.JsonReplies;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.SerializedExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One HTTP request as a gRPC call: admission, then the body, then the responses. All steps run on a serial executor. */
final class Exchange<Q extends Message, R extends Message> extends ClientCall.Listener<R> {
    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);
    private static final long PROBE_SECONDS = 2;

    private final Route<Q, R> route;
    private final Request request;
    private final Response response;
    private final Backend backend;
    private final CallOwner owner = new CallOwner();
    /** Runs a step on the calling thread, or on the one that is running another step. */
    private final Executor inOrder = new SerializedExecutor();
    /** Runs a step in order on Jetty's pool, for callers that must not be held up, such as the apply thread. */
    private final Executor serial;

    private final ResponseWriter out;
    private final ClientCall<Q, R> call;
    private final String requestId;
    private boolean admitted;
    private boolean closed;
    private volatile boolean watching;
    /** Counts the messages of a watch that were asked for and are not written yet. */
    private int requested = 1;
    /** A task's output continues here, which is unknown while this is negative. */
    private long nextOffset;

    /** What all exchanges share. */
    record Backend(
            Channel channel, ExchangeOwners owners, ByteBudget bodies, ByteBudget replies, ServerSentEvents events) {}

    Exchange(Route<Q, R> route, Backend backend, Request request, Response response, Callback callback) {
        this.route = route;
        this.request = request;
        this.response = response;
        this.backend = backend;
        Executor pool = request.getComponents().getExecutor();
        this.serial = step -> pool.execute(() -> inOrder.execute(step));
        this.out =
                new ResponseWriter(response, callback, () -> backend.replies().lease(owner), serial);
        this.requestId = route.has("header") ? RequestBinder.requestId(request) : "";
        // Only streaming calls get onReady, which says that access control has passed.
        this.call = backend.channel()
                .newCall(
                        route.rpc.toBuilder()
                                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                                .build(),
                        CallOptions.DEFAULT.withExecutor(route.isWatch() ? this::onWatchThread : serial));
    }

    /** The turns of an open watch have threads of their own, and a write does not block. */
    private void onWatchThread(Runnable step) {
        (watching ? inOrder : serial).execute(step);
    }

    void start(Credentials credentials) {
        // A stream may be quiet for long. A write that stalls still times out.
        request.addIdleTimeoutListener(timeout -> false);
        request.addFailureListener(failure -> serial.execute(out::abort));
        inOrder.execute(() -> {
            if (!out.ended()) {
                Metadata headers = LocalCalls.headers(credentials);
                Runnable forget = backend.owners().register(owner, headers);
                Request.addCompletionListener(request, failure -> forget.run());
                call.start(this, headers);
                call.request(1);
                Request.addCompletionListener(request, failure -> serial.execute(this::cancel));
            }
        });
    }

    private void cancel() {
        if (!closed) {
            call.cancel("the HTTP exchange is over", null);
        }
    }

    /** The body is read only now, so that callers without access cannot make the server buffer or parse one. */
    @Override
    public void onReady() {
        if (!admitted && !out.ended()) {
            admitted = true;
            BodyReader.read(request, backend.bodies().lease(owner))
                    .thenAcceptAsync(this::send, inOrder)
                    .whenCompleteAsync(
                            (sent, failure) -> {
                                if (failure != null) {
                                    fail(problem(Objects.requireNonNullElse(failure.getCause(), failure)));
                                }
                            },
                            inOrder);
        }
    }

    @SuppressWarnings("unchecked") // Built from the route's own request type.
    private void send(byte[] body) {
        if (out.ended()) {
            return;
        }
        Message bound = new RequestBinder(route, request).bind(body, requestId);
        nextOffset = bound instanceof ReadOutputRequest read ? read.getOffset() : 0;
        call.sendMessage((Q) bound);
        call.halfClose();
        if (!route.rpc.getType().serverSendsOneMessage()) {
            probeLater();
        }
    }

    private static ProblemDetails problem(Throwable failure) {
        if (failure instanceof Refused refused) {
            return JsonReplies.problem(refused.detail());
        }
        if (failure instanceof TimeoutException) {
            return JsonReplies.problem(
                    HttpStatus.REQUEST_TIMEOUT_408,
                    ErrorCode.ERROR_CODE_DEADLINE_EXCEEDED,
                    "body: incomplete (expected: all of it within " + BodyReader.SECONDS_MAX + " s)");
        }
        if (failure instanceof IOException
                || failure instanceof HttpException
                || failure instanceof CancellationException) {
            return JsonReplies.problem(Problems.invalid("body: broken off (expected: as long as announced)")
                    .detail());
        }
        LOG.error("Internal error while translating an HTTP request", failure);
        return JsonReplies.problem(
                HttpStatus.INTERNAL_SERVER_ERROR_500,
                ErrorCode.ERROR_CODE_INTERNAL,
                "internal error; see the server's log");
    }

    private void probeLater() {
        request.getComponents()
                .getScheduler()
                .schedule(() -> serial.execute(this::probe), PROBE_SECONDS, TimeUnit.SECONDS);
    }

    private void probe() {
        if (out.ended()) {
            return;
        }
        if (!out.started() && route.preset instanceof ReadOutputRequest) {
            // The task is silent; the client should not wait for the headers.
            stream(BufferUtil.EMPTY_BUFFER, false);
        }
        out.abortIfDisconnected();
        probeLater();
    }

    @Override
    public void onMessage(R reply) {
        if (out.ended()) {
            return;
        }
        try {
            if (reply instanceof WatchResponse changes) {
                sendEvent(changes);
            } else if (route.stream == Route.Stream.EVENTS) {
                sendPart(JsonReplies.encode("data: ", reply, "\n\n"));
            } else if (reply instanceof FetchFilesResponse archive) {
                sendPart(archive.getData().asReadOnlyByteBuffer());
            } else if (reply instanceof ReadOutputResponse chunk) {
                sendOutput(chunk);
            } else {
                Representations.conflict(reply).ifPresentOrElse(this::fail, () -> answer(reply));
            }
        } catch (Refused exhausted) {
            fail(JsonReplies.problem(exhausted.detail().toBuilder()
                    .setOutcomeUnknown(!requestId.isEmpty())
                    .build()));
        }
    }

    /** Only the header can show a gap, and only a caller that gave an offset is expected to look at it. Any other gap is a failure. */
    private void sendOutput(ReadOutputResponse chunk) {
        boolean gap = nextOffset >= 0 && chunk.getOffset() > nextOffset;
        if (gap && (out.started() || Request.extractQueryParameters(request).get("offset") == null)) {
            fail(JsonReplies.problem(Refused.of(
                            ErrorCode.ERROR_CODE_NOT_FOUND,
                            "output: its first " + chunk.getOffset() + " bytes are not kept (expected: offset="
                                    + chunk.getOffset() + " for the rest)")
                    .detail()));
            return;
        }
        if (!out.started()) {
            response.getHeaders().put("Surestate-Offset", chunk.getOffset());
        }
        nextOffset = chunk.getOffset() + chunk.getData().size();
        sendPart(chunk.getData().asReadOnlyByteBuffer());
    }

    private void sendPart(ByteBuffer part) {
        stream(part, false).thenRun(() -> call.request(1));
    }

    /** After a small message it asks for two, so that the watcher stays ready and need not be woken after each. */
    private void sendEvent(WatchResponse changes) {
        watching = true;
        ByteBuffer event = backend.events().encode(changes);
        int window = event.remaining() <= ServerSentEvents.SMALL_BYTES_MAX ? 2 : 1;
        stream(event, false)
                .thenRunAsync(
                        () -> {
                            for (requested--; requested < window; requested++) {
                                call.request(1);
                            }
                        },
                        inOrder);
    }

    private void answer(R reply) {
        Optional<String> created = route.location.map(path -> path.apply(reply)).filter(path -> !path.isEmpty());
        created.ifPresent(path -> response.getHeaders().put(HttpHeader.LOCATION, path));
        JsonReplies.head(response, created.isPresent() ? HttpStatus.CREATED_201 : HttpStatus.OK_200, JsonReplies.JSON);
        closed = true;
        out.write(
                route.document
                        .map(document -> UTF_8.encode(document.of().apply(reply) + "\n"))
                        .orElseGet(() -> JsonReplies.encode("", route.reply.apply(reply), "\n")),
                true);
    }

    private CompletableFuture<Void> stream(ByteBuffer chunk, boolean last) {
        if (!out.started()) {
            JsonReplies.head(response, HttpStatus.OK_200, route.stream.contentType);
            // By default nginx holds a response back until its buffer is full.
            response.getHeaders().put("X-Accel-Buffering", "no");
            // Also with "Connection: close", so that clients can detect a truncated body.
            if (!last) {
                response.getHeaders().put(HttpHeader.TRANSFER_ENCODING, "chunked");
            }
        }
        return out.write(chunk, last);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        closed = true;
        if (out.ended()) {
            return;
        }
        if (status.isOk()) {
            stream(BufferUtil.EMPTY_BUFFER, true);
        } else if (admitted
                && !requestId.isEmpty()
                && Refused.attached(status, trailers).isEmpty()) {
            fail(JsonReplies.problem(
                    Refused.outcomeUnknown("commit: not confirmed: the call ended with " + status.getCode())
                            .detail()));
        } else {
            fail(JsonReplies.problem(Refused.detailOf(status, trailers)));
        }
    }

    private void fail(ProblemDetails problem) {
        if (out.ended()) {
            return;
        }
        if (!out.started()) {
            out.problem(
                    problem.getRetryable()
                            ? problem.toBuilder().setRequestId(requestId).build()
                            : problem);
        } else if (route.stream == Route.Stream.EVENTS) {
            out.write(JsonReplies.encode("event: problem\ndata: ", problem, "\n\n"), true);
        } else {
            out.abort();
        }
    }
}
