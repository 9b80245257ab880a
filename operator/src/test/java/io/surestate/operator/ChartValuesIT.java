package io.surestate.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.operator.harness.Commands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Helm refuses wrong values before it installs anything. */
@Tag("kubernetes")
@Tag("smoke")
class ChartValuesIT {
    private static final Path HELM = Site.BIN.resolve("../../helm/bin/helm").normalize();

    @BeforeAll
    static void needsHelm() {
        assumeTrue(Files.exists(HELM), "skipped: no " + HELM + " (expected: .ci/frameworks DIR helm)");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                                       | image: absent
            {image: "r/s:0.3.0"}                     | without a scheme, tag or digest
            {image: "r/s@sha256:ab"}                 | without a scheme, tag or digest
            {image: "docker://r/s"}                  | without a scheme, tag or digest
            {image: {repository: r/s}}               | image
            {image: s, nodeSelecter: {a: b}}         | nodeSelecter
            {image: s, nodeSelector: {gpu: true}}    | gpu
            {image: s, clusterDomain: ""}            | clusterDomain
            {image: s, clusterDomain: a_b.}          | clusterDomain
            {image: s, imagePullSecrets: [a]}        | imagePullSecrets
            {image: s, resources: {memory: 1Gi}}     | memory
            """)
    void namesTheWrongValue(String values, String message) {
        assertThatThrownBy(() -> render(values)).hasMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"surestate", "registry.example.com:5000/team/sure_state", "[::1]:5000/surestate"})
    void addsTheTagToARepository(String image) {
        assertThat(render("image: '" + image + "'")).contains(image + ":" + Site.CURRENT);
    }

    @Test
    void allowsCriticalPodsOnGkeWhichRefusesThemWithoutAQuota() {
        List<String> onGke = List.of(
                HELM.toString(), "template", "chart", "--set", "image=s", "--kube-version", "v1.33.5-gke.1080000");

        assertThat(Commands.run("", onGke)).contains("kind: ResourceQuota", "system-node-critical");
        assertThat(render("image: s")).doesNotContain("kind: ResourceQuota");
    }

    private static String render(String values) {
        return Commands.run("---\n" + values, List.of(HELM.toString(), "template", "chart", "--values", "-"));
    }
}
