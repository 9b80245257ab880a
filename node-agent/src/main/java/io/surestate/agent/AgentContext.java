package io.surestate.agent;

import static io.surestate.agent.AgentConfig.set;

import com.google.protobuf.ByteString;
import io.surestate.agent.core.AgentIdentity;
import io.surestate.client.ClusterClient;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import io.surestate.daemon.Program;
import io.surestate.tls.TlsStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What all parts of one agent are built from.
 *
 * @param tls empty = the agent speaks plaintext
 */
record AgentContext(
        AgentConfig config, DataDir dataDir, Optional<TlsStore> tls, AgentThreads threads, RandomGenerator random) {
    static final Path PROC = Path.of("/proc");

    private static final Logger LOG = LoggerFactory.getLogger(AgentContext.class);
    private static final int PROGRAM_OUTPUT_BYTES_MAX = 8 << 20;

    /**
     * Loads the certificates and creates the threads.
     *
     * @param polls how many polls of devices may block at one time
     */
    static AgentContext of(AgentConfig config, DataDir dataDir, RandomGenerator random, int polls) {
        Optional<TlsStore> tls = Optional.ofNullable(config.tls()).map(TlsStore::ofAgent);
        AgentThreads threads = new AgentThreads(polls);
        tls.ifPresent(store -> {
            LOG.info("TLS enabled: {}", store);
            threads.repeat("tls", store::reload, TlsStore.RELOAD_MILLIS);
        });
        return new AgentContext(config, dataDir, tls, threads, random);
    }

    /** A file or directory in the data directory. */
    Path data(String name) {
        return dataDir.path().resolve(name);
    }

    Path sysfs() {
        return Path.of(set(config.sysfsRoot()));
    }

    /** A vendor's tool or another program that the agent polls. */
    Program program(String name) {
        return new Program(name, programBounds(config));
    }

    static Program.Bounds programBounds(AgentConfig config) {
        AgentConfig.Discovery how = set(config.discovery());
        return new Program.Bounds(set(how.programPath()), set(how.programLimit()), PROGRAM_OUTPUT_BYTES_MAX);
    }

    ClusterClient newClient() {
        List<Endpoint> servers =
                set(config.servers()).stream().map(Endpoint::parse).toList();
        return new ClusterClient(servers, random, tls.map(Credentials::tls).orElseGet(Credentials::plaintext));
    }

    AgentIdentity newIdentity(String nodeName, String nodeId, ByteString jobTokenKey) throws IOException {
        return new AgentIdentity(
                set(config.clusterId()),
                nodeName,
                nodeId,
                Files.readString(PROC.resolve("sys/kernel/random/boot_id")).strip(),
                String.format("%016x", random.nextLong()),
                Version.current(),
                jobTokenKey);
    }

    /** In lower case, as node names are. */
    static String hostname() {
        try {
            return Files.readString(PROC.resolve("sys/kernel/hostname")).strip().toLowerCase(Locale.ROOT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
