package io.surestate.testkit.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.api.Tokens;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.Frameworks;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Types the Python of the tutorial word for word, as a member with only a token, and expects the output that the page shows, in its order.
 * The node's {@code python3} has PyTorch already, so pip asks no index.
 */
@Tag("frameworks")
class ReinforcementLearningTest {

    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(\\w+)\\n(.*?)^```");
    private static final String PYTHON_FIRST_IN_PATH =
            "mount -t tmpfs none /usr/local/sbin && ln -s \"$0\" /usr/local/sbin && exec \"$@\"";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void theTutorialWorksAsItIsWritten() throws Exception {
        Path python = Frameworks.bin("python").resolve("python3");
        assumeTrue(
                System.getProperty("user.name").equals("root"), "skipped: only root can give the node another python3");
        String admin = Tokens.generate();
        ClusterLayout layout = ClusterLayout.of(directory, 1).secured(AuthConfig.withBootstrapToken(admin));
        try (ProcessCluster cluster = ProcessCluster.start(layout)) {
            cluster.useWrapper(
                    "n1", List.of("unshare", "--mount", "sh", "-c", PYTHON_FIRST_IN_PATH, python.toString()));
            cluster.addAgentConfig("n1", "address: 127.0.0.1\ndrivers: {accounts: {alice: root}, isolateJobs: false}");
            cluster.startAgent("n1", "0-1", "4Gi");
            Http http = new Http(layout, 0, admin);
            await().atMost(Http.PATIENCE)
                    .ignoreExceptions()
                    .until(() -> http.get("/v1/nodes/n1").status() == 200);

            String output = type(configure(layout, admin), String.join("", blocks("python")));

            Pattern shown = Pattern.compile(
                    String.join("", blocks("text"))
                            .lines()
                            .map(line -> Pattern.quote(line.replace("…", "")))
                            .collect(Collectors.joining(".*")),
                    Pattern.DOTALL);
            assertThat(output)
                    .containsPattern(shown)
                    .containsPattern("step 600: mean reward (0\\.9|1\\.0)")
                    .doesNotContain("Warning");
        }
    }

    private static List<String> blocks(String language) throws IOException {
        return BLOCK.matcher(Files.readString(Repository.file("docs/start/reinforcement-learning.md")))
                .results()
                .filter(block -> block.group(1).equals(language))
                .map(block -> block.group(2))
                .toList();
    }

    /** Returns a home that has only the configuration of a member. */
    private Path configure(ClusterLayout layout, String admin) throws IOException {
        Map<String, String> asAdmin = Map.of(
                "SSCTL_SERVER",
                layout.endpoint(0).toString(),
                "SSCTL_TOKEN",
                admin,
                "SSCTL_CA",
                layout.pki().ca().toString());
        Path home = directory.resolve("laptop");
        Path config = Files.createDirectories(home.resolve(".config/surestate"));
        Files.writeString(
                config.resolve("alice.token"),
                new InProcessSsctl(directory, asAdmin).succeed("token create alice --tenant vision"));
        Files.setPosixFilePermissions(config.resolve("alice.token"), PosixFilePermissions.fromString("rw-------"));
        Files.writeString(
                config.resolve("config.yaml"),
                "url: https://%s\nca: %s\ntokenFile: alice.token\n"
                        .formatted(layout.config(0).http(), layout.pki().ca()));
        return home;
    }

    private String type(Path home, String program) throws IOException, InterruptedException {
        Path copy = Files.createDirectory(home.resolve("rl"));
        try (Stream<Path> files = Files.list(Repository.file("conf/examples/rl"))) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(
                        PythonLintTest.TOOLS.resolve("python").toString(), "-S", "-u", "-B", "-c", program)
                .directory(copy.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "HOME",
                        home.toString(),
                        "PYTHONPATH",
                        Repository.file("client/src/main/python")
                                .toAbsolutePath()
                                .toString()));
        Process process = builder.start();
        try {
            assertThat(process.waitFor(10, TimeUnit.MINUTES) && process.exitValue() == 0)
                    .as(Files.readString(output))
                    .isTrue();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
