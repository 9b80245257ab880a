package io.surestate.server.subsystem.node.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.surestate.api.v1.ExecOutput;
import io.surestate.api.v1.ExecRequest;
import io.surestate.api.v1.ExecResponse;
import io.surestate.api.v1.ExecStart;
import io.surestate.server.api.Callers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** gRPC throws at whoever writes to a stream that is closed, so each stream must end once. */
class ExecRelayTest {
    private final Context outside =
            Callers.with(Context.ROOT, Callers.ANONYMOUS).attach();
    private final Recorded<ExecResponse> toCaller = new Recorded<>();
    private final Recorded<ExecRequest> toAgent = new Recorded<>();
    private final ExecRelay relay = new ExecRelay((node, order, undelivered) -> {}, "s");
    private final StreamObserver<ExecRequest> caller = relay.open(
            toCaller, start -> CompletableFuture.completedFuture(new ExecRelay.Destination.OnNode("n", "a", 1)));
    private final StreamObserver<ExecOutput> agent = relay.receive(toAgent);
    private final ExecOutput.Builder output = ExecOutput.newBuilder().setStreamId("s-1");

    @AfterEach
    void leaveTheCall() {
        Context.current().detach(outside);
    }

    private void attach() {
        caller.onNext(ExecRequest.newBuilder()
                .setStart(ExecStart.getDefaultInstance())
                .build());
        agent.onNext(output.build());
    }

    /** Returns how many of so many Execs the relay admits in a task of two cores. */
    private int admitted(int count, String node, String... command) {
        int admitted = 0;
        for (int i = 0; i < count; i++) {
            Recorded<ExecResponse> answers = new Recorded<>();
            relay.open(
                            answers,
                            start -> CompletableFuture.completedFuture(
                                    new ExecRelay.Destination.OnNode(node, "on-" + node, 2)))
                    .onNext(ExecRequest.newBuilder()
                            .setStart(ExecStart.newBuilder().addAllCommand(List.of(command)))
                            .build());
            admitted += answers.calls.isEmpty() ? 1 : 0;
        }
        return admitted;
    }

    @Test
    void stepsAndDaemonsOfMpirunOnManyNodesTakeNothingFromOtherCommands() {
        for (int node = 0; node < 1_200; node++) {
            assertThat(admitted(1, "n" + node, "surestate-step", "attach")).isOne();
            assertThat(admitted(1, "n" + node, "sh", "-c", "orted", "surestate-mpi-launch"))
                    .isOne();
        }

        assertThat(admitted(30, "n0", "sh")).isEqualTo(16);
    }

    @Test
    void theCoresOfATaskBoundEachKindOfExecApart() {
        for (String mode : List.of("attach", "feed", "ask", "reap", "stop")) {
            assertThat(admitted(30, "n", "surestate-step", mode)).as(mode).isEqualTo(20);
        }

        agent.onNext(output.setStreamId("s-2").build());
        agent.onCompleted();
        assertThat(admitted(30, "n", "surestate-step", "attach")).isOne();
    }

    @Test
    void theCallerHangsUpAfterTheAgentHasFinished() {
        attach();
        agent.onCompleted();
        caller.onCompleted();
        caller.onError(new IllegalStateException("cancelled"));

        assertThat(toAgent.calls).containsExactly("completed");
        assertThat(toCaller.calls).containsExactly("completed");
    }

    @Test
    void theAgentFinishesAfterTheCallerHasHungUp() {
        attach();
        caller.onError(new IllegalStateException("cancelled"));
        agent.onCompleted();

        assertThat(toAgent.calls).containsExactly("error");
    }

    @Test
    void theAgentAnswersAfterItsError() {
        attach();
        agent.onNext(output.clone().setError("no").build());
        agent.onNext(output.setResponse(ExecResponse.getDefaultInstance()).build());

        assertThat(toCaller.calls).containsExactly("error");
    }

    @Test
    void theAgentFinishesAStreamThatWasRefused() {
        agent.onNext(output.build());
        agent.onCompleted();

        assertThat(toAgent.calls).containsExactly("error");
    }

    private static final class Recorded<T> extends ServerCallStreamObserver<T> {
        private final List<String> calls = new ArrayList<>();

        @Override
        public void onNext(T message) {
            calls.add("next");
        }

        @Override
        public void onError(Throwable reason) {
            calls.add("error");
        }

        @Override
        public void onCompleted() {
            calls.add("completed");
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void setOnCancelHandler(Runnable handler) {}

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void setCompression(String compression) {}

        @Override
        public void setMessageCompression(boolean enable) {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void disableAutoRequest() {}

        @Override
        public void request(int count) {}
    }
}
