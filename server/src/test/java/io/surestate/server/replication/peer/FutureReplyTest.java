package io.surestate.server.replication.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.surestate.api.v1.GetTermRequest;
import io.surestate.api.v1.GetTermResponse;
import io.surestate.api.v1.PeersGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FutureReplyTest {
    private final CompletableFuture<StreamObserver<GetTermResponse>> requested = new CompletableFuture<>();
    private final Server server;
    private final ManagedChannel channel;

    FutureReplyTest() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new PeersGrpc.PeersImplBase() {
                    @Override
                    public void getTerm(GetTermRequest request, StreamObserver<GetTermResponse> caller) {
                        requested.complete(caller);
                    }
                })
                .build()
                .start();
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    @Test
    void aCallToAnotherServerOutlivesTheRequestDuringWhichItWasMade() throws Exception {
        Context.CancellableContext request = Context.current().withCancellation();
        CompletableFuture<GetTermResponse> reply = request.call(() -> FutureReply.to(
                channel, PeersGrpc.getGetTermMethod(), CallOptions.DEFAULT, GetTermRequest.getDefaultInstance()));
        StreamObserver<GetTermResponse> caller = requested.join();
        request.cancel(null);
        caller.onNext(GetTermResponse.newBuilder().setTerm(7).build());
        caller.onCompleted();
        assertThat(reply)
                .succeedsWithin(Duration.ofSeconds(30))
                .extracting(GetTermResponse::getTerm)
                .isEqualTo(7L);
    }
}
