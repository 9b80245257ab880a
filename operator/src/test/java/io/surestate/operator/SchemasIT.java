package io.surestate.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.surestate.api.v1.ResourceManifest;
import io.surestate.manifest.dialect.ManifestReader;
import io.surestate.operator.harness.ControlPlane;
import io.surestate.operator.harness.PodNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A real API server refuses misspelt keys, and keeps every spelling that the operator reads. */
@Tag("kubernetes")
class SchemasIT {
    private static PodNetwork network;
    private static ControlPlane plane;
    private static int objects;

    @BeforeAll
    static void start(@TempDir Path home) throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: only root can make a bridge");
        assumeTrue(Files.isDirectory(Site.BIN), "skipped: no Kubernetes (expected: .ci/frameworks DIR kubernetes)");
        network = new PodNetwork(home.resolve("hosts"));
        plane = new ControlPlane(Site.BIN, home);
        plane.start();
        plane.kubectl("apply -f chart/crds");
        plane.kubectl("wait --for=condition=Established --timeout=3m -f chart/crds");
    }

    @AfterAll
    static void stop() {
        if (plane != null) {
            plane.close();
        }
        if (network != null) {
            network.close();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Job     | comand: 7                                    | unknown field "spec.comand"
            Job     | groups: [{resources: {memroy: 1Gi}}]         | unknown field "spec.groups[0].resources.memroy"
            Job     | name: other                                  | unknown field "spec.name"
            Job     | command: 7                                   | spec.command
            Job     | command: {a: b}                              | spec.command
            Job     | count: many                                  | spec.count
            Job     | held: 7                                      | spec.held
            Job     | env: {PYTHON: 3.10}                          | spec.env.PYTHON
            Job     | groups: [{env: {DEBUG: yes}}]                | spec.groups[0].env.DEBUG
            Job     | labels: {run: 010}                           | spec.labels.run
            Job     | labels: 3                                    | spec.labels
            Job     | resources: {devices: [{kind: GUP}]}          | spec.resources.devices[0].kind
            Tenant  | wieght: 3                                    | unknown field "spec.wieght"
            Pool    | maximun: 3                                   | unknown field "spec.maximun"
            Cluster | version: 0.9.0, servers: 4                   | spec.servers: Unsupported value: 4
            """)
    void refuses(String kind, String keys, String message) {
        assertThatThrownBy(() -> apply(kind, keys)).hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Job    | command: echo a, resources: {cpu: 0.5, memory: 1073741824, gpus: 1}, network: host
            Job    | command: [echo], resources: {cpu: 500m, memory: auto}, network: {isolate: true}, count: "2"
            Job    | command: [echo], time_limit: unlimited, held: "Yes", env: {A: "010", B: "true", C: c, D: "3.10"}, priority: "-1"
            Job    | groups: [{name: a, command: [echo], node_selector: [a=b], resources: {devices: [{kind: gpu, count: 1.0}]}}]
            Job    | command: [echo], networkPolicy: {isolate: true}, uid: x, status: {phase: RUNNING}, tasks: [{}], pendingReason: a
            Tenant | weight: "3", limits: {max_pending_jobs: Unlimited}, revision: 7
            """)
    void keepsWhatTheOperatorReads(String kind, String keys) throws IOException {
        if (kind.equals("Job")) {
            new ManifestReader().readJob("spec", "---\n{" + keys + "}");
        } else {
            new ManifestReader().read("spec", "tenant: {" + keys + "}", ResourceManifest.newBuilder());
        }

        String name = apply(kind, keys);

        YAMLMapper yaml = new YAMLMapper();
        JsonNode stored = yaml.readTree(plane.kubectl("get -n default -o yaml " + name));
        assertThat(stored.get("spec"))
                .isEqualTo(yaml.readTree("{clusterName: main, " + keys.replace("1.0", "1") + "}"));
    }

    @Test
    void kubectlExplainsTheFieldsOfAJob() {
        Site.eventually()
                .untilAsserted(() -> assertThat(plane.kubectl("explain surestatejob.spec.groups.command"))
                        .contains("Program and arguments"));
        assertThat(plane.kubectl("explain surestatejob.spec")).contains("timeLimit", "resources");
    }

    private static String apply(String kind, String keys) {
        String name = "o" + objects++;
        String cluster = kind.equals("Cluster") ? "" : "clusterName: main, ";
        plane.apply(
                "default",
                "{apiVersion: surestate.io/v1alpha1, kind: Surestate%s, metadata: {name: %s}, spec: {%s}}"
                        .formatted(kind, name, cluster + keys));
        return "surestate" + kind.toLowerCase(Locale.ROOT) + "/" + name;
    }
}
