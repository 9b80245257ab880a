package io.surestate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.HttpServer;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ErrorDetail;
import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.JobsGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real servers of the wrong kind: no word of a library reaches the user. */
@Tag("slow")
class BareStatusTest {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();

    private static SurestateException ask(String host, int port) {
        try (ClusterClient client = new ClusterClient(List.of(new Endpoint(host, port)), new Random(1))) {
            SurestateException failure = catchThrowableOfType(
                    SurestateException.class,
                    () -> client.call(
                            JobsGrpc.getGetJobMethod(), GetJobRequest.getDefaultInstance(), Duration.ofSeconds(2)));
            assertThat(failure.detail().getMessage())
                    .startsWith("server " + host + ":" + port + " ")
                    .contains(" (expected: ")
                    .doesNotContain("CallOptions", "exception", "Hex", "\n");
            return failure;
        }
    }

    @Test
    void theHttpPortOfAServerIsToldFromThePortForClients() throws IOException {
        HttpServer http = HttpServer.create(new InetSocketAddress(HERE, 0), 0);
        http.start();
        SurestateException failure = ask("127.0.0.1", http.getAddress().getPort());
        http.stop(0);
        assertThat(failure.code()).isEqualTo(ErrorCode.ERROR_CODE_UNSUPPORTED);
        assertThat(failure.detail().getMessage())
                .endsWith(
                        "speaks HTTP, not gRPC (expected: the port for clients, 7300 unless configured otherwise; 7302 is "
                                + "for metrics)");
    }

    @Test
    void soIsAPortOfAnythingElse() throws Exception {
        ServerSocket ssh = new ServerSocket(0, 0, HERE);
        Thread greeter = new Thread(() -> greet(ssh));
        greeter.start();
        try (ssh) {
            assertThat(ask("127.0.0.1", ssh.getLocalPort()).getMessage()).contains("does not speak gRPC");
        }
        greeter.join();
    }

    private static void greet(ServerSocket server) {
        try {
            while (true) {
                Socket caller = server.accept();
                caller.getOutputStream().write("SSH-2.0-OpenSSH_9.2\r\n".getBytes(StandardCharsets.US_ASCII));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    @Test
    void aPortWhereNobodyListensIsSaidToRefuse() throws IOException {
        int free;
        try (ServerSocket socket = new ServerSocket(0, 0, HERE)) {
            free = socket.getLocalPort();
        }
        SurestateException failure = ask("127.0.0.1", free);
        assertThat(failure.code()).isEqualTo(ErrorCode.ERROR_CODE_UNAVAILABLE);
        assertThat(failure.getMessage()).contains("cannot be reached: connection refused (expected: a running server");
    }

    @Test
    void aNameThatNobodyKnowsIsSaidToBeOne() {
        assertThat(ask("no-such-host.invalid", 7300).getMessage()).contains("has a host name that does not resolve");
    }

    @Test
    void aServerThatSaysNothingDidNotAnswerInTime() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 0, HERE)) {
            SurestateException failure = ask("127.0.0.1", silent.getLocalPort());
            assertThat(failure.code()).isEqualTo(ErrorCode.ERROR_CODE_DEADLINE_EXCEEDED);
            assertThat(failure.getMessage()).contains("did not answer in time");
        }
    }

    @Test
    void aFrozenServerIsNotSaidToHaveClosedTheConnection() {
        List<Status> gaveUp = List.of(
                Status.UNAVAILABLE.withDescription("Keepalive failed. The connection is likely gone"),
                Status.UNAVAILABLE.withCause(new SslHandshakeTimeoutException("handshake timed out after 10000ms")));

        assertThat(gaveUp)
                .allSatisfy(status -> assertThat(BareStatus.explain(status, Endpoint.parse("127.0.0.1:7300"))
                                .getMessage())
                        .contains("did not answer in time"));
    }

    @Test
    void aServerOfAnotherKindDoesNotKnowTheRequest() throws IOException {
        io.grpc.Server other = NettyServerBuilder.forAddress(new InetSocketAddress(HERE, 0))
                .build()
                .start();
        SurestateException failure = ask("127.0.0.1", other.getPort());
        other.shutdownNow();
        assertThat(failure.getMessage()).contains("does not know this request (expected: the port for clients, 7300");
    }

    /** Else a call that met the end of a server would not be tried with the next one. */
    @Test
    void aConnectionThatClosedUnderACallIsBroken() {
        Status closed = Status.UNKNOWN.withDescription("channel closed").withCause(new ClosedChannelException());
        ErrorDetail detail = BareStatus.explain(closed, new Endpoint("h", 1));
        assertThat(detail.getCode()).isEqualTo(ErrorCode.ERROR_CODE_UNAVAILABLE);
        assertThat(detail.getMessage()).startsWith("server h:1 closed the connection");
    }
}
