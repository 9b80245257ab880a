package io.surestate.server.api;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.surestate.api.Headers;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ErrorCode;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.apply.Views;
import io.surestate.statemachine.StateView;

/** In a restored cluster, refuses requests that build on the old one: by {@link Headers#HISTORY_ID}, or by one of its revisions. */
public final class RestoreGuard implements ServerInterceptor {
    private final Views views;

    public RestoreGuard(Views views) {
        this.views = views;
    }

    /** Refuses a revision from before the restore; 0 stands for none. */
    public static void checkRevision(StateView view, String field, long revision) {
        long first = view.state().meta().getRestoredRevision();
        if (revision > 0 && revision < first) {
            throw refusal(field + ": " + revision, first + " or later");
        }
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ClusterMeta cluster = views.newest().state().meta();
        String seen = headers.get(Headers.HISTORY_ID);
        if (cluster.getRestoredRevision() > 0 && seen != null && !seen.equals(cluster.getHistoryId())) {
            refusal("history id: of another cluster", cluster.getHistoryId()).close(call);
            return new ServerCall.Listener<>() {};
        }
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendHeaders(Metadata reply) {
                        reply.put(
                                Headers.HISTORY_ID,
                                views.newest().state().meta().getHistoryId());
                        super.sendHeaders(reply);
                    }
                },
                headers);
    }

    private static Refused refusal(String what, String expected) {
        return Refused.of(
                ErrorCode.ERROR_CODE_HISTORY_CHANGED,
                what + " (expected: " + expected
                        + "; the cluster was restored from a backup and later changes are lost, list again)");
    }
}
