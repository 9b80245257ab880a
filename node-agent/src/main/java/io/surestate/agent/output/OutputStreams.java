package io.surestate.agent.output;

import io.grpc.Channel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.surestate.agent.core.OutputService;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.AgentsGrpc;
import io.surestate.api.v1.OutputChunk;
import io.surestate.api.v1.OutputRequest;
import io.surestate.api.v1.OutputSource;
import io.surestate.api.v1.SendOutputResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The streams of task output that readers wait for. All work is done on the output thread; {@link #handle} may be called from any.
 *
 * <p>A stream sends only as fast as the server takes it, and goes on until the attempt has ended or the reader is gone.
 */
public final class OutputStreams implements OutputService {
    private static final Logger LOG = LoggerFactory.getLogger(OutputStreams.class);

    private final Supplier<Channel> leader;
    private final Executor outputThread;
    private final Function<String, Path> directories;
    private final Predicate<String> runs;
    private final Map<String, Stream> streams = new HashMap<>();

    /**
     * @param leader the connection of the control stream; thread-safe
     * @param directories where an allocation's output lies; may be asked for anything
     * @param runs whether an allocation may still write; thread-safe
     */
    public OutputStreams(
            Supplier<Channel> leader,
            Executor outputThread,
            Function<String, Path> directories,
            Predicate<String> runs) {
        this.leader = leader;
        this.outputThread = outputThread;
        this.directories = directories;
        this.runs = runs;
    }

    @Override
    public void handle(OutputRequest request) {
        outputThread.execute(() -> {
            if (request.getAcknowledge()) {
                acknowledge(request);
            } else if (request.getCancel()) {
                Optional.ofNullable(streams.remove(request.getStreamId())).ifPresent(Stream::cancel);
            } else if (!streams.containsKey(request.getStreamId())) {
                open(request);
            }
        });
    }

    private void acknowledge(OutputRequest request) {
        if (!runs.test(request.getAllocationId())) {
            return;
        }
        try {
            new TaskDirectory(directories.apply(request.getAllocationId()).resolveSibling(""))
                    .acknowledge(request.getOffset(), request.getStderrOffset());
        } catch (IOException e) {
            LOG.warn(
                    "Cannot record the reader's position of allocation {}: {}",
                    request.getAllocationId(),
                    e.toString());
        }
    }

    private void open(OutputRequest request) {
        String name = request.getSource() == OutputSource.OUTPUT_SOURCE_STDERR ? "stderr" : "stdout";
        OutputParts parts = new OutputParts(directories.apply(request.getAllocationId()), name);
        Stream stream = new Stream(
                request,
                request.getTimestamps() ? new TimedOutput(reader(request, parts), parts) : reader(request, parts));
        AgentsGrpc.newStub(leader.get()).sendOutput(stream);
        if (streams.size() >= AgentLimits.withReserve(AgentLimits.OUTPUT_STREAMS_MAX)) {
            stream.refuse("output streams: " + streams.size() + " (expected: fewer than "
                    + AgentLimits.OUTPUT_STREAMS_MAX + " at one time)");
        } else if (!parts.exists() && !(request.getFollow() && runs.test(request.getAllocationId()))) {
            stream.refuse("output of allocation " + request.getAllocationId()
                    + ": not kept on this node (expected: a task that started, within the agent's retention.age)");
        } else if (!runs.test(request.getAllocationId()) && parts.isDeleted()) {
            stream.refuse("output of allocation " + request.getAllocationId()
                    + ": deleted to make room (expected: a node with free space; see ssctl job events)");
        } else {
            streams.put(request.getStreamId(), stream);
            stream.pump();
        }
    }

    private static ChunkReader reader(OutputRequest request, OutputParts parts) {
        if (request.getInterleave()) {
            return new InterleavedOutput(parts.directory(), request.getOffset(), request.getStderrOffset())::next;
        }
        OutputTail tail = new OutputTail(parts, request.getOffset());
        return () -> tail.next().map(OutputParts.Piece::toChunk);
    }

    /** Sends what has come since; to be called on the output thread every few ten milliseconds. */
    public void poll() {
        List.copyOf(streams.values()).forEach(Stream::pump);
    }

    private final class Stream implements ClientResponseObserver<OutputChunk, SendOutputResponse> {
        private final OutputRequest request;
        private final ChunkReader tail;
        private boolean begun;
        private Optional<ClientCallStreamObserver<OutputChunk>> chunks = Optional.empty();

        Stream(OutputRequest request, ChunkReader tail) {
            this.request = request;
            this.tail = tail;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<OutputChunk> observer) {
            chunks = Optional.of(observer);
            observer.setOnReadyHandler(() -> outputThread.execute(this::pump));
        }

        private ClientCallStreamObserver<OutputChunk> chunks() {
            return chunks.orElseThrow();
        }

        void pump() {
            if (streams.get(request.getStreamId()) != this) {
                return;
            }
            // Asked before reading: what an ended task wrote is then certainly there to be read.
            boolean more = request.getFollow() && runs.test(request.getAllocationId());
            try {
                while (chunks().isReady()) {
                    Optional<OutputChunk.Builder> piece = tail.next();
                    if (piece.isEmpty()) {
                        if (!more) {
                            finish();
                        }
                        return;
                    }
                    begun = true;
                    chunks().onNext(piece.get()
                            .setStreamId(request.getStreamId())
                            .build());
                }
            } catch (IOException e) {
                LOG.warn("Cannot read the output of allocation {}: {}", request.getAllocationId(), e.toString());
                streams.remove(request.getStreamId());
                refuse("output of allocation " + request.getAllocationId() + ": " + e.getMessage());
            }
        }

        private void finish() {
            streams.remove(request.getStreamId());
            if (!begun) {
                // The stream id travels in chunks only: an empty output needs one too.
                chunks().onNext(OutputChunk.newBuilder()
                        .setStreamId(request.getStreamId())
                        .setSource(
                                request.getInterleave()
                                        ? OutputSource.OUTPUT_SOURCE_STDOUT
                                        : OutputSource.OUTPUT_SOURCE_UNSPECIFIED)
                        .build());
            }
            chunks().onCompleted();
        }

        void refuse(String error) {
            chunks().onNext(OutputChunk.newBuilder()
                    .setStreamId(request.getStreamId())
                    .setError(error)
                    .build());
            chunks().onCompleted();
        }

        void cancel() {
            chunks().cancel("the reader is gone", null);
        }

        @Override
        public void onNext(SendOutputResponse response) {}

        @Override
        public void onError(Throwable failure) {
            outputThread.execute(() -> streams.remove(request.getStreamId(), this));
        }

        @Override
        public void onCompleted() {
            outputThread.execute(() -> streams.remove(request.getStreamId(), this));
        }
    }
}
