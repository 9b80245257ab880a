package io.surestate.bench.step;

import io.surestate.agent.core.AgentCore;
import io.surestate.agent.core.AgentIdentity;
import io.surestate.agent.core.BootClock;
import io.surestate.agent.core.NodeSnapshot;
import io.surestate.agent.fake.SimulatedDriver;
import io.surestate.agent.fake.SimulatedWatchdog;
import io.surestate.agent.fake.TaskScript;
import io.surestate.agent.net.GrpcAgentLink;
import io.surestate.agent.stage.TaskRunner;
import io.surestate.client.ClusterClient;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import io.surestate.manifest.hardware.FakeNodes;
import io.surestate.tls.CertificateAuthority;
import io.surestate.tls.CertifiedKey;
import io.surestate.tls.Pem;
import io.surestate.tls.TlsFiles;
import io.surestate.tls.TlsStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Runs the nodes of {@code bench/wide-step}. Each has the agent's real core, and a certificate and a connection of its own. The
 * arguments are the directory of {@code ssctl cluster init}, the cluster's id, its servers, and the number of nodes.
 */
public final class SimulatedNodes {
    private static final long POLL_MILLIS = 250;
    private static final int CONNECTING_MAX = 32;
    private static final Duration LIFETIME = Duration.ofDays(1);

    private record Node(AgentCore core, ClusterClient client) {}

    private SimulatedNodes() {}

    public static void main(String[] args) throws IOException, InterruptedException, ExecutionException {
        System.setProperty("logback.configurationFile", "logback-bench.xml");
        Path cluster = Path.of(args[0]);
        CertificateAuthority authority =
                new CertificateAuthority(CertifiedKey.read(cluster.resolve("ca.pem"), cluster.resolve("ca.key")));
        FakeNodes nodes = FakeNodes.parse("NODES", args[3] + "x0");
        ScheduledExecutorService agentThread = Executors.newSingleThreadScheduledExecutor();
        ExecutorService ranks = Executors.newCachedThreadPool();
        BootClock clock = () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        Random random = new Random();
        List<Node> all = new ArrayList<>();
        for (int number = 0; number < nodes.count(); number++) {
            String name = FakeNodes.name(number);
            ClusterClient client =
                    new ClusterClient(Endpoint.parseList(args[2]), random, enrol(authority, cluster, name));
            GrpcAgentLink link = new GrpcAgentLink(client, agentThread, clock);
            NodeSnapshot snapshot = NodeSnapshot.of(nodes.spec(number));
            SimulatedDriver driver = new SimulatedDriver(task -> new TaskScript.Run(LIFETIME.toMillis(), 0, 0));
            String id = String.format(Locale.ROOT, "%032x", number);
            AgentCore core = new AgentCore(
                    new AgentIdentity(args[1], name, id, "boot", "first", "simulated"),
                    new AgentCore.Parts(
                            link,
                            new TaskRunner(driver, List.of()),
                            new SimulatedWatchdog(),
                            new SimulatedExecs(link::channel, ranks),
                            () -> snapshot,
                            Optional::empty,
                            random),
                    clock.nowMillis());
            all.add(new Node(core, client));
        }
        agentThread
                .scheduleWithFixedDelay(() -> poll(all, clock), 0, POLL_MILLIS, TimeUnit.MILLISECONDS)
                .get();
    }

    /** The nodes share their cores with the servers, so only a few make a TLS handshake at one time, and with the leader if one knows it. */
    private static void poll(List<Node> nodes, BootClock clock) {
        String leader = "";
        int connecting = 0;
        for (Node node : nodes) {
            if (node.core().serving()) {
                leader = node.client().endpoints().current().toString();
            } else if (++connecting > CONNECTING_MAX) {
                continue;
            } else {
                node.client().endpoints().hint(leader);
            }
            node.core().poll(clock.nowMillis());
        }
    }

    private static Credentials enrol(CertificateAuthority authority, Path cluster, String node) throws IOException {
        CertifiedKey key = authority.issue(
                CertificateAuthority.subject(node, "agent", ""),
                List.of(),
                CertificateAuthority.Validity.from(Instant.now(), LIFETIME));
        return Credentials.tls(TlsStore.ofClient(new TlsFiles(
                cluster.resolve("ca.pem"),
                Files.writeString(cluster.resolve(node + ".pem"), Pem.encode(key.chain())),
                Files.writeString(cluster.resolve(node + ".key"), Pem.encode(key.key())))));
    }
}
