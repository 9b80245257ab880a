package io.surestate.testkit.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.api.Tokens;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The Python package, and a client generated from the OpenAPI document, against secured server processes. */
@Tag("http")
@TestMethodOrder(MethodOrderer.MethodName.class)
class PythonClientsTest {
    private static final String TOKEN = Tokens.generate();
    private static final Path PACKAGE =
            Repository.file("client/src/main/python").toAbsolutePath();
    private static final Path TOOLS = PythonLintTest.TOOLS;

    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    @BeforeAll
    static void start() {
        assumeTrue(
                Files.isDirectory(TOOLS),
                "skipped: no Python tools (expected: .ci/frameworks, and SURESTATE_FRAMEWORKS)");
        cluster = ProcessCluster.start(ClusterLayout.of(directory, 3).secured(AuthConfig.withBootstrapToken(TOKEN)));
        cluster.startAgent("n1", "0", "1Gi");
        for (int server = 0; server < 3; server++) {
            Http http = new Http(cluster.layout(), server, TOKEN);
            await().atMost(Http.PATIENCE)
                    .ignoreExceptions()
                    .until(() -> http.get("/v1/nodes/n1").status() == 200);
        }
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static void run(Object... command) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(
                        Stream.of(command).map(String::valueOf).toList())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        String servers = IntStream.range(0, 3)
                .mapToObj(server -> "https://" + cluster.layout().config(server).http())
                .collect(Collectors.joining(","));
        builder.environment()
                .putAll(Map.of(
                        "SURESTATE_URL",
                        servers,
                        "SSCTL_TOKEN",
                        TOKEN,
                        "SSCTL_CA",
                        cluster.layout().pki().ca().toString(),
                        "PYTHONPATH",
                        PACKAGE + ":" + directory.resolve("generated"),
                        "PYTHONDONTWRITEBYTECODE",
                        "1",
                        "no_proxy",
                        "*"));
        Process process = builder.start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES) && process.exitValue() == 0)
                    .as(Files.readString(output))
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void aGeneratedClientAgreesWithTheServer() throws Exception {
        Path generator = Path.of("target/tools/openapi-generator-cli.jar");
        assumeTrue(Files.exists(generator), "skipped: no OpenAPI generator (expected: .ci/long http)");
        Path document = Files.writeString(
                directory.resolve("openapi.json"),
                new Http(cluster.layout(), 1, "").get("/v1/openapi.json").body());
        run(
                Path.of(System.getProperty("java.home"), "bin/java"),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                generator,
                "generate",
                "-g",
                "python",
                "-i",
                document,
                "-o",
                directory.resolve("generated"),
                "-p",
                "disallowAdditionalPropertiesIfNotPresent=true");
        run(TOOLS.resolve("python"), "src/test/python/generated_client.py");
    }

    @Test
    void thePackageClosesIdleStreamsAndFollowsItsTokenFile() throws Exception {
        run(TOOLS.resolve("python"), "-S", "src/test/python/long_lived.py", directory.resolve("token"));
    }

    @Test
    void thePackageDoesWhatSsctlDoes() throws Exception {
        var member = cluster.layout().pki().issue("CN=alice,OU=laptop,O=member", TestPki.valid());
        run(
                TOOLS.resolve("python"),
                "-S",
                "src/test/python/laptop.py",
                directory.resolve("laptop"),
                member.cert(),
                member.key());
    }

    @Test
    void thePackageManagesAService() throws Exception {
        run(TOOLS.resolve("python"), "-S", "src/test/python/services.py");
    }

    /** Last, since it kills a server. */
    @Test
    void thePackageResumesItsStreamsWhenAServerDies() throws Exception {
        run(
                TOOLS.resolve("python"),
                "-S",
                "src/test/python/failover.py",
                cluster.process("s1").pid(),
                directory.resolve("gate"));
    }
}
