package io.surestate.testkit.security;

import static io.surestate.testkit.cluster.PlantedValues.filesWith;
import static io.surestate.testkit.cluster.PlantedValues.unique;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.Checksums;
import io.surestate.api.Tokens;
import io.surestate.api.limits.SecretLimits;
import io.surestate.api.v1.ListSecretsRequest;
import io.surestate.api.v1.SecretsGrpc;
import io.surestate.cli.setup.SecretKeyFile;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.testkit.cluster.UserShell;
import io.surestate.tls.TlsFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Secrets from {@code ssctl} to a task, on a server and an agent with TLS and roles. */
@Tag("security")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SecretsClusterTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int SNAPSHOT_ENTRIES = 100;
    private static final String RUN = "job run --cpu 100m --memory 64Mi ";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path root;

    private ClusterLayout layout;
    private ProcessCluster cluster;
    private Api api;
    private InProcessSsctl admin;
    private InProcessSsctl alice;

    @BeforeAll
    void start() throws IOException {
        layout = ClusterLayout.of(root, 1)
                .withLongLease()
                .withShortLog(SNAPSHOT_ENTRIES)
                .secured(AuthConfig.withBootstrapToken(Tokens.generate()));
        cluster = ProcessCluster.start(layout);
        cluster.addAgentConfig(
                "n1",
                "drivers: {accounts: {alice: '%s'}, isolateJobs: false}".formatted(System.getProperty("user.name")));
        cluster.startAgent("n1", "0", "1Gi");
        api = Api.of(layout);
        admin = as("CN=admin,O=admin");
        alice = as("CN=alice,OU=vision,O=user");
        await().atMost(PATIENCE).ignoreExceptions().until(() -> api.readyNodes() == 1);
    }

    @AfterAll
    void end() {
        api.close();
        cluster.close();
    }

    private InProcessSsctl as(String subject) {
        TlsFiles files = layout.pki().issue(subject, TestPki.valid());
        return new InProcessSsctl(
                root,
                Map.of(
                        "SSCTL_SERVER", layout.endpoint(0).toString(),
                        "SSCTL_CA", files.ca().toString(),
                        "SSCTL_CERT", files.cert().toString(),
                        "SSCTL_KEY", files.key().toString()));
    }

    private void set(String name, String value) {
        InProcessSsctl.Result result = alice.run("secret set " + name, value + "\n");
        assertThat(result.exitCode()).as(result.err()).isZero();
    }

    private static String sha256(String text) {
        return HexFormat.of().formatHex(Checksums.sha256().digest(text.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void onlyTheTaskSeesTheValue() throws Exception {
        String value = unique();
        String plain = unique();
        set("hf-token", value);
        Path script = UserShell.script(
                root.resolve("show"),
                "printf %s \"$HF_TOKEN\" | sha256sum; sha256sum <$SURESTATE_SECRETS_DIR/hf; [ -z \"$1\" ] || sleep 600");
        alice.succeed(RUN + "--name user --secret hf-token --secret hf-token,path=hf -- " + script + " " + plain);
        String seen = (sha256(value) + "  -\n").repeat(2);
        await().atMost(PATIENCE).until(() -> alice.run("job logs user").out().equals(seen));
        assertThat(alice.succeed("job exec user -- " + script)).isEqualTo(seen);
        for (int i = 0; i < SNAPSHOT_ENTRIES; i++) {
            set("filler", "x");
        }
        Path server = layout.config(0).dataDir();
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() ->
                        !filesWith("hf-token", server.resolve("raft/snapshots")).isEmpty());
        admin.succeed("backup " + root.resolve("backup"));
        await().atMost(PATIENCE).until(() -> admin.succeed("audit --limit 1000").contains("hf-token"));

        // Each search also finds something that is not secret, or it would prove nothing.
        assertThat(filesWith("hf-token", root.resolve("backup"))).isNotEmpty();
        assertThat(filesWith(plain, cluster.agentDirectory("n1"))).isNotEmpty();
        assertThat(filesWith(value, root))
                .as("in a log, snapshot, backup, audit file or agent directory")
                .isEmpty();
        assertThat(ProcessHandle.allProcesses()
                        .map(process -> process.info().commandLine().orElse("")))
                .anyMatch(line -> line.contains(plain))
                .noneMatch(line -> line.contains(value));
        for (String line : List.of(
                "job get user",
                "job get user -o json",
                "secret list -o json",
                "get secrets -o yaml",
                "audit --limit 1000 -o json")) {
            assertThat(admin.succeed((line.startsWith("job") ? "--tenant vision " : "") + line))
                    .as(line)
                    .doesNotContain(value);
        }
        assertThat(api.client()
                        .call(SecretsGrpc.getListSecretsMethod(), ListSecretsRequest.getDefaultInstance(), PATIENCE)
                        .getSecretsList())
                .isNotEmpty()
                .allMatch(secret -> secret.getCiphertext().isEmpty());
        alice.succeed("job cancel user");
    }

    @Test
    void anotherTenantNeitherSeesNorUsesNorDeletesIt() {
        set("ours", "x");
        InProcessSsctl bob = as("CN=bob,OU=speech,O=user");
        assertThat(alice.succeed("secret list")).contains("ours");
        assertThat(bob.succeed("secret list") + bob.succeed("get secrets") + admin.succeed("get"))
                .doesNotContain("ours");
        assertThat(bob.run(RUN + "--secret ours -- true").err()).contains("NOT_FOUND", "tenant speech");
        assertThat(bob.run("secret delete ours").err()).contains("NOT_FOUND");
        assertThat(bob.run("--tenant vision secret delete ours").err()).contains("PERMISSION_DENIED");
        assertThat(admin.run("delete secret vision_ours").err()).contains("ssctl secret delete");
    }

    @Test
    void badInputGetsAReason() throws IOException {
        assertThat(alice.run("secret set a hunter2").err())
                .contains("standard input")
                .doesNotContain("hunter2");
        assertThat(alice.run("secret set a").err()).contains("empty");
        assertThat(alice.run("secret set a", "x".repeat(SecretLimits.SECRET_BYTES_MAX + 1))
                        .err())
                .contains("at most 64Ki");
        Path large = Files.write(root.resolve("large"), new byte[SecretLimits.SECRET_BYTES_MAX]);
        assertThat(alice.run("secret set a --from-file " + large + " --from-env b=SSCTL_CA")
                        .err())
                .contains("values (bytes)");
        alice.succeed("secret set a --from-env b=SSCTL_CA");
        assertThat(alice.run(RUN + "--secret a -- true").err()).contains("secret a: key: \"value\"", "one of \"b\"");

        alice.succeed(RUN + "--name late --hold --secret a,key=b -- true");
        alice.succeed("secret delete a");
        alice.succeed("job release late");
        assertThat(alice.run("job wait late").exitCode()).isPositive();
        assertThat(alice.succeed("job get late -o json")).contains("a secret of tenant vision");
    }

    @Test
    void aRepeatedRequestTakesEffectOnce() {
        assertThat(alice.run("secret set once --request-id r1", "x").out()).contains("created");
        assertThat(alice.run("secret set once --request-id r1", "x").out()).contains("created");
        assertThat(alice.run("secret set once --request-id r1", "y").exitCode()).isPositive();
    }

    @Test
    void theKeyIsRotatedAndAWrongOneIsNamed() throws IOException {
        set("kept", "before");
        String use = RUN + "--follow --secret kept -- printenv KEPT";
        String old = Files.readString(layout.secretKeyFile());
        String fresh = Files.readString(SecretKeyFile.create(root.resolve("fresh.key")));

        Files.writeString(layout.secretKeyFile(), fresh);
        assertThat(admin.run("secret reencrypt").err()).contains("cannot decrypt");
        assertThat(alice.run(use).toString()).contains("secret kept: the leader cannot decrypt it");

        Files.writeString(layout.secretKeyFile(), fresh + old);
        await().atMost(PATIENCE).until(() -> alice.run(use).out().contains("before"));
        admin.succeed("secret reencrypt");
        Files.writeString(layout.secretKeyFile(), fresh);
        assertThat(admin.succeed("secret reencrypt")).endsWith(": 0\n");
        assertThat(alice.succeed(use)).contains("before");
    }
}
