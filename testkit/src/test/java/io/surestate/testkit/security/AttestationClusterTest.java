package io.surestate.testkit.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.Tokens;
import io.surestate.api.v1.AttestationPolicy;
import io.surestate.api.v1.Tee;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.attestation.TestAuthority;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.testkit.cluster.UserShell;
import io.surestate.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A server, an agent with a hook, TLS and ssctl. This process plays the hardware, which the hook asks through files. */
@Tag("security")
class AttestationClusterTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final TestAuthority vendor =
            new TestAuthority(Tee.TEE_TDX, Instant.now().minus(Duration.ofDays(1)));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path root;

    private InProcessSsctl admin;

    @Test
    void aTrustedJobGetsItsSecretOnlyWhileThePolicyAcceptsTheNode() throws IOException {
        ClusterLayout layout = ClusterLayout.of(root, 1)
                .with(ClusterLayout.Timing.ofLease(Duration.ofMinutes(1)))
                .secured(AuthConfig.withBootstrapToken(Tokens.generate()));
        Path hook = UserShell.script(root.resolve("hook"), """
                cd '%s/hardware'; touch $SURESTATE_REPORT_DATA
                until [ -e $SURESTATE_REPORT_DATA.json ]; do sleep 0.1; done
                cat $SURESTATE_REPORT_DATA.json; rm $SURESTATE_REPORT_DATA.json""".formatted(root));
        Files.createDirectory(root.resolve("hardware"));
        Files.writeString(
                root.resolve("job.yaml"),
                "name: file\ntrusted: true\ncommand: 'true'\nresources: {cpu: 100m, memory: 64Mi}\n");
        try (ProcessCluster cluster = ProcessCluster.start(layout)) {
            cluster.addAgentConfig(
                    "n1",
                    "drivers: {accounts: {admin: '%s'}, isolateJobs: false}"
                            .formatted(System.getProperty("user.name")));
            cluster.addAgentConfig("n1", "hooks: {attestation: {program: '%s'}}".formatted(hook));
            cluster.startAgent("n1", "0", "1Gi");
            admin = as(layout, "admin");
            awaitOutput("node get n1", "READY");
            assertThat(admin.run("secret set token", "opened\n").exitCode()).isZero();
            Path task = UserShell.script(root.resolve("task"), "echo $TOKEN; sleep 600");
            admin.succeed("job run --name job --trusted --cpu 100m --memory 64Mi --secret token -- " + task);
            admin.succeed("job submit -f " + root.resolve("job.yaml"));
            awaitOutput("job explain job", "a valid attestation verdict");
            awaitOutput("job get file", "no suitable node has a valid attestation verdict");

            writePolicy("00".repeat(48));
            assertThat(as(layout, "operator")
                            .run("apply -f " + root.resolve("policy.yaml"), "")
                            .err())
                    .contains("PERMISSION_DENIED");
            admin.succeed("apply -f " + root.resolve("policy.yaml"));
            assertThat(awaitOutput("node get n1", "measurement: unknown")).contains("REFUSED", vendor.measurement());

            writePolicy(vendor.measurement());
            admin.succeed("apply -f " + root.resolve("policy.yaml"));
            awaitOutput("node get n1", "as TDX by policy vms; expires in");
            awaitOutput("job logs job", "opened");
            assertThat(admin.run(
                                    "apply -f -",
                                    admin.run("get attestation -o yaml", "").out())
                            .out())
                    .contains("attestation/vms unchanged");

            // A new leader, and so a new registration.
            cluster.killServer(0);
            cluster.restartServer(0);
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> admin.run("node get n1", "").out().contains("SUSPENDED"));
            awaitOutput("node get n1", "ATTESTED");
            assertThat(admin.run("job get job", "").out()).contains("RUNNING").doesNotContain("lost its attestation");

            admin.succeed("delete attestation vms");
            assertThat(awaitOutput("job get job", "PENDING")).contains("node n1 lost its attestation");
        }
    }

    private InProcessSsctl as(ClusterLayout layout, String role) {
        TlsFiles files = layout.pki().issue("CN=" + role + ",O=" + role, TestPki.valid());
        return new InProcessSsctl(
                root,
                Map.of(
                        "SSCTL_SERVER", layout.endpoint(0).toString(),
                        "SSCTL_CA", files.ca().toString(),
                        "SSCTL_CERT", files.cert().toString(),
                        "SSCTL_KEY", files.key().toString()));
    }

    private void writePolicy(String measurement) throws IOException {
        AttestationPolicy policy = vendor.policy().build();
        Files.writeString(
                root.resolve("policy.yaml"),
                "attestation:\n  name: vms\n  tee: TDX\n  measurements: ['" + measurement + "']\n  roots: |\n"
                        + policy.getRoots().indent(4) + "  collateral:\n"
                        + policy.getCollateralList().stream()
                                .map(item -> "  - |\n" + item.indent(4))
                                .collect(Collectors.joining()));
    }

    /** Answers the hook meanwhile. */
    private String awaitOutput(String command, String expected) {
        return await().atMost(PATIENCE)
                .until(
                        () -> {
                            answerHook();
                            return admin.run(command, "").out();
                        },
                        output -> output.contains(expected));
    }

    private void answerHook() throws IOException {
        try (DirectoryStream<Path> requests = Files.newDirectoryStream(root.resolve("hardware"), "?".repeat(128))) {
            for (Path request : requests) {
                byte[] quote = vendor.evidence(
                                HexFormat.of().parseHex(request.getFileName().toString()))
                        .getReport()
                        .toByteArray();
                Files.writeString(
                        request,
                        "{\"tee\": \"TDX\", \"report\": \""
                                + Base64.getEncoder().encodeToString(quote) + "\"}");
                Files.move(request, Path.of(request + ".json"));
            }
        }
    }
}
