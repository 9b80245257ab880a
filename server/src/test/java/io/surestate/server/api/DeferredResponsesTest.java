package io.surestate.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ReadOutputRequest;
import io.surestate.api.v1.ReadOutputResponse;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test sets its handler after the service method has returned. */
class DeferredResponsesTest {
    private final AtomicInteger calls = new AtomicInteger();
    private Server server;
    private ManagedChannel channel;
    private ClientCall<ReadOutputRequest, ReadOutputResponse> call;
    private DeferredResponses<ReadOutputResponse> responses;

    @BeforeEach
    void call() throws IOException {
        String name = InProcessServerBuilder.generateName();
        server = InProcessServerBuilder.forName(name)
                .directExecutor()
                .addService(new JobsGrpc.JobsImplBase() {
                    @Override
                    public void readOutput(ReadOutputRequest request, StreamObserver<ReadOutputResponse> caller) {
                        responses = new DeferredResponses<>(caller);
                    }
                })
                .build()
                .start();
        channel = InProcessChannelBuilder.forName(name).directExecutor().build();
        call = channel.newCall(JobsGrpc.getReadOutputMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(ReadOutputRequest.getDefaultInstance());
        call.halfClose();
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    @Test
    void reportsThatTheCallerIsReady() {
        responses.setOnReadyHandler(calls::incrementAndGet);

        call.request(1);

        assertThat(calls).hasValue(1);
    }

    @Test
    void reportsACancellation() {
        responses.setOnCancelHandler(calls::incrementAndGet);
        assertThat(calls).hasValue(0);

        call.cancel("left", null);

        assertThat(calls).hasValue(1);
    }

    @Test
    void reportsACancellationThatPrecededItsHandler() {
        call.cancel("left", null);

        responses.setOnCancelHandler(calls::incrementAndGet);

        assertThat(calls).hasValue(1);
    }
}
