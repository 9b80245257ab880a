package io.surestate.server.subsystem.discovery;

import com.google.common.base.Suppliers;
import io.grpc.BindableService;
import io.surestate.api.v1.ClusterMembers;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.subsystem.monitoring.TlsMetrics;
import io.surestate.tls.CertificateReloader;
import io.surestate.tls.TlsStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells agents and login hosts the present servers, and reloads this server's certificates once its peers accept them. */
public final class DiscoverySubsystem implements Subsystem {
    private static final Logger LOG = LoggerFactory.getLogger(DiscoverySubsystem.class);
    /** Each heartbeat of each agent asks for the members. */
    private static final long MEMBERS_REUSE_MILLIS = 100;

    private final ServerContext server;
    private final Optional<TlsStore> tls;
    private final ConnectedAgents agents;
    private final DiscoveryService service;

    public DiscoverySubsystem(ServerContext server, Optional<TlsStore> tls, int httpPort) {
        this.server = server;
        this.tls = tls;
        Supplier<ClusterMembers> members = Suppliers.memoizeWithExpiration(
                () -> members(server, httpPort), Duration.ofMillis(MEMBERS_REUSE_MILLIS));
        agents = new ConnectedAgents(members);
        service = new DiscoveryService(server, members, agents);
    }

    private static ClusterMembers members(ServerContext server, int httpPort) {
        ClusterMembers.Builder members =
                ClusterMembers.newBuilder().setClusterId(server.clusterId()).setHttpPort(httpPort);
        server.log()
                .voters()
                .forEach(
                        voter -> members.addServersBuilder().setId(voter.id()).setClientAddress(voter.clientAddress()));
        return members.build();
    }

    public ConnectedAgents agents() {
        return agents;
    }

    @Override
    public List<BindableService> services() {
        return List.of(service);
    }

    @Override
    public void start() {
        tls.ifPresent(store -> {
            server.meters().collect(service::sample);
            server.meters().collect(samples -> TlsMetrics.sample(store, samples));
            CertificateReloader reloader =
                    CertificateReloader.ofServer(store, new ServerPeers(server, agents, System::nanoTime));
            server.threads()
                    .timers("surestate-tls", 1)
                    .scheduleWithFixedDelay(
                            () -> reload(store, reloader),
                            TlsStore.RELOAD_MILLIS,
                            TlsStore.RELOAD_MILLIS,
                            TimeUnit.MILLISECONDS);
        });
    }

    private void reload(TlsStore store, CertificateReloader reloader) {
        Optional<X509Certificate> before = store.certificate();
        try {
            reloader.poll();
        } catch (RuntimeException defect) {
            LOG.error("Could not check the new certificates", defect);
        }
        if (!before.equals(store.certificate())) {
            server.channels().reconnect();
        }
    }
}
