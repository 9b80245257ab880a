package io.surestate.agent;

import static io.surestate.agent.AgentConfig.set;

import com.google.protobuf.ByteString;
import io.surestate.agent.core.AgentIdentity;
import io.surestate.daemon.Program;
import io.surestate.tls.TlsStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * What all parts of one agent are built from.
 *
 * @param tls empty = the agent speaks plaintext
 */
record AgentContext(
        AgentConfig config,
        DataDir dataDir,
        Optional<TlsStore> tls,
        AgentThreads threads,
        RandomGenerator random,
        ConnectionAssembly connection) {
    static final Path PROC = Path.of("/proc");

    private static final int PROGRAM_OUTPUT_BYTES_MAX = 8 << 20;

    /**
     * Loads the certificates and creates the threads.
     *
     * @param polls how many polls of devices may block at one time
     */
    static AgentContext of(AgentConfig config, DataDir dataDir, RandomGenerator random, int polls) throws IOException {
        Optional<TlsStore> tls = Optional.ofNullable(config.tls()).map(TlsStore::ofAgent);
        AgentThreads threads = new AgentThreads(polls + ConnectionAssembly.POLLS);
        return new AgentContext(
                config,
                dataDir,
                tls,
                threads,
                random,
                new ConnectionAssembly(config, dataDir.path().resolve("lib"), tls, threads, random));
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
