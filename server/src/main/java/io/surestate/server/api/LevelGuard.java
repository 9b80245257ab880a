package io.surestate.server.api;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ErrorCode;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.apply.Views;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.node.AgentVersions;
import java.util.Optional;

/** Refuses clients and agents while the feature level is not served. Calls between servers, diagnoses and the raise go through. */
public record LevelGuard(Views views) implements ServerInterceptor {
    /** Returns why a call cannot be served on this view. */
    public static Optional<Refused> refusal(StateView view, MethodDescriptor<?, ?> method) {
        return refusal(view).filter(refused -> !isExempt(method));
    }

    /** Throws unless the level of this view is served. */
    public static void require(StateView view) {
        refusal(view).ifPresent(refused -> {
            throw refused;
        });
    }

    private static Optional<Refused> refusal(StateView view) {
        ClusterMeta meta = view.state().meta();
        return FeatureLevels.isServed(meta)
                ? Optional.empty()
                : Optional.of(Refused.of(
                        ErrorCode.ERROR_CODE_UNAVAILABLE,
                        "feature level: " + meta.getFeatureLevel() + " (expected: at least "
                                + FeatureLevels.OLDEST_SERVED
                                + "; upgrade all servers, or if all have " + AgentVersions.OLDEST_SERVED
                                + " or newer, run ssctl cluster level --raise)"));
    }

    private static boolean isExempt(MethodDescriptor<?, ?> method) {
        Permission permission = Permission.of(method);
        return permission.isDiagnostic()
                || permission == Permission.PEER
                || method.getFullMethodName()
                        .equals(ClusterGrpc.getRaiseFeatureLevelMethod().getFullMethodName());
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Optional<Refused> refusal = refusal(views.newest(), call.getMethodDescriptor());
        if (refusal.isEmpty()) {
            return next.startCall(call, headers);
        }
        refusal.get().close(call);
        return new ServerCall.Listener<>() {};
    }
}
