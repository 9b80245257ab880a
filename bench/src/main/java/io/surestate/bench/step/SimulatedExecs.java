package io.surestate.bench.step;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.surestate.agent.core.OutputService;
import io.surestate.api.StepProtocol;
import io.surestate.api.v1.AgentsGrpc;
import io.surestate.api.v1.ExecEnd;
import io.surestate.api.v1.ExecOrder;
import io.surestate.api.v1.ExecOutput;
import io.surestate.api.v1.ExecRequest;
import io.surestate.api.v1.ExecResponse;
import io.surestate.api.v1.ExecStarted;
import io.surestate.api.v1.OutputRequest;
import java.io.EOFException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Answers the Execs of steps on one simulated node, as the modes of {@code surestate-step} do. Thread-safe. */
final class SimulatedExecs implements OutputService {
    private final Supplier<Channel> leader;
    private final Executor threads;
    private final Map<String, SimulatedRank> ranks = new ConcurrentHashMap<>();

    SimulatedExecs(Supplier<Channel> leader, Executor threads) {
        this.leader = leader;
        this.threads = threads;
    }

    @Override
    public void handle(OutputRequest request) {
        // The tasks themselves print nothing, and the benchmark does not ask.
    }

    @Override
    public void handle(ExecOrder order) {
        threads.execute(new Session(order));
    }

    private final class Session implements Runnable {
        private final ExecOrder order;
        private final Input input = new Input();
        private final StreamObserver<ExecOutput> call;

        Session(ExecOrder order) {
            this.order = order;
            this.call = AgentsGrpc.newStub(leader.get()).attachExec(input);
        }

        @Override
        public void run() {
            call.onNext(ExecOutput.newBuilder().setStreamId(order.getStreamId()).build());
            respond(ExecResponse.newBuilder().setStarted(ExecStarted.getDefaultInstance()));
            try {
                respond(ExecResponse.newBuilder()
                        .setEnd(ExecEnd.newBuilder()
                                .setExitCode(execute(order.getStart().getCommandList()))));
                call.onCompleted();
            } catch (EOFException | InterruptedException broken) {
                call.onError(broken);
            }
        }

        private int execute(List<String> command) throws EOFException, InterruptedException {
            if (!command.get(0).equals(StepProtocol.STEP_PROGRAM)) {
                return StepProtocol.NOT_FOUND;
            }
            SimulatedRank rank =
                    ranks.computeIfAbsent(order.getAllocationId() + " " + command.get(2), step -> new SimulatedRank());
            return switch (command.get(1)) {
                case "attach" -> attach(rank, Integer.parseInt(command.get(3)), Integer.parseInt(command.get(4)));
                case "stop" -> {
                    rank.stop();
                    yield 0;
                }
                case "reap" -> {
                    rank.stop();
                    yield StepProtocol.REAPED;
                }
                default -> StepProtocol.NOT_FOUND;
            };
        }

        private int attach(SimulatedRank rank, int planBytes, int inputBytes)
                throws EOFException, InterruptedException {
            Map<String, String> plan = readPlan(planBytes, inputBytes);
            rank.startOnce(plan, threads);
            String[] asked = plan.getOrDefault("output-chunks", "").split(" ", -1);
            respond(ExecResponse.newBuilder()
                    .setOutput(ByteString.copyFromUtf8("\0" + StepProtocol.CHUNKS_MARKER + "\0")));
            for (long number = Long.parseLong(asked[0]); ; number++) {
                ByteString chunk = rank.awaitChunk(number, Integer.parseInt(asked[1]));
                if (chunk.isEmpty()) {
                    return rank.exitCode();
                }
                respond(ExecResponse.newBuilder().setOutput(chunk));
                input.read(1);
            }
        }

        /** Returns the first field of each kind. */
        private Map<String, String> readPlan(int planBytes, int inputBytes) throws EOFException, InterruptedException {
            return Stream.of(input.read(planBytes + inputBytes)
                            .substring(0, planBytes - 1)
                            .toStringUtf8()
                            .split("\0", -1))
                    .map(field -> field.split(" ", 2))
                    .collect(Collectors.toMap(field -> field[0], field -> field[1], (first, later) -> first));
        }

        private void respond(ExecResponse.Builder response) {
            call.onNext(ExecOutput.newBuilder()
                    .setStreamId(order.getStreamId())
                    .setResponse(response)
                    .build());
        }
    }

    private static final class Input implements StreamObserver<ExecRequest> {
        private final BlockingQueue<Optional<ByteString>> messages = new LinkedBlockingQueue<>();

        ByteString read(int bytes) throws EOFException, InterruptedException {
            ByteString data = ByteString.EMPTY;
            while (data.size() < bytes) {
                data = data.concat(messages.take().orElseThrow(EOFException::new));
            }
            return data;
        }

        @Override
        public void onNext(ExecRequest message) {
            messages.add(Optional.of(message.getInput()));
        }

        @Override
        public void onError(Throwable failure) {
            onCompleted();
        }

        @Override
        public void onCompleted() {
            messages.add(Optional.empty());
        }
    }
}
