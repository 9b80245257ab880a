package io.surestate.server.api;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.surestate.api.ReportData;
import io.surestate.api.Roles;
import io.surestate.api.access.Portals;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Role;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Carries the caller's identity in the gRPC context. */
public final class Callers {
    /** Every caller, where authentication is off. */
    public static final Identity ANONYMOUS = Identity.newBuilder()
            .setPrincipal(Roles.ANONYMOUS)
            .setRole(Role.ROLE_ADMIN)
            .build();

    /** The identity behind a forwarded request. Accepted only over a connection with a server's certificate. */
    public static final Metadata.Key<byte[]> FORWARDED =
            Metadata.Key.of("surestate-identity-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private static final Context.Key<Identity> CURRENT = Context.key("surestate-identity");
    private static final Context.Key<X509Certificate> CERTIFICATE = Context.key("surestate-certificate");

    private Callers() {}

    /** Throws outside a call, so that a lost context never grants access. */
    public static Identity current() {
        return Objects.requireNonNull(CURRENT.get(), "no caller in this context");
    }

    /** Returns the caller, or one without a role in a call that needs no credential, such as an anonymous health check. */
    public static Identity currentOrNobody() {
        return Objects.requireNonNullElse(CURRENT.get(), Identity.getDefaultInstance());
    }

    /** Returns the principal to charge for work, or the empty string for the server's own work. It grants no access. */
    public static String charged() {
        Identity caller = CURRENT.get();
        return caller == null ? "" : Portals.credentialHolder(caller.getPrincipal());
    }

    public static Context with(Context context, Identity caller) {
        return context.withValue(CURRENT, caller);
    }

    /** Also with the certificate that authenticated the caller's connection. */
    public static Context with(Context context, Identity caller, Optional<X509Certificate> certificate) {
        return context.withValues(CURRENT, caller, CERTIFICATE, certificate.orElse(null));
    }

    /** Of the key in that certificate; empty = there is none. */
    public static ByteString keySha256() {
        X509Certificate certificate = CERTIFICATE.get();
        return certificate == null ? ByteString.EMPTY : ReportData.keySha256(certificate.getPublicKey());
    }

    /** Binds a continuation to the current call. Calls share futures, so it may run on another caller's thread. */
    public static <T, R> Function<T, R> bound(Function<T, R> continuation) {
        Context call = Context.current();
        return value -> {
            Context previous = call.attach();
            try {
                return continuation.apply(value);
            } finally {
                call.detach(previous);
            }
        };
    }

    /** Makes every caller {@link #ANONYMOUS}. */
    public static ServerInterceptor anonymous() {
        return new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                return Contexts.interceptCall(with(Context.current(), ANONYMOUS), call, headers, next);
            }
        };
    }
}
