package io.surestate.testkit.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.Tokens;
import io.surestate.cli.login.LoginConfig;
import io.surestate.cli.login.LoginMain;
import io.surestate.manifest.config.ConfigFile;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replaces every server under an agent and a login host whose configuration stays as it is. */
@Tag("replication")
class ReplacedServersTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String RUN = "job run --timeout 1m --allow-future --cpu 100m --memory 16Mi ";

    @TempDir
    private Path directory;

    private final String token = Tokens.generate();
    private ClusterLayout layout;

    @Test
    void hostsAndRunningTasksFollowAlsoAfterARestart() throws Exception {
        layout = ClusterLayout.of(directory, 3)
                .withDefaultTiming()
                .secured(new AuthConfig(Tokens.sha256Hex(token), null, null, null, null, false));
        TlsFiles loginFiles = layout.pki().issue("CN=l1,O=login", TestPki.valid());
        Process login = startLogin(loginFiles);
        try (ProcessCluster cluster = ProcessCluster.startFirst(layout)) {
            cluster.addAgentConfig(
                    "n1", "drivers: {isolateJobs: false, accounts: {admin: " + System.getProperty("user.name") + "}}");
            cluster.startAgent("n1", "0", "256Mi", List.of(layout.endpoint(0)));
            String file = at(0, "")
                    .succeed(RUN + "--follow -- printenv SURESTATE_SERVERS_FILE")
                    .strip();
            at(0, "").succeed(RUN + "--name long -- sleep 600");

            for (int next = 1; next < layout.size(); next++) {
                cluster.joinServer(next);
                at(next - 1, "").succeed("server add --timeout 2m " + layout.endpoint(next));
                awaitPresent(directory.resolve("servers"), layout.endpoint(next - 1) + "," + layout.endpoint(next));
                at(next, "").succeed("delete server --timeout 1m s" + next);
                cluster.awaitServerEnd(next - 1);
                awaitPresent(Path.of(file), layout.endpoint(next).toString());
            }
            cluster.killAgent("n1");
            cluster.restartAgent("n1");
            login.destroyForcibly().waitFor();
            login = startLogin(loginFiles);

            InProcessSsctl inOldTask = at(0, file);
            assertThat(inOldTask.succeed(RUN + "--follow -- printenv SSCTL_SERVER"))
                    .isEqualTo(layout.endpoint(2) + "\n");
            assertThat(inOldTask.succeed("job exec long -- printenv SSCTL_SERVER"))
                    .isEqualTo(layout.endpoint(0) + "\n");

            await().atMost(PATIENCE)
                    .until(() ->
                            Files.readString(directory.resolve("login.log")).contains("listening"));
            Files.write(
                    loginFiles.cert(),
                    Files.readAllBytes(layout.pki().agent("l1").cert()));
            Files.write(
                    loginFiles.key(),
                    Files.readAllBytes(layout.pki().agent("l1").key()));
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(inOldTask.run("doctor").out()).contains("the login host l1 are unusable"));
        } finally {
            login.destroyForcibly().waitFor();
        }
    }

    private InProcessSsctl at(int server, String serversFile) {
        return new InProcessSsctl(
                directory,
                Map.of(
                        "SSCTL_SERVER",
                        layout.endpoint(server).toString(),
                        "SSCTL_CA",
                        layout.pki().ca().toString(),
                        "SSCTL_TOKEN",
                        token,
                        "SURESTATE_SERVERS_FILE",
                        serversFile));
    }

    private static void awaitPresent(Path file, String servers) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(file).content().contains("present=" + servers + "\n"));
    }

    private Process startLogin(TlsFiles files) throws IOException {
        Path config = Files.writeString(
                directory.resolve("login.yaml"),
                ConfigFile.write(new LoginConfig(
                        List.of(layout.endpoint(0).toString()), files, directory.resolve("socket"), directory)));
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        LoginMain.class.getName(),
                        "--config",
                        config.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("login.log").toFile())
                .start();
    }
}
