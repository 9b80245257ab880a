package io.surestate.agent.output;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.surestate.agent.core.OutputService;
import io.surestate.api.v1.AgentsGrpc;
import io.surestate.api.v1.ExecOrder;
import io.surestate.api.v1.ExecOutput;
import io.surestate.api.v1.ExecRequest;
import io.surestate.api.v1.OutputRequest;
import java.util.function.Supplier;

/** The output service of simulated tasks; refuses exec at once. */
public record SimulatedStreams(OutputStreams output, Supplier<Channel> leader) implements OutputService {
    @Override
    public void handle(OutputRequest request) {
        output.handle(request);
    }

    @Override
    public void handle(ExecOrder order) {
        StreamObserver<ExecOutput> call = AgentsGrpc.newStub(leader.get()).attachExec(new DiscardedInput());
        call.onNext(ExecOutput.newBuilder()
                .setStreamId(order.getStreamId())
                .setError("allocation: " + order.getAllocationId()
                        + " is simulated: there is nothing to run a command in (expected: a task on a real node)")
                .build());
        call.onCompleted();
    }

    /** Discards the client's input. */
    private static final class DiscardedInput implements StreamObserver<ExecRequest> {
        @Override
        public void onNext(ExecRequest message) {}

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }
}
