package io.surestate.client;

import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.handler.ssl.SslContext;
import io.surestate.api.Headers;
import io.surestate.api.Roles;
import io.surestate.api.Tokens;
import io.surestate.tls.TlsContexts;
import io.surestate.tls.TlsFiles;
import io.surestate.tls.TlsStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * How a client verifies servers and identifies itself. Certificate files are read at once, throwing {@link
 * IllegalArgumentException} if unusable, and again when they change. Thread-safe.
 *
 * <pre>{@code Credentials.tls(Path.of("ca.pem")).withToken(() -> token)}</pre>
 */
public final class Credentials {
    private final Optional<TlsStore> store;
    private final Optional<Supplier<String>> token;

    private final Optional<String> person;

    private Credentials(Optional<TlsStore> store, Optional<Supplier<String>> token) {
        this(store, token, Optional.empty());
    }

    private Credentials(Optional<TlsStore> store, Optional<Supplier<String>> token, Optional<String> person) {
        this.person = person;
        this.store = store;
        this.token = token;
    }

    /** No encryption and no identity, for a cluster without {@code tls}. */
    public static Credentials plaintext() {
        return new Credentials(Optional.empty(), Optional.empty());
    }

    /** TLS to servers whose certificates are from an authority in this PEM file. */
    public static Credentials tls(Path ca) {
        return tls(TlsStore.trusting(ca));
    }

    /** TLS with a client certificate. */
    public static Credentials tls(Path ca, Path cert, Path key) {
        return tls(TlsStore.ofClient(new TlsFiles(ca, cert, key)));
    }

    /** TLS with the certificates of a store. */
    public static Credentials tls(TlsStore store) {
        return new Credentials(Optional.of(store), Optional.empty());
    }

    /**
     * Adds a bearer token. The supplier is asked on the calling thread for each attempt of each call; if it throws, the
     * call fails with UNAUTHENTICATED.
     *
     * @throws IllegalStateException without TLS
     */
    public Credentials withToken(Supplier<String> supplier) {
        if (!encrypted()) {
            throw new IllegalStateException("token: given without TLS (expected: Credentials.tls)");
        }
        return new Credentials(store, Optional.of(supplier), person);
    }

    /**
     * Names the person for whom a portal acts. With {@link SharedConnections}, the clients of all people use the same connections.
     *
     * @throws IllegalArgumentException if no person can have this name
     */
    public Credentials onBehalfOf(String name) {
        Roles.accountProblem("on behalf of", name).ifPresent(problem -> {
            throw new IllegalArgumentException(Tokens.redact(problem));
        });
        return new Credentials(store, token, Optional.of(name));
    }

    public boolean encrypted() {
        return store.isPresent();
    }

    /** Equal for credentials that verify servers alike and present the same certificate, whatever their tokens are. */
    public Object connectionKey() {
        return List.of(store.map(TlsStore::authorities), store.flatMap(TlsStore::key));
    }

    /** Without the token, and with the authorities of this moment unless there is a certificate to renew. */
    Credentials forSharing() {
        return new Credentials(
                store.map(tls -> tls.key().isPresent() ? tls : TlsStore.trusting(tls.authorities())), Optional.empty());
    }

    /** Adds the token and the person to the calls of a channel that has none. */
    Channel authenticate(Channel channel) {
        List<ClientInterceptor> headers = new ArrayList<>();
        token.ifPresent(supplier -> headers.add(new BearerToken(supplier)));
        person.ifPresent(name -> {
            Metadata named = new Metadata();
            named.put(Headers.ON_BEHALF_OF, name);
            headers.add(MetadataUtils.newAttachHeadersInterceptor(named));
        });
        return ClientInterceptors.intercept(channel, headers);
    }

    Optional<TlsStore> store() {
        return store;
    }

    NettyChannelBuilder configure(NettyChannelBuilder channel) {
        if (store.isEmpty()) {
            return channel.usePlaintext();
        }

        // Failures reach the caller as errors, so they are not logged.
        SslContext context = TlsContexts.grpcClient(TlsContexts.trustingServers(store.get(), failure -> {}));
        return channel.sslContext(context);
    }
}
