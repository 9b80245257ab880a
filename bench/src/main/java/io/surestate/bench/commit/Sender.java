package io.surestate.bench.commit;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.surestate.api.v1.RequestHeader;
import io.surestate.client.ClusterClient;
import io.surestate.client.SurestateException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Sends the commands of one worker in a {@link CallStyle}. */
final class Sender {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ClusterClient client;
    private final LeaderTarget leader;
    private final CallStyle style;
    /** Its thread starts with the first blocking call, and ends a second after the last. */
    private final Executor thread = new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>());

    Sender(ClusterClient client, LeaderTarget leader, CallStyle style) {
        this.client = client;
        this.leader = leader;
        this.style = style;
    }

    /** The client acknowledges only the ids that it has made. */
    RequestHeader header(String requestId) {
        return leader.header(style == CallStyle.THREADS ? "" : requestId);
    }

    <Q, R> void send(MethodDescriptor<Q, R> method, Q request, StreamObserver<R> observer) {
        if (style == CallStyle.THREADS) {
            thread.execute(() -> call(method, request, observer));
        } else {
            CallOptions options = CallOptions.DEFAULT
                    .withDeadlineAfter(TIMEOUT)
                    .withOption(ClusterClient.UNARY_ONLY, style == CallStyle.UNARY);
            ClientCalls.asyncUnaryCall(leader.channel().newCall(method, options), request, observer);
        }
    }

    private <Q, R> void call(MethodDescriptor<Q, R> method, Q request, StreamObserver<R> observer) {
        try {
            observer.onNext(client.call(method, request, TIMEOUT));
        } catch (SurestateException failed) {
            observer.onError(failed);
            return;
        }
        observer.onCompleted();
    }
}
