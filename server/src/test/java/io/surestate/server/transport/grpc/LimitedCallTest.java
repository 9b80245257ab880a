package io.surestate.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.NodesGrpc;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LimitedCallTest {
    private final List<String> sent = new ArrayList<>();
    private final ByteBudget budget = new ByteBudget("replies", 10, 1_000);
    private final LimitedCall<ListNodesRequest, InputStream> call =
            new LimitedCall<>(new Transport(), new CallOwner(), budget, budget, budget);

    private final class Transport extends ServerCall<ListNodesRequest, InputStream> {
        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(InputStream message) {
            sent.add("reply");
        }

        @Override
        public void close(Status status, Metadata trailers) {
            sent.add(status.getCode().name());
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<ListNodesRequest, InputStream> getMethodDescriptor() {
            var method = NodesGrpc.getListNodesMethod();
            return method.toBuilder(method.getRequestMarshaller(), new MethodDescriptor.Marshaller<InputStream>() {
                        @Override
                        public InputStream stream(InputStream value) {
                            return value;
                        }

                        @Override
                        public InputStream parse(InputStream stream) {
                            return stream;
                        }
                    })
                    .build();
        }
    }

    private void reply() {
        call.sendMessage(new ByteArrayInputStream(new byte[100]));
        call.close(Status.OK, new Metadata());
    }

    @Test
    void aLargeReplyIsFollowedByItsStatus() {
        reply();

        assertThat(sent).containsExactly("reply", "OK");
    }

    @Test
    void aCallWhoseClientHasGoneIsNotClosedWithoutItsReply() {
        call.end();

        reply();

        assertThat(sent).isEmpty();
    }
}
