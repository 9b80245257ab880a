package io.surestate.server.error;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ErrorDetail;
import io.surestate.api.v1.GetStatusRequest;
import io.surestate.api.v1.GetStatusResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Over a connection of a client as gRPC makes it by default. */
class RefusedTest {
    private static final class Refusing extends ClusterGrpc.ClusterImplBase {
        private final String message;

        Refusing(String message) {
            this.message = message;
        }

        @Override
        public void getStatus(GetStatusRequest request, StreamObserver<GetStatusResponse> caller) {
            caller.onError(
                    Refused.of(ErrorCode.ERROR_CODE_INVALID_ARGUMENT, message).toGrpc());
        }
    }

    private static ErrorDetail refusal(String message) throws Exception {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Refusing(message))
                .build()
                .start();
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        InetAddress.getLoopbackAddress().getHostAddress(), server.getPort())
                .usePlaintext()
                .build();
        try {
            StatusRuntimeException refused = catchThrowableOfType(
                    StatusRuntimeException.class,
                    () -> ClusterGrpc.newBlockingStub(channel).getStatus(GetStatusRequest.getDefaultInstance()));
            return StatusProto.fromThrowable(refused).getDetails(0).unpack(ErrorDetail.class);
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "%", "\n", "\u00e4", "\u4e2d", "\ud83d\ude00"})
    void aLongMessageArrivesCut(String character) throws Exception {
        ErrorDetail detail = refusal("name: " + character.repeat(100_000));
        assertThat(detail.getCode()).isEqualTo(ErrorCode.ERROR_CODE_INVALID_ARGUMENT);
        assertThat(detail.getMessage()).startsWith("name: " + character).endsWith(" ... (cut)");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2_990, 3_000})
    void aMessageThatFitsArrivesWhole(int length) throws Exception {
        String message = "a".repeat(length);
        assertThat(refusal(message).getMessage()).isEqualTo(message);
    }
}
