package io.surestate.agent;

import static io.surestate.agent.AgentConfig.set;

import io.surestate.agent.core.AgentLink;
import io.surestate.agent.launch.DriverSettings;
import io.surestate.agent.net.DiscoveringLink;
import io.surestate.agent.net.GrpcAgentLink;
import io.surestate.api.Roles;
import io.surestate.api.v1.Role;
import io.surestate.client.ClusterClient;
import io.surestate.client.Credentials;
import io.surestate.client.discovery.KnownServers;
import io.surestate.client.discovery.PublishedFile;
import io.surestate.client.discovery.ServerDiscovery;
import io.surestate.tls.CertificateReloader;
import io.surestate.tls.Pem;
import io.surestate.tls.TlsStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the agent's way to the servers: their addresses and its certificates, which both change while it runs. */
final class ConnectionAssembly {
    /** Each of these polls may wait for the network. */
    static final int POLLS = 2;

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionAssembly.class);

    private final Optional<TlsStore> tls;
    private final Credentials credentials;
    private final RandomGenerator random;
    private final KnownServers servers;
    private final ServerDiscovery discovery;

    /** @param shared is the directory that tasks can read */
    ConnectionAssembly(
            AgentConfig config, Path shared, Optional<TlsStore> tls, AgentThreads threads, RandomGenerator random)
            throws IOException {
        this.tls = tls;
        this.random = random;
        Files.createDirectories(shared);
        credentials = tls.map(Credentials::tls).orElseGet(Credentials::plaintext);
        servers = new KnownServers(set(config.servers()), shared.resolve(DriverSettings.SERVERS_FILE), LOG::warn);
        discovery = new ServerDiscovery(servers, random, credentials);
        tls.ifPresent(store -> {
            LOG.info("TLS enabled: {}", store);
            CertificateReloader reloader = CertificateReloader.ofHost(
                    store, Roles.name(Role.ROLE_AGENT), name -> name.equals(config.nodeName()), servers::sockets);
            PublishedFile authorities = new PublishedFile(shared.resolve("ca.pem"), LOG::warn);
            threads.repeatPoll(
                    "tls",
                    () -> {
                        reloader.poll();
                        authorities.write(Pem.encode(store.authorities()));
                    },
                    TlsStore.RELOAD_MILLIS);
        });
        threads.repeatPoll("servers", discovery::poll, ServerDiscovery.POLL_MILLIS);
    }

    List<String> servers() {
        return servers.addresses();
    }

    ClusterClient newClient() {
        return servers.newClient(random, credentials);
    }

    /** The servers take the caller from the token, and not from the agent's certificate. */
    ClusterClient newClient(String token) {
        return servers.newClient(random, credentials.withToken(() -> token));
    }

    AgentLink around(GrpcAgentLink link) {
        return new DiscoveringLink(link, tls, discovery::offer, InstantSource.system());
    }
}
