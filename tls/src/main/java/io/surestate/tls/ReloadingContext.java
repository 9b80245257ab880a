package io.surestate.tls;

import java.security.SecureRandom;
import java.util.function.Consumer;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Creates each engine from the newest certificates of a store. Thread-safe. */
final class ReloadingContext extends SSLContextSpi {
    private final TlsStore store;
    private final boolean serversOnly;
    private final Consumer<String> failures;
    private volatile ContextVersion version;

    ReloadingContext(TlsStore store, boolean serversOnly, Consumer<String> failures) {
        this.store = store;
        this.serversOnly = serversOnly;
        this.failures = failures;
        version = new ContextVersion(store.current(), serversOnly);
    }

    SSLContext asContext() {
        return new SSLContext(this, version.context.getProvider(), TlsContexts.PROTOCOL) {};
    }

    @SuppressWarnings("ReferenceEquality") // Runs for every record; each reload makes a new object.
    private ContextVersion newest() {
        TlsMaterial material = store.current();
        ContextVersion known = version;
        if (known.material != material) {
            known = new ContextVersion(material, serversOnly);
            version = known;
        }
        return known;
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
        return engineCreateSSLEngine(null, -1);
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(@Nullable String host, int port) {
        ContextVersion now = newest();
        SSLEngine engine = now.context.createSSLEngine(host, port);
        engine.setEnabledProtocols(new String[] {TlsContexts.PROTOCOL});
        return new ReverifyingEngine(engine, now, this::newest, failure -> {
            store.recordConnectionFailure();
            failures.accept(failure);
        });
    }

    @Override
    protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
        throw new UnsupportedOperationException("initialized from the store");
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
        return newest().context.getSocketFactory();
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
        return newest().context.getServerSocketFactory();
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
        return newest().context.getServerSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
        return newest().context.getClientSessionContext();
    }
}
