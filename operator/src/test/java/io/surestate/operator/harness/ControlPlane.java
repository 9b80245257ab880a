package io.surestate.operator.harness;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.surestate.tls.CertificateAuthority;
import io.surestate.tls.CertificateAuthority.Validity;
import io.surestate.tls.CertifiedKey;
import io.surestate.tls.Pem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** A real etcd, API server with RBAC and an audit log, controller manager and scheduler. */
public final class ControlPlane implements AutoCloseable {
    private static final String API_SERVER = "kube-apiserver";

    private final Path bin;
    private final Path home;
    private final int port = freePort();
    private final String etcd = "http://127.0.0.1:" + freePort();
    private final Map<String, Process> processes = new LinkedHashMap<>();
    private final KubernetesClient client;

    public ControlPlane(Path bin, Path home) throws IOException {
        this.bin = bin;
        this.home = Files.createDirectories(home);
        Validity day = Validity.from(Instant.now(), Duration.ofDays(1));
        CertificateAuthority authority = CertificateAuthority.create(day);
        CertifiedKey serving = authority.issue("CN=api", List.of(PodNetwork.GATEWAY), day);
        String token = UUID.randomUUID().toString();
        Files.writeString(home.resolve("ca.pem"), Pem.encode(authority.signer().chain()));
        Files.writeString(home.resolve("api.pem"), Pem.encode(serving.chain()));
        Files.writeString(home.resolve("api.key"), Pem.encode(serving.key()));
        Files.writeString(home.resolve("tokens"), token + ",admin,1,system:masters\n");
        Files.writeString(home.resolve("audit.yaml"), """
                ---
                {apiVersion: audit.k8s.io/v1, kind: Policy, omitStages: [RequestReceived],
                 rules: [{level: Metadata, userGroups: ["system:serviceaccounts"]}]}""");
        Files.writeString(
                home.resolve("kubeconfig"), """
                ---
                {apiVersion: v1, kind: Config, current-context: test, contexts: [{name: test, context: {cluster: c, user: u}}],
                 clusters: [{name: c, cluster: {server: "https://%s:%d", certificate-authority: "%s"}}], users: [{name: u, user: {token: "%s"}}]}""".formatted(PodNetwork.GATEWAY, port, home.resolve("ca.pem"), token));
        client = new KubernetesClientBuilder()
                .withConfig(Config.fromKubeconfig(home.resolve("kubeconfig").toFile()))
                .build();
    }

    public void start() {
        launch(
                "etcd",
                "--data-dir=etcd --unsafe-no-fsync --listen-client-urls=" + etcd + " --advertise-client-urls=" + etcd
                        + " --listen-peer-urls=http://127.0.0.1:" + freePort());
        startApiServer();
        String common = "--kubeconfig=kubeconfig --leader-elect=false --secure-port=0";
        // Nodes send no heartbeats here.
        launch(
                "kube-controller-manager",
                common + " --root-ca-file=ca.pem --controllers=*,-node-lifecycle-controller"
                        + " --pvclaimbinder-sync-period=1s --flex-volume-plugin-dir=" + home.resolve("plugins"));
        launch("kube-scheduler", common);
    }

    public void startApiServer() {
        launch(
                API_SERVER,
                "--etcd-servers=" + etcd + " --bind-address=" + PodNetwork.GATEWAY + " --advertise-address="
                        + PodNetwork.GATEWAY
                        + " --secure-port=" + port
                        + " --tls-cert-file=api.pem --tls-private-key-file=api.key --token-auth-file=tokens"
                        + " --authorization-mode=RBAC --allow-privileged --service-cluster-ip-range=10.80.0.0/24 --endpoint-reconciler-type=none"
                        + " --service-account-key-file=api.pem --service-account-signing-key-file=api.key --service-account-issuer=https://kubernetes"
                        + " --disable-admission-plugins=TaintNodesByCondition --audit-policy-file=audit.yaml --audit-log-path=audit.log --audit-log-maxsize=1000");
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .until(() -> kubectl("get --raw /readyz").equals("ok"));
    }

    public void killApiServer() {
        processes.get(API_SERVER).destroyForcibly().onExit().join();
    }

    public KubernetesClient client() {
        return client;
    }

    public Path auditLog() {
        return home.resolve("audit.log");
    }

    /** Runs kubectl with arguments that spaces separate. */
    public String kubectl(String arguments) {
        return run("kubectl", "--cache-dir=" + home.resolve("cache") + " " + arguments, "");
    }

    public String apply(String namespace, String yaml) {
        return run(
                "kubectl", "--cache-dir=" + home.resolve("cache") + " apply -n " + namespace + " -f -", "---\n" + yaml);
    }

    public String helm(String arguments) {
        return run("helm", arguments, "");
    }

    int port() {
        return port;
    }

    private String run(String program, String arguments, String input) {
        return Commands.run(input, command(program, "--kubeconfig=" + home.resolve("kubeconfig") + " " + arguments));
    }

    private List<String> command(String program, String arguments) {
        List<String> command = new ArrayList<>(List.of(bin.resolve(program).toString()));
        command.addAll(List.of(arguments.split(" ", -1)));
        return command;
    }

    private void launch(String program, String arguments) {
        try {
            processes.put(
                    program,
                    new ProcessBuilder(command(program, arguments))
                            .directory(home.toFile())
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(
                                    home.resolve(program + ".log").toFile()))
                            .start());
        } catch (IOException cannotRun) {
            throw new UncheckedIOException(cannotRun);
        }
    }

    private static int freePort() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException none) {
            throw new UncheckedIOException(none);
        }
    }

    @Override
    public void close() {
        client.close();
        processes.values().forEach(Process::destroyForcibly);
    }
}
