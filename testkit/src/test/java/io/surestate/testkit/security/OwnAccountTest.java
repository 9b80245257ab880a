package io.surestate.testkit.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.manifest.config.ConfigFile;
import io.surestate.server.config.ServerConfig;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three servers have neither {@code auth} nor {@code allowUnauthenticated}, as that of {@code ssctl dev}. */
@Tag("safety")
class OwnAccountTest {
    private static final int OWNER = 0;
    private static final int STRANGER = 58_001;

    private static ClusterLayout layout;
    private static ProcessCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can use other accounts");
        layout = ClusterLayout.of(directory, 3).withDefaultTiming();
        cluster = ProcessCluster.of(layout);
        for (int server = 0; server < layout.size(); server++) {
            cluster.startServer(byDefault(layout.config(server)), "--bootstrap");
        }
        // A change is committed only if the servers serve each other.
        new InProcessSsctl(directory, Map.of("SSCTL_SERVER", layout.endpoint(0).toString()))
                .succeed("--timeout 3m job run --name private -- true");
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static ServerConfig byDefault(ServerConfig open) {
        return ConfigFile.parse(
                "test", ConfigFile.write(open).replace("allowUnauthenticated: true\n", ""), ServerConfig.class);
    }

    /** Returns the headers and the body of the reply. */
    private static String curl(int uid, String... arguments) throws IOException {
        List<String> command = Stream.concat(
                        Stream.of("setpriv", "--reuid", Integer.toString(uid), "curl", "-qsSi", "--noproxy", "*"),
                        Stream.of(arguments))
                .toList();
        Process curl = new ProcessBuilder(command).redirectErrorStream(true).start();
        return new String(curl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private static String grpc(int uid, String address, String method) throws IOException {
        return curl(
                uid,
                "--http2-prior-knowledge",
                "-XPOST",
                "-Hcontent-type: application/grpc",
                "-Hte: trailers",
                "http://" + address + "/" + method);
    }

    @Test
    void everyPageAndRouteIsForTheOwnerOnly() throws IOException {
        for (String path : List.of("/v1/jobs", "/v1/openapi.json", "/ui/", "/metrics", "/healthz")) {
            String url = "http://" + layout.http().get(0) + path;
            assertThat(curl(OWNER, url)).as(path).startsWith("HTTP/1.1 200");
            assertThat(curl(STRANGER, url)).as(path).startsWith("HTTP/1.1 403").contains("uid " + STRANGER);
            assertThat(curl(OWNER, "-HHost: rebound.example", url)).as(path).startsWith("HTTP/1.1 403");
            assertThat(curl(OWNER, "-HOrigin: http://127.0.0.1:1", url))
                    .as(path)
                    .startsWith("HTTP/1.1 403");
        }
    }

    @Test
    void theClientAndRaftPortsAreForTheOwnerOnly() throws IOException {
        ServerConfig.ServerAddress server = layout.servers().get(0);
        Map<String, String> methods = Map.of(
                String.valueOf(server.client()), "surestate.api.v1.Jobs/ListJobs",
                String.valueOf(server.peer()), "ratis.grpc.AdminProtocolService/groupList");
        for (Map.Entry<String, String> call : methods.entrySet()) {
            assertThat(grpc(STRANGER, call.getKey(), call.getValue())).contains("grpc-status: 7", "uid " + STRANGER);
            assertThat(grpc(OWNER, call.getKey(), call.getValue()))
                    .contains("grpc-status: ")
                    .doesNotContain("grpc-status: 7");
        }
    }

    @Test
    void aServerDoesNotStartOnEveryAddress(@TempDir Path directory) {
        ClusterLayout alone = ClusterLayout.of(directory, 1);
        String yaml = ConfigFile.write(byDefault(alone.config(0)))
                .replaceFirst("http: \"?127.0.0.1(:\\d+)\"?", "http: 0.0.0.0$1");
        try (ProcessCluster open = ProcessCluster.of(alone)) {
            open.startServer(ConfigFile.parse("test", yaml, ServerConfig.class), "--init");
            assertThat(open.awaitServerEnd(0)).isEqualTo(2);
        }
    }
}
