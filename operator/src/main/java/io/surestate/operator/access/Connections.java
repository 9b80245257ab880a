package io.surestate.operator.access;

import io.surestate.client.ClusterClient;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import io.surestate.operator.crd.Problem;
import io.surestate.operator.kube.Installation;
import io.surestate.operator.spec.ClusterNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One client for each cluster, with the operator's certificate. Thread-safe. */
public final class Connections {
    /** Of one call to a cluster; it outlasts an election. */
    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final List<String> FILES = List.of("ca.pem", "client.pem", "client.key");

    private final Installation installation;
    private final SecretStore secrets;
    private final Path directory;
    private final Map<String, ClusterClient> clients = new HashMap<>();
    private final Map<String, Map<String, String>> written = new HashMap<>();

    /** Writes certificates below {@code directory}, from where clients reload them. */
    public Connections(Installation installation, SecretStore secrets, Path directory) {
        this.installation = installation;
        this.secrets = secrets;
        this.directory = directory;
    }

    public ClusterNames names(String cluster) {
        return new ClusterNames(cluster, installation.namespace(), installation.domain());
    }

    /** The client of a cluster; a {@link Problem} if the operator has no certificate for it. */
    public synchronized ClusterClient to(String cluster) {
        ClusterNames names = names(cluster);
        Map<String, String> files = secrets.cached(names.operator());
        if (!files.keySet().containsAll(FILES)) {
            forget(cluster);
            throw new Problem(
                    "ClusterNotFound",
                    "The SurestateCluster " + cluster + " does not exist in the namespace " + names.namespace()
                            + ", or has no certificates yet.");
        }
        Path home = directory.resolve(names.operator());
        if (!files.equals(written.get(cluster))) {
            write(home, files);
            written.put(cluster, files);
        }
        return clients.computeIfAbsent(
                cluster,
                absent -> new ClusterClient(
                        names.endpoints().stream().map(Endpoint::parse).toList(),
                        new SecureRandom(),
                        Credentials.tls(
                                home.resolve("ca.pem"), home.resolve("client.pem"), home.resolve("client.key"))));
    }

    private void forget(String cluster) {
        written.remove(cluster);
        ClusterClient client = clients.remove(cluster);
        if (client != null) {
            client.close();
        }
    }

    private static void write(Path home, Map<String, String> files) {
        try {
            Files.createDirectories(home);
            for (String file : FILES) {
                Files.writeString(home.resolve(file), files.getOrDefault(file, ""), StandardCharsets.ISO_8859_1);
            }
        } catch (IOException unwritable) {
            throw new UncheckedIOException(unwritable);
        }
    }
}
