package io.surestate.cli.local;

import io.surestate.cli.setup.ClusterDirectory;
import io.surestate.manifest.Quantity;
import io.surestate.tls.TlsFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Generates the configuration files of local servers and agents. */
final class LocalConfigs {
    private LocalConfigs() {}

    static String server(String clusterId, LocalServer self, List<LocalServer> servers, Timeouts timing, boolean used) {
        StringBuilder text = new StringBuilder();
        line(text, "clusterId", clusterId);
        line(text, "serverId", self.id());
        text.append("servers:\n");
        for (LocalServer server : servers) {
            text.append("  - {id: ")
                    .append(server.id())
                    .append(", peer: ")
                    .append(quoted(LocalServer.HOST + ":" + server.peerPort()))
                    .append(", client: ")
                    .append(quoted(server.endpoint().toString()))
                    .append("}\n");
        }
        line(text, "dataDir", self.data().toString());
        text.append("initialized: ").append(used).append('\n');
        line(text, "http", LocalServer.HOST + ":" + self.httpPort());
        line(text, "electionTimeout", written(timing.electionTimeout()));
        line(text, "lease", written(timing.lease()));
        line(text, "leaseMargin", written(timing.leaseMargin()));
        line(text, "heartbeat", written(timing.heartbeat()));
        return text.toString();
    }

    static String agent(String clusterId, LocalNode node, List<LocalServer> servers, Path checkpoints, String machine) {
        StringBuilder text = new StringBuilder();
        line(text, "clusterId", clusterId);
        line(text, "nodeName", node.name());
        text.append("servers: [")
                .append(String.join(
                        ", ",
                        servers.stream()
                                .map(server -> quoted(server.endpoint().toString()))
                                .toList()))
                .append("]\n");
        line(text, "dataDir", node.data().toString());
        line(text, "checkpointDir", checkpoints.toString());
        if (!node.fakeNodes().isEmpty()) {
            line(text, "fakeNodes", node.fakeNodes());
            return text.toString();
        }
        if (!machine.isEmpty()) {
            text.append("domains: [{level: machine, name: ")
                    .append(quoted(machine))
                    .append("}]\n");
        }
        text.append("resources: {cores: ")
                .append(quoted(node.cores()))
                .append(", memory: ")
                .append(quoted(node.memory()))
                .append("}\n");
        return text.toString();
    }

    /** Each agent whose simulated nodes are switched is a provider of its name. */
    static String poolProviders(List<LocalNode> nodes) {
        String providers = nodes.stream()
                .filter(node -> Files.isDirectory(node.power()))
                .map(node -> "{name: %s, simulated: %s}"
                        .formatted(
                                node.name(),
                                quoted(node.power().toAbsolutePath().toString())))
                .collect(Collectors.joining(", "));
        return providers.isEmpty() ? "" : "poolProviders: [" + providers + "]\n";
    }

    static String webhooks(List<String> allowed) {
        return allowed.isEmpty()
                ? ""
                : allowed.stream()
                        .map(LocalConfigs::quoted)
                        .collect(Collectors.joining(", ", "webhooks: {allow: [", "]}\n"));
    }

    static String secretKeys(Path file) {
        return "secretKeyFile: " + quoted(file.toAbsolutePath().toString()) + "\n";
    }

    static String serverSecurity(ClusterDirectory directory, String id) {
        return tls(directory.serverFiles(id)) + "auth: {bootstrapTokenSha256: "
                + quoted(directory.bootstrapTokenSha256()) + "}\n";
    }

    /** The admin's tasks run as the current account, without the isolation and the cgroups that need root. */
    static String agentSecurity(ClusterDirectory directory, String node) {
        return tls(directory.agentFiles(node)) + "drivers: {accounts: {admin: "
                + quoted(System.getProperty("user.name")) + "}, isolateJobs: false, controlGroups: \"OFF\"}\n";
    }

    private static String tls(TlsFiles files) {
        return "tls: {ca: %s, cert: %s, key: %s}\n"
                .formatted(
                        quoted(files.ca().toString()),
                        quoted(files.cert().toString()),
                        quoted(files.key().toString()));
    }

    private static String written(Duration duration) {
        return Quantity.formatDuration(duration.toMillis());
    }

    private static void line(StringBuilder text, String key, String value) {
        text.append(key).append(": ").append(quoted(value)).append('\n');
    }

    private static String quoted(String value) {
        return "\"" + value.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }
}
