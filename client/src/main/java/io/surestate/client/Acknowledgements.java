package io.surestate.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.surestate.api.limits.ClientLimits;
import io.surestate.api.v1.AcknowledgeOutcomesRequest;
import io.surestate.api.v1.AcknowledgeOutcomesResponse;
import io.surestate.api.v1.RequestsGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Acknowledges request outcomes to the servers in batches of {@link ClientLimits#ACKNOWLEDGED_TOGETHER}. Best effort:
 * unacknowledged outcomes expire. Thread-safe; starts no thread.
 */
final class Acknowledgements {
    private static final long SEND_MILLIS_MAX = 5_000;
    private static final long CLOSE_MILLIS_MAX = 500;

    private final ClusterClient client;
    /** Request ids by tenant; each list is shorter than a batch. */
    private final Map<String, List<String>> answered = new TreeMap<>();

    Acknowledgements(ClusterClient client) {
        this.client = client;
    }

    void answered(Stamped<?> request) {
        if (!request.ownId().isEmpty()) {
            add(request.tenant(), request.ownId()).ifPresent(this::send);
        }
    }

    private synchronized Optional<AcknowledgeOutcomesRequest> add(String tenant, String requestId) {
        List<String> ids = answered.computeIfAbsent(tenant, none -> new ArrayList<>());
        ids.add(requestId);
        if (ids.size() < ClientLimits.ACKNOWLEDGED_TOGETHER) {
            return Optional.empty();
        }
        answered.remove(tenant);
        return Optional.of(request(tenant, ids));
    }

    private static AcknowledgeOutcomesRequest request(String tenant, List<String> ids) {
        return AcknowledgeOutcomesRequest.newBuilder()
                .setTenant(tenant)
                .addAllRequestIds(ids)
                .build();
    }

    /** Non-blocking. Runs outside the caller's gRPC context, because the batch includes ids of other calls. */
    private void send(AcknowledgeOutcomesRequest request) {
        Context.ROOT.run(() -> sendNow(client.channel(client.endpoints().current()), request));
    }

    /** Sends the remaining ids over a connection that outlives the client, without waiting. */
    void sendAll(Supplier<Channel> channel) {
        takeAll().forEach(request -> Context.ROOT.run(() -> sendNow(channel.get(), request)));
    }

    private static void sendNow(Channel channel, AcknowledgeOutcomesRequest request) {
        ClientCalls.asyncUnaryCall(
                channel.newCall(
                        RequestsGrpc.getAcknowledgeOutcomesMethod(),
                        CallOptions.DEFAULT.withDeadlineAfter(SEND_MILLIS_MAX, TimeUnit.MILLISECONDS)),
                request,
                new IgnoredResponse());
    }

    /** Flushes the remaining ids, one attempt each, and waits briefly. */
    void close() {
        for (AcknowledgeOutcomesRequest request : takeAll()) {
            try {
                ClientCalls.blockingUnaryCall(
                        client.channel(client.endpoints().current()),
                        RequestsGrpc.getAcknowledgeOutcomesMethod(),
                        CallOptions.DEFAULT.withDeadlineAfter(CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS),
                        request);
            } catch (StatusRuntimeException harmless) {
                return;
            }
        }
    }

    private synchronized List<AcknowledgeOutcomesRequest> takeAll() {
        List<AcknowledgeOutcomesRequest> requests = new ArrayList<>();
        answered.forEach((tenant, ids) -> requests.add(request(tenant, ids)));
        answered.clear();
        return requests;
    }

    /** Ignores the response. */
    private static final class IgnoredResponse implements StreamObserver<AcknowledgeOutcomesResponse> {
        @Override
        public void onNext(AcknowledgeOutcomesResponse ignored) {
            // Best effort.
        }

        @Override
        public void onError(Throwable ignored) {
            // The outcomes expire by themselves.
        }

        @Override
        public void onCompleted() {
            // Best effort.
        }
    }
}
