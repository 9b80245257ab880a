package io.surestate.server.config;

import io.surestate.server.transport.grpc.ThrottledLog;
import io.surestate.tls.Certificates;
import io.surestate.tls.TlsContexts;
import io.surestate.tls.TlsFiles;
import io.surestate.tls.TlsStore;
import java.time.Instant;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server's certificates and the contexts made from them.
 *
 * @param clients for the client and HTTP ports
 * @param peers for the Raft port and all connections to other servers
 */
public record ServerTls(TlsStore store, SSLContext clients, SSLContext peers) {
    private static final Logger LOG = LoggerFactory.getLogger(ServerTls.class);

    /** A certificate outside its validity only warns: the clock may be wrong, and the file can be replaced. */
    public static ServerTls load(TlsFiles files, String serverId) {
        TlsStore store = TlsStore.ofServer(files, serverId);
        LOG.info("TLS enabled: {}", store);
        store.certificate()
                .flatMap(own -> Certificates.validityProblem(own, Instant.now()))
                .ifPresent(problem -> LOG.warn("Peers may refuse this server: {}", problem));
        return new ServerTls(
                store,
                TlsContexts.trustingAnyRole(store, new ThrottledLog(LOG::warn, System::nanoTime)),
                TlsContexts.trustingServers(store, new ThrottledLog(LOG::warn, System::nanoTime)));
    }
}
