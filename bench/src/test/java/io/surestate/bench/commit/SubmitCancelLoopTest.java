package io.surestate.bench.commit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.surestate.bench.harness.BenchmarkFailed;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.Test;

class SubmitCancelLoopTest {
    @Test
    void failsWithTheCauseWhenNoCommandSucceeds() {
        assertThatThrownBy(() -> SubmitCancelLoop.on(new LeaderTarget(new Refusing(), 0, new OutcomeLifetime()))
                        .run(1, 0, 0))
                .isInstanceOf(BenchmarkFailed.class)
                .hasMessageContainingAll("no command succeeded", "UNAVAILABLE: no quorum");
    }

    private static final class Refusing extends Channel {
        @Override
        public String authority() {
            return "refusing";
        }

        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            return new ClientCall<>() {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    ForkJoinPool.commonPool()
                            .execute(() ->
                                    listener.onClose(Status.UNAVAILABLE.withDescription("no quorum"), new Metadata()));
                }

                @Override
                public void request(int messages) {}

                @Override
                public void cancel(String message, Throwable cause) {}

                @Override
                public void halfClose() {}

                @Override
                public void sendMessage(Q message) {}
            };
        }
    }
}
