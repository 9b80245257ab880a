package io.surestate.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.Status;
import io.surestate.api.Headers;
import io.surestate.api.limits.CommandStreamLimits;
import io.surestate.api.limits.LogLimits;
import io.surestate.api.v1.CommandsGrpc;
import io.surestate.api.v1.StreamCommandsRequest;
import io.surestate.api.v1.StreamCommandsResponse;
import io.surestate.api.v1.StreamedCommand;
import io.surestate.api.v1.StreamedResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Carries commands to one server on one stream. A message takes all commands that wait when {@link CommandLinger} lets them go. Thread-safe. */
final class CommandStream extends ClientCall.Listener<StreamCommandsResponse> {
    /** The field tag and the length of a command take at most this much. */
    private static final int FRAMING_BYTES = 4;

    private static final long LINGER_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private enum State {
        OPENING,
        OPEN,
        /** It takes no more commands. */
        FINISHED,
        /** The server does not offer it to this caller now. */
        REFUSED,
        BROKEN
    }

    private final ClientCall<StreamCommandsRequest, StreamCommandsResponse> call;
    private final ScheduledExecutorService loop;
    private final Map<Long, CommandCall<?, ?>> unanswered = new HashMap<>();
    private List<StreamedCommand> unsent = new ArrayList<>();
    private State state = State.OPENING;
    private long sequence;
    private final CommandLinger linger = new CommandLinger();
    private boolean sendIsDue;
    private boolean timerIsSet;
    /** Holds when the next check for commands that are past their deadlines is due. */
    private @Nullable Deadline nextExpiry;

    private CommandStream(
            ClientCall<StreamCommandsRequest, StreamCommandsResponse> call, ScheduledExecutorService loop) {
        this.call = call;
        this.loop = loop;
    }

    /** Opens a stream. The loop must have one thread, which is the only one that writes to the stream. */
    static CommandStream open(Channel channel, Metadata headers, ScheduledExecutorService loop) {
        // The stream outlives the call that opens it.
        Context previous = Context.ROOT.attach();
        CommandStream stream;
        try {
            stream = new CommandStream(
                    channel.newCall(CommandsGrpc.getStreamCommandsMethod(), CallOptions.DEFAULT), loop);
        } finally {
            Context.ROOT.detach(previous);
        }
        Metadata own = new Metadata();
        own.merge(headers);
        stream.onLoop(0, () -> {
            stream.call.start(stream, own);
            stream.call.request(Integer.MAX_VALUE);
        });
        return stream;
    }

    /** Returns whether a new stream might work where this one failed. */
    synchronized boolean isBroken() {
        return state == State.BROKEN;
    }

    /** Returns whether several callers have just been answered, so that the next command is unlikely to stay alone. */
    synchronized boolean expectsSeveral() {
        return linger.expected(System.nanoTime()) > 1;
    }

    /** Queues the command, or returns false if the stream takes no commands now. */
    synchronized boolean offer(CommandCall<?, ?> command) {
        if (state != State.OPEN) {
            return false;
        }
        linger.queued(command.hasCaller(), System.nanoTime());
        if (!scheduleSend()) {
            return false;
        }
        sequence++;
        unanswered.put(sequence, command);
        unsent.add(command.command(sequence));
        expireBy(command.deadline());
        return true;
    }

    /** Returns false once the client is closed. */
    private boolean scheduleSend() {
        long waitNanos = linger.waitNanos(System.nanoTime());
        if (sendIsDue || waitNanos == 0) {
            sendIsDue = sendIsDue || onLoop(0, this::send);
            return sendIsDue;
        }
        timerIsSet = timerIsSet || onLoop(Math.min(waitNanos, LINGER_CHECK_NANOS), this::checkLinger);
        return timerIsSet;
    }

    private synchronized void checkLinger() {
        timerIsSet = false;
        if (!unsent.isEmpty()) {
            scheduleSend();
        }
    }

    /** Closes this side of the stream, after the commands that wait. */
    synchronized void finish() {
        if (state == State.OPEN || state == State.OPENING) {
            state = State.FINISHED;
            onLoop(0, () -> {
                send();
                call.halfClose();
            });
        }
    }

    private void send() {
        StreamCommandsRequest.Builder message = StreamCommandsRequest.newBuilder();
        int bytes = 0;
        for (StreamedCommand command : takeUnsent()) {
            int size = command.getSerializedSize() + FRAMING_BYTES;
            if (message.getCommandsCount() == LogLimits.ENTRY_COMMANDS_MAX
                    || bytes + size > CommandStreamLimits.MESSAGE_BYTES_MAX) {
                call.sendMessage(message.build());
                message.clear();
                bytes = 0;
            }
            message.addCommands(command);
            bytes += size;
        }
        if (bytes > 0) {
            call.sendMessage(message.build());
        }
    }

    private synchronized List<StreamedCommand> takeUnsent() {
        List<StreamedCommand> taken = unsent;
        unsent = new ArrayList<>();
        sendIsDue = false;
        if (!taken.isEmpty()) {
            linger.sent(taken.get(0).getSequence(), System.nanoTime());
        }
        return taken;
    }

    /** One timer serves all commands, since a later command seldom has an earlier deadline. */
    private void expireBy(@Nullable Deadline deadline) {
        if (deadline != null && (nextExpiry == null || deadline.isBefore(nextExpiry))) {
            nextExpiry = deadline;
            onLoop(
                    Math.max(1, deadline.timeRemaining(TimeUnit.NANOSECONDS)),
                    () -> takeExpired(deadline)
                            .forEach(late ->
                                    late.fail(Status.DEADLINE_EXCEEDED.withDescription("no result on the stream"))));
        }
    }

    private synchronized List<CommandCall<?, ?>> takeExpired(Deadline due) {
        List<CommandCall<?, ?>> expired = new ArrayList<>();
        if (due.equals(nextExpiry)) {
            nextExpiry = null;
            unanswered.values().removeIf(command -> isExpired(command.deadline()) && expired.add(command));
            expireBy(unanswered.values().stream()
                    .map(CommandCall::deadline)
                    .filter(Objects::nonNull)
                    .min(Deadline::compareTo)
                    .orElse(null));
        }
        return expired;
    }

    private static boolean isExpired(@Nullable Deadline deadline) {
        return deadline != null && deadline.isExpired();
    }

    @Override
    public void onMessage(StreamCommandsResponse response) {
        received(response);
        Metadata headers = headersOf(response);
        for (StreamedResult result : response.getResultsList()) {
            CommandCall<?, ?> command = take(result.getSequence());
            if (command != null) {
                command.answered(result, headers);
            }
        }
    }

    private static Metadata headersOf(StreamCommandsResponse response) {
        Metadata headers = new Metadata();
        headers.put(Headers.HISTORY_ID, response.getHistoryId());
        if (!response.getLeader().isEmpty()) {
            headers.put(Headers.LEADER, response.getLeader());
        }
        return headers;
    }

    /** Counts all results before the first caller can come back. */
    private synchronized void received(StreamCommandsResponse response) {
        long now = System.nanoTime();
        for (StreamedResult result : response.getResultsList()) {
            CommandCall<?, ?> command = unanswered.get(result.getSequence());
            linger.answered(result.getSequence(), command != null && command.hasCaller(), now);
        }
        if (state == State.OPENING) {
            state = State.OPEN;
        }
    }

    private synchronized @Nullable CommandCall<?, ?> take(long answered) {
        return unanswered.remove(answered);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        takeAll(status).forEach(CommandCall::repeat);
    }

    private synchronized List<CommandCall<?, ?>> takeAll(Status status) {
        boolean refused = state == State.OPENING && status.getCode() != Status.Code.UNAVAILABLE;
        state = refused ? State.REFUSED : State.BROKEN;
        List<CommandCall<?, ?>> left = List.copyOf(unanswered.values());
        unanswered.clear();
        return left;
    }

    /** Schedules the work, or returns false once the client is closed. */
    @SuppressWarnings("FutureReturnValueIgnored") // No caller waits for the work.
    private boolean onLoop(long afterNanos, Runnable work) {
        try {
            if (afterNanos == 0) {
                loop.execute(work);
            } else {
                loop.schedule(work, afterNanos, TimeUnit.NANOSECONDS);
            }
            return true;
        } catch (RejectedExecutionException closed) {
            return false;
        }
    }
}
