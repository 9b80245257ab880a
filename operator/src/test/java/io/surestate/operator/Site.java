package io.surestate.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.surestate.client.ClusterClient;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import io.surestate.operator.access.SecretStore;
import io.surestate.operator.crd.SurestateCluster;
import io.surestate.operator.crd.SurestateResource;
import io.surestate.operator.harness.Commands;
import io.surestate.operator.harness.ControlPlane;
import io.surestate.operator.harness.PodNetwork;
import io.surestate.operator.harness.TestKubelet;
import io.surestate.operator.spec.ClusterNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.core.ConditionFactory;

/** A site is a Kubernetes cluster of three nodes with the operator's chart installed. Its logs stay in {@code target/kubernetes}. */
final class Site implements AutoCloseable {
    static final String NAMESPACE = "surestate";
    static final String CURRENT = "0.9.0";
    static final String PREVIOUS = "0.8.0";

    private static final Path HOME = Path.of("target/kubernetes").toAbsolutePath();
    static final Path BIN = Path.of(System.getenv().getOrDefault("SURESTATE_FRAMEWORKS", "absent"), "kubernetes/bin");
    private static final Path RELEASED = Path.of(
                    System.getenv().getOrDefault("SURESTATE_RELEASES", "../testkit/target/released"))
            .resolve("7ec423ea/dist/target/surestate")
            .toAbsolutePath();

    ControlPlane plane;
    TestKubelet kubelet;
    private final Deque<Runnable> closers = new ArrayDeque<>();

    void start() throws IOException {
        assumeTrue(
                "root".equals(System.getProperty("user.name")), "skipped: only root can make the namespaces of pods");
        assumeTrue(
                Files.isDirectory(BIN),
                "skipped: no Kubernetes in " + BIN + " (expected: .ci/frameworks DIR kubernetes)");
        PodNetwork network = new PodNetwork(Path.of(System.getProperty("jdk.net.hosts.file")));
        closers.push(network::close);
        Commands.run("", List.of("rm", "-rf", HOME.toString()));
        plane = new ControlPlane(BIN, HOME.resolve("control-plane"));
        closers.push(plane::close);
        plane.start();
        Map<String, Map<String, Path>> images = new HashMap<>();
        images.put(
                "surestate:" + CURRENT,
                Map.of(
                        "/usr/lib/surestate",
                                Path.of("../dist/target/surestate").toAbsolutePath(),
                        "/usr/lib/surestate-operator",
                                Path.of("target/surestate-operator").toAbsolutePath()));
        images.put("surestate:" + PREVIOUS, Map.of("/usr/lib/surestate", RELEASED));
        kubelet = new TestKubelet(plane, network, HOME, images);
        closers.push(kubelet::close);
        kubelet.addNode("gpu-1", "accelerator: gpu, rack: r1");
        kubelet.addNode("gpu-2", "accelerator: gpu, rack: r2");
        kubelet.addNode("cpu-1", "role: system");
        plane.helm("install surestate chart -n " + NAMESPACE
                + " --create-namespace --set image=surestate --set nodeSelector.role=system");
    }

    static boolean hasPreviousRelease() {
        return Files.isDirectory(RELEASED);
    }

    static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions();
    }

    String kubectl(String arguments) {
        return plane.kubectl("-n " + NAMESPACE + " " + arguments);
    }

    /** Applies a custom resource whose spec is a YAML mapping. */
    void apply(String kind, String name, String spec) {
        plane.apply(
                NAMESPACE,
                "apiVersion: surestate.io/v1alpha1\nkind: " + kind + "\nmetadata: {name: " + name + "}\nspec: " + spec);
    }

    /** Merges JSON, written with single quotes and no spaces, into the spec of the cluster {@code main}. */
    void change(String json) {
        kubectl("patch surestatecluster main --type=merge -p {\"spec\":" + json.replace('\'', '"') + "}");
    }

    <R extends SurestateResource> R get(Class<R> type, String name) {
        return plane.client()
                .resources(type)
                .inNamespace(NAMESPACE)
                .withName(name)
                .require();
    }

    SurestateCluster cluster() {
        return get(SurestateCluster.class, "main");
    }

    Pod pod(String name) {
        return plane.client().pods().inNamespace(NAMESPACE).withName(name).require();
    }

    Map<String, String> secret(String name) {
        Secret secret =
                plane.client().secrets().inNamespace(NAMESPACE).withName(name).require();
        return SecretStore.files(Optional.of(secret));
    }

    /** Waits until a condition, seen at the present generation, has this reason. Returns its message. */
    String awaitReason(Class<? extends SurestateResource> type, String name, String condition, String reason) {
        StringBuilder message = new StringBuilder();
        eventually().untilAsserted(() -> {
            SurestateResource resource = get(type, name);
            JsonNode found = resource.status("conditions")
                    .valueStream()
                    .filter(each -> each.path("type").asText().equals(condition))
                    .findFirst()
                    .orElse(MissingNode.getInstance());
            assertThat(found.path("reason").asText())
                    .as("%s", resource.getStatus())
                    .isEqualTo(reason);
            assertThat(found.path("observedGeneration").asLong())
                    .isEqualTo(resource.getMetadata().getGeneration());
            message.append(found.path("message").asText());
        });
        return message.toString();
    }

    String awaitReason(String condition, String reason) {
        return awaitReason(SurestateCluster.class, "main", condition, reason);
    }

    /** Returns a client with the admin token from the cluster's Secret. */
    ClusterClient admin(String cluster) throws IOException {
        Map<String, String> files = secret(cluster + "-admin");
        Path ca = Files.writeString(Files.createTempFile(HOME, "ca", ".pem"), files.get("ca.pem"));
        ClusterClient client = new ClusterClient(
                new ClusterNames(cluster, NAMESPACE, "cluster.local")
                        .endpoints().stream().map(Endpoint::parse).toList(),
                new SecureRandom(),
                Credentials.tls(ca).withToken(() -> files.get("admin.token")));
        closers.push(client::close);
        return client;
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
