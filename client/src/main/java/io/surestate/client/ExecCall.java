package io.surestate.client;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ErrorDetail;
import io.surestate.api.v1.ExecRequest;
import io.surestate.api.v1.ExecResponse;
import io.surestate.api.v1.ExecStart;
import io.surestate.api.v1.JobsGrpc;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Client side of an exec session inside a task. One thread reads output, another may send input; {@link #close}, from
 * any thread, kills the command if it still runs.
 */
public final class ExecCall implements AutoCloseable {
    private final ClusterClient client;
    private final ExecStart start;
    private volatile Stream stream;

    /** Asks servers until one has the command started. @throws SurestateException if it is refused, or none has after that time */
    ExecCall(ClusterClient client, ExecStart start, Retries retries, ExecPacing pacing) {
        this.client = client;
        this.start = start;
        this.stream = pacing.inTurn(() -> open(retries));
        Optional<Failure> before = Optional.empty();
        while (true) {
            Optional<Failure> failure = stream.awaitStart(retries.millisLeft());
            if (failure.isEmpty()) {
                pacing.started(stream.endpoint);
                return;
            }
            ErrorDetail why = failure.get().detail();
            if (!why.getRetryable() || !backOff(failure.get(), retries, pacing)) {
                // The earlier error is more useful than the timeout.
                boolean late = why.getCode() == ErrorCode.ERROR_CODE_DEADLINE_EXCEEDED;
                throw (late ? before.orElse(failure.get()) : failure.get()).exception();
            }
            before = failure;
            stream = pacing.inTurn(() -> open(retries));
        }
    }

    /** Returns whether there is a next attempt. */
    private boolean backOff(Failure failure, Retries retries, ExecPacing pacing) {
        ErrorDetail why = failure.detail();
        if (why.getCode() == ErrorCode.ERROR_CODE_NOT_LEADER && retries.failedAttempts() == 0) {
            return retries.again(stream.endpoint, why);
        }
        boolean stays = why.getCode() != ErrorCode.ERROR_CODE_NOT_LEADER
                && ErrorDetails.attached(failure.cause()).isPresent()
                && pacing.isServing(stream.endpoint);
        return (stays ? retries.againThere(why) : retries.again(stream.endpoint, why))
                && retries.waited(pacing.spreadMillis(retries.failedAttempts()));
    }

    private Stream open(Retries retries) {
        Stream opened = new Stream(client.endpoints().current());
        ClientCalls.asyncBidiStreamingCall(
                client.channel(opened.endpoint).newCall(JobsGrpc.getExecMethod(), CallOptions.DEFAULT), opened);
        opened.send(ExecRequest.newBuilder().setStart(start).build());
        opened.awaitAnswer(Math.min(retries.millisLeft(), ExecPacing.TURN_MILLIS_MAX));
        return opened;
    }

    /** The next output, or the end after all of it; waits for it. @throws SurestateException if the stream broke */
    public ExecResponse next() {
        return stream.next();
    }

    /** Sends at most 64 KiB of input, blocking for flow control; false if the command accepts no more. */
    public boolean input(ByteString data) {
        return stream.send(ExecRequest.newBuilder().setInput(data).build());
    }

    /** Closes the command's standard input. */
    public void endInput() {
        stream.send(ExecRequest.newBuilder().setInputEnd(true).build());
    }

    @Override
    public void close() {
        stream.cancel();
    }

    /** Why a stream ended. */
    private record Failure(ErrorDetail detail, Throwable cause) {
        static Failure of(Throwable broken, Endpoint server) {
            return new Failure(ErrorDetails.of(broken, server), broken);
        }

        static Failure local(ErrorCode code, String message) {
            return new Failure(ErrorDetails.local(code, message), new IllegalStateException(message));
        }

        SurestateException exception() {
            return new SurestateException(detail, "", cause);
        }
    }

    private static final class Stream implements ClientResponseObserver<ExecRequest, ExecResponse> {
        private final Endpoint endpoint;
        private final Queue<ExecResponse> answers = new ArrayDeque<>();
        private Optional<ClientCallStreamObserver<ExecRequest>> call = Optional.empty();
        private Optional<Failure> failure = Optional.empty();

        Stream(Endpoint endpoint) {
            this.endpoint = endpoint;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<ExecRequest> observer) {
            call = Optional.of(observer);
            observer.disableAutoRequestWithInitial(1);
            observer.setOnReadyHandler(this::ready);
        }

        private synchronized void ready() {
            notifyAll();
        }

        /** Returns whether the stream has answered or failed within this time. An interrupt ends the wait, and stays marked. */
        synchronized boolean awaitAnswer(long millis) {
            long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
            try {
                while (answers.isEmpty() && failure.isEmpty()) {
                    long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
                    if (left <= 0) {
                        return false;
                    }
                    wait(left);
                }
                return true;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }

        /** Takes the first answer. Empty = it has started. */
        synchronized Optional<Failure> awaitStart(long millis) {
            if (!awaitAnswer(millis)) {
                cancel();
                String late = "exec: server " + endpoint
                        + " did not have it started in time (expected: a node whose agent answers; or more time)";
                return Optional.of(
                        Thread.currentThread().isInterrupted()
                                ? interrupted()
                                : Failure.local(ErrorCode.ERROR_CODE_DEADLINE_EXCEEDED, late));
            }
            if (answers.isEmpty()) {
                return failure;
            }
            answers.remove();
            call.orElseThrow().request(1);
            return Optional.empty();
        }

        private static Failure interrupted() {
            Thread.currentThread().interrupt();
            return Failure.local(ErrorCode.ERROR_CODE_INTERNAL, "exec: interrupted");
        }

        synchronized ExecResponse next() {
            try {
                while (answers.isEmpty() && failure.isEmpty()) {
                    wait();
                }
            } catch (InterruptedException e) {
                throw interrupted().exception();
            }
            if (answers.isEmpty()) {
                throw failure.orElseThrow().exception();
            }
            call.orElseThrow().request(1);
            return answers.remove();
        }

        synchronized boolean send(ExecRequest request) {
            try {
                while (!request.hasStart()
                        && failure.isEmpty()
                        && !call.orElseThrow().isReady()) {
                    wait();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
            if (failure.isEmpty()) {
                call.orElseThrow().onNext(request);
            }
            return failure.isEmpty();
        }

        void cancel() {
            call.orElseThrow().cancel("the caller is done", null);
        }

        @Override
        public synchronized void onNext(ExecResponse response) {
            answers.add(response);
            notifyAll();
        }

        @Override
        public synchronized void onError(Throwable broken) {
            failure = Optional.of(Failure.of(broken, endpoint));
            notifyAll();
        }

        @Override
        public synchronized void onCompleted() {
            failure = Optional.of(
                    Failure.local(ErrorCode.ERROR_CODE_UNAVAILABLE, "exec: stream closed without a result"));
            notifyAll();
        }
    }
}
