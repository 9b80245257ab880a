package io.surestate.server.transport.commands;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.surestate.api.Headers;
import io.surestate.api.limits.CommandStreamLimits;
import io.surestate.api.v1.StreamCommandsResponse;
import io.surestate.server.error.Refused;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends the results of one stream in batches, and applies backpressure: a client that has many commands unanswered, or reads no
 * results, is not read from. Thread-safe.
 */
final class ResultSender {
    /** How long a result waits for the others of its message. */
    private static final long LINGER_MILLIS = 5;

    private final ServerCall<?, StreamCommandsResponse> call;
    private final ScheduledExecutorService executor;
    /** Has no lock, because the apply thread adds to it. */
    private final Queue<Answer> answers = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean lingering = new AtomicBoolean();
    /** Of the messages that have an unanswered command. */
    private final AtomicLong requestBytes = new AtomicLong();

    private int unsent;
    private boolean reading = true;
    private boolean finishing;
    private boolean ended;

    ResultSender(ServerCall<?, StreamCommandsResponse> call, ScheduledExecutorService executor) {
        this.call = call;
        this.executor = executor;
    }

    /** A message has arrived. */
    synchronized void expect(int commands, int bytes) {
        unsent += commands;
        requestBytes.addAndGet(commands == 0 ? 0 : bytes);
        reading = false;
        advance();
    }

    /** @param messageBytes the size of the command's message if this is its last answer, else 0 */
    void add(Answer answer, int messageBytes) {
        requestBytes.addAndGet(-messageBytes);
        answers.add(answer);
        if (messageBytes > 0) {
            later(this::flush, 0);
        } else if (lingering.compareAndSet(false, true)) {
            later(
                    () -> {
                        lingering.set(false);
                        flush();
                    },
                    LINGER_MILLIS);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Nobody waits for a flush.
    private void later(Runnable work, long millis) {
        try {
            executor.schedule(work, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopping) {
            // The port closed before the executor did, and the stream with it.
        }
    }

    /** The client has sent its last command. */
    synchronized void finish() {
        finishing = true;
        advance();
    }

    /** Ends the stream. Commands that have started may still take effect. */
    synchronized void abort(Refused reason) {
        if (!ended) {
            ended = true;
            reason.close(call);
        }
    }

    /** The stream is over. */
    void discard() {
        synchronized (this) {
            ended = true;
        }
        flush();
    }

    void flush() {
        for (List<Answer> batch = take(); !batch.isEmpty(); batch = take()) {
            // First, so that a client's next command never counts together with one whose result it has.
            batch.forEach(answer -> answer.complete().run());
            send(batch);
        }
    }

    private synchronized List<Answer> take() {
        List<Answer> batch = new ArrayList<>();
        long bytes = 0;
        while (bytes < CommandStreamLimits.MESSAGE_BYTES_MAX && !answers.isEmpty() && (ended || call.isReady())) {
            Answer answer = answers.remove();
            batch.add(answer);
            bytes += answer.result().getSerializedSize();
        }
        return batch;
    }

    private synchronized void send(List<Answer> batch) {
        unsent -= batch.size();
        if (ended) {
            return;
        }
        StreamCommandsResponse.Builder response = StreamCommandsResponse.newBuilder();
        batch.forEach(answer -> response.addResults(answer.result()));
        batch.stream()
                .filter(answer -> !answer.result().hasError())
                .findFirst()
                .map(Answer::headers)
                .ifPresent(headers -> response.setHistoryId(
                                Objects.requireNonNullElse(headers.get(Headers.HISTORY_ID), ""))
                        .setLeader(Objects.requireNonNullElse(headers.get(Headers.LEADER), "")));
        call.sendMessage(response.build());
        advance();
    }

    private void advance() {
        if (ended) {
            return;
        }
        if (finishing && unsent == 0) {
            ended = true;
            call.close(Status.OK, new Metadata());
        } else if (!reading
                && unsent < CommandStreamLimits.COMMANDS_MAX
                && requestBytes.get() < CommandStreamLimits.MESSAGE_BYTES_MAX) {
            reading = true;
            call.request(1);
        }
    }
}
