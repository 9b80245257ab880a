package io.surestate.server.subsystem.node.relay;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.surestate.api.Names;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.FetchFilesResponse;
import io.surestate.api.v1.OutputChunk;
import io.surestate.api.v1.OutputRequest;
import io.surestate.api.v1.ReadOutputResponse;
import io.surestate.api.v1.SendOutputResponse;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.node.session.AgentHub;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Relays task output from an agent to a client, one chunk at a time with flow control. Thread-safe. */
public final class OutputRelay {
    private static final int READERS_MAX = 1_000;

    private final AgentHub hub;
    private final String self;
    private final AtomicLong ids = new AtomicLong();
    private final RelayedStreams<Reader<?>> readers = new RelayedStreams<>("output readers", READERS_MAX);

    public OutputRelay(AgentHub hub, String self) {
        this.hub = hub;
        this.self = self;
    }

    /** Asks the node's agent for output and sends it to the caller as it comes; {@code request} needs no stream id. */
    public void read(String node, OutputRequest request, StreamObserver<ReadOutputResponse> caller) {
        open(node, RelayedStreams.Kind.OUTPUT, request, caller, OutputRelay::output, Optional.empty());
    }

    /** Reads the output files of another node's task. A failure before the first chunk goes to {@code onRefusal}, not to the caller. */
    public void readFiles(
            String node,
            OutputRequest request,
            StreamObserver<ReadOutputResponse> caller,
            Consumer<Refused> onRefusal) {
        try {
            open(node, RelayedStreams.Kind.FETCH, request, caller, OutputRelay::output, Optional.of(onRefusal));
        } catch (Refused tooMany) {
            onRefusal.accept(tooMany);
        }
    }

    private static ReadOutputResponse output(OutputChunk chunk) {
        return ReadOutputResponse.newBuilder()
                .setData(chunk.getData())
                .setOffset(chunk.getOffset())
                .setSource(chunk.getSource())
                .setFile(chunk.getFile())
                .setTimeMillis(chunk.getTimeMillis())
                .build();
    }

    /** Passes on how far the output has been read, if the agent is connected. The reader repeats that. */
    public void acknowledge(String node, OutputRequest request) {
        OutputRequest order =
                request.toBuilder().setAcknowledge(true).setCancel(true).build();
        hub.onLoop(() -> hub.requestOutput(node, order));
    }

    /** As {@link #read}, for an archive of the task's files. */
    public void fetch(String node, OutputRequest request, StreamObserver<FetchFilesResponse> caller) {
        open(
                node,
                RelayedStreams.Kind.FETCH,
                request,
                caller,
                chunk -> {
                    if (!chunk.getArchive()) {
                        throw Refused.of(
                                ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                                Names.message(
                                        "node", node, "an agent that keeps files; this one is older or simulated"));
                    }
                    return FetchFilesResponse.newBuilder()
                            .setData(chunk.getData())
                            .build();
                },
                Optional.empty());
    }

    private <T> void open(
            String node,
            RelayedStreams.Kind kind,
            OutputRequest request,
            StreamObserver<T> caller,
            Function<OutputChunk, T> response,
            Optional<Consumer<Refused>> onRefusal) {
        String id = self + "-" + ids.incrementAndGet();
        ServerCallStreamObserver<T> out = (ServerCallStreamObserver<T>) caller;
        Reader<T> reader = new Reader<>(id, node, out, response, onRefusal);
        readers.add(id, reader, RelayedStreams.principalOf(Callers.current()), node, kind);
        out.setOnReadyHandler(reader::askForMore);
        OutputRequest requested = request.toBuilder().setStreamId(id).build();
        hub.onLoop(() -> {
            if (!hub.requestOutput(node, requested)) {
                finish(
                        reader,
                        Refused.of(
                                ErrorCode.ERROR_CODE_UNAVAILABLE,
                                "node: " + node + " is not connected (expected: its agent to be running)"));
            }
        });
        // The handler runs at once if the caller has left already, and its message must follow the request.
        out.setOnCancelHandler(() -> {
            readers.remove(id);
            reader.hangUp();
            OutputRequest cancel = requested.toBuilder().setCancel(true).build();
            hub.onLoop(() -> hub.requestOutput(node, cancel));
        });
    }

    /** The agent's answering stream. */
    public StreamObserver<OutputChunk> receive(ServerCallStreamObserver<SendOutputResponse> toAgent) {
        toAgent.disableAutoRequest();
        toAgent.request(1);
        return new StreamObserver<>() {
            private @Nullable Reader<?> reader;

            @Override
            public void onNext(OutputChunk chunk) {
                Reader<?> joined = reader;
                if (joined == null) {
                    joined = readers.get(chunk.getStreamId());
                    if (joined == null || Authorizer.nodeRefusal(joined.node).isPresent()) {
                        toAgent.onError(Refused.of(ErrorCode.ERROR_CODE_NOT_FOUND, "stream: nobody reads it any more")
                                .toGrpc());
                        return;
                    }
                    joined.join(toAgent);
                    reader = joined;
                }
                try {
                    joined.deliver(chunk);
                } catch (Refused refused) {
                    finish(joined, refused);
                    // Discards the rest, so that the agent's call ends.
                    toAgent.request(1);
                }
            }

            @Override
            public void onError(Throwable broken) {
                if (reader != null) {
                    finish(
                            reader,
                            Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, "output: the agent's stream broke off"));
                }
            }

            @Override
            public void onCompleted() {
                if (reader != null) {
                    readers.remove(reader.id);
                    reader.complete();
                }
                toAgent.onNext(SendOutputResponse.getDefaultInstance());
                toAgent.onCompleted();
            }
        };
    }

    private void finish(Reader<?> reader, Refused reason) {
        readers.remove(reader.id);
        reader.fail(reason);
    }

    /** One reading call. */
    private static final class Reader<T> {
        private final String id;
        private final String node;
        private final FlowControlledRelay<T> relay;
        private final Function<OutputChunk, T> response;
        private final boolean isOfOtherNode;
        /** This is empty once a chunk has been passed on. */
        private final AtomicReference<Optional<Consumer<Refused>>> onRefusal;

        private volatile @Nullable ServerCallStreamObserver<SendOutputResponse> source;

        Reader(
                String id,
                String node,
                ServerCallStreamObserver<T> out,
                Function<OutputChunk, T> response,
                Optional<Consumer<Refused>> onRefusal) {
            this.onRefusal = new AtomicReference<>(onRefusal);
            this.isOfOtherNode = onRefusal.isPresent();
            this.response = response;
            this.id = id;
            this.node = node;
            this.relay = new FlowControlledRelay<>(this::request, out);
        }

        void join(ServerCallStreamObserver<SendOutputResponse> agent) {
            source = agent;
        }

        private void request(int messages) {
            ServerCallStreamObserver<SendOutputResponse> joined = source;
            if (joined != null) {
                joined.request(messages);
            }
        }

        void deliver(OutputChunk chunk) {
            if (!chunk.getError().isEmpty()) {
                // The rest of what another node lacks is on the task's own node, which is gone.
                throw isOfOtherNode
                        ? Refused.lasting(ErrorCode.ERROR_CODE_UNAVAILABLE, chunk.getError())
                        : Refused.of(ErrorCode.ERROR_CODE_NOT_FOUND, chunk.getError());
            }
            onRefusal.set(Optional.empty());
            relay.pass(response.apply(chunk));
        }

        void askForMore() {
            relay.askForMore();
        }

        void complete() {
            relay.complete();
        }

        void fail(Refused reason) {
            onRefusal
                    .getAndSet(Optional.empty())
                    .ifPresentOrElse(
                            handler -> {
                                relay.end();
                                handler.accept(reason);
                            },
                            () -> relay.fail(reason.toGrpc()));
        }

        void hangUp() {
            onRefusal.set(Optional.empty());
            relay.end();
            ServerCallStreamObserver<SendOutputResponse> joined = source;
            if (joined != null && !joined.isCancelled()) {
                joined.onError(Refused.of(ErrorCode.ERROR_CODE_NOT_FOUND, "stream: the reader hung up")
                        .toGrpc());
            }
        }
    }
}
