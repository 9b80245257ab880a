package io.surestate.server.api;

import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.surestate.statemachine.StateView;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Serves the server-streaming calls that need an agent's session, which only the leader has. Thread-safe. */
public final class LeaderStreams {
    private final Reads reads;
    private final LeaderCalls leader;

    public LeaderStreams(ApiContext api) {
        this.reads = api.reads();
        this.leader = api.leader();
    }

    /**
     * Forwards the call to the leader. The leader opens the stream from a linearizable view.
     *
     * @param open starts the responses, or throws {@code Refused}
     */
    public <Q, R> void serve(
            MethodDescriptor<Q, R> method,
            Q request,
            StreamObserver<R> caller,
            BiConsumer<StateView, StreamObserver<R>> open) {
        try {
            if (leader.leading()) {
                openHere(new DeferredResponses<>(caller), open);
            } else {
                ClientCalls.asyncServerStreamingCall(
                        leader.leaderChannel().newCall(method, CallOptions.DEFAULT),
                        request,
                        new ForwardedResponses<>(caller));
            }
        } catch (RuntimeException refused) {
            caller.onError(ForwardedResponses.reported(refused));
        }
    }

    private <R> void openHere(StreamObserver<R> caller, BiConsumer<StateView, StreamObserver<R>> open) {
        reads.linearizable()
                .orTimeout(RequestDeadline.remainingMillis(), TimeUnit.MILLISECONDS)
                .thenAcceptAsync(
                        view -> open.accept(view, caller), Context.current().fixedContextExecutor(Runnable::run))
                .whenComplete((opened, failure) -> {
                    if (failure != null) {
                        caller.onError(ForwardedResponses.reported(failure));
                    }
                });
    }
}
