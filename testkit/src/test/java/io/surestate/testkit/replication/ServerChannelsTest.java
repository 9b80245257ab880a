package io.surestate.testkit.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.surestate.api.v1.GetTermRequest;
import io.surestate.api.v1.GetTermResponse;
import io.surestate.api.v1.PeersGrpc;
import io.surestate.server.replication.log.Voter;
import io.surestate.server.replication.peer.GrpcPeers;
import io.surestate.server.replication.peer.ServerChannels;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ServerChannelsTest {
    private static final int CONNECTIONS = 12;

    /** Hangs up on everybody. */
    private static void hangUp(ServerSocket socket, AtomicInteger connections) {
        try {
            while (true) {
                socket.accept().close();
                connections.incrementAndGet();
            }
        } catch (IOException closed) {
            return;
        }
    }

    /**
     * Left to itself a lost connection is tried again after up to two minutes, in which a leader would lack the word of a server that is back:
     * so many attempts would take more than three.
     */
    @Test
    void aServerThatWasAwayIsTriedEachTimeItIsAsked() throws IOException {
        AtomicInteger connections = new AtomicInteger();
        try (ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                ServerChannels channels =
                        new ServerChannels(() -> List.of(new Voter("s2", "", "127.0.0.1:" + socket.getLocalPort())))) {
            new Thread(() -> hangUp(socket, connections), "hangs-up").start();
            GrpcPeers peers = new GrpcPeers(channels, Duration.ofSeconds(1));
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                peers.term("s2");
                return connections.get() >= CONNECTIONS;
            });
        }
    }

    @Test
    void whoIsNoVoterIsNotAsked() {
        try (ServerChannels channels = new ServerChannels(List::of)) {
            assertThatThrownBy(() -> new GrpcPeers(channels, Duration.ofSeconds(1))
                            .term("s9")
                            .join())
                    .hasMessageContaining("s9 is no voter");
        }
    }

    @Test
    void aServerHasTheElectionTimeoutForItsAnswer() throws IOException {
        Server peer = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new PeersGrpc.PeersImplBase() {
                    @Override
                    public void getTerm(GetTermRequest request, StreamObserver<GetTermResponse> caller) {
                        long secondsLeft = Context.current().getDeadline().timeRemaining(TimeUnit.SECONDS);
                        caller.onNext(GetTermResponse.newBuilder()
                                .setTerm(secondsLeft)
                                .build());
                        caller.onCompleted();
                    }
                })
                .build()
                .start();
        try (ServerChannels channels =
                new ServerChannels(() -> List.of(new Voter("s2", "", "127.0.0.1:" + peer.getPort())))) {
            assertThat(new GrpcPeers(channels, Duration.ofMinutes(1)).term("s2").join())
                    .isBetween(2L, 60L);
        } finally {
            peer.shutdownNow();
        }
    }
}
