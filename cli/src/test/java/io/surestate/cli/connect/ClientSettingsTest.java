package io.surestate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.cli.BorrowedClient;
import io.surestate.cli.Caller;
import io.surestate.cli.CliContext;
import io.surestate.cli.CommandRun;
import io.surestate.cli.oidc.OidcClient;
import io.surestate.cli.oidc.OidcTokens;
import io.surestate.client.ClusterClient;
import io.surestate.manifest.oidc.HttpsProxy;
import io.surestate.manifest.oidc.OidcProvider;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which commands may use the same connection of the resident process. */
class ClientSettingsTest {
    private static final String SERVER = "127.0.0.1:7300";

    @TempDir
    private Path home;

    private Map<String, String> cluster;

    @BeforeEach
    void makeCluster() {
        cluster = Map.of(
                "SSCTL_SERVER",
                SERVER,
                "SSCTL_CA",
                init("one").resolve("ca.pem").toString());
    }

    private Path init(String name) {
        Path directory = home.resolve(name);
        CommandRun run = CommandRun.of(
                Map.of(),
                home,
                "",
                "cluster",
                "init",
                "--no-agents",
                "--cluster-id",
                name,
                "--host",
                "n1=" + SERVER,
                "--dir",
                directory.toString());
        assertThat(run.code()).as(run.err()).isZero();
        return directory;
    }

    private Connection connection(Map<String, String> variables, Caller caller) {
        Map<String, String> environment = new HashMap<>(cluster);
        environment.putAll(variables);
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        return new Connection(new CliContext(
                InputStream.nullInputStream(),
                nowhere,
                nowhere,
                environment,
                home,
                InstantSource.system(),
                length -> {},
                Thread::new,
                false,
                () -> false,
                new Random(1),
                caller));
    }

    private Object settings(Map<String, String> variables) {
        List<Object> seen = new ArrayList<>();
        Caller recording = new Caller() {
            @Override
            public BorrowedClient client(Object settings, Supplier<ClusterClient> open) {
                seen.add(settings);
                return Caller.super.client(settings, open);
            }
        };
        connection(variables, recording).open().close();
        return seen.get(0);
    }

    private void logIn(Map<String, String> variables, String token) throws IOException {
        connection(variables, Caller.SELF)
                .logins()
                .save(
                        new OidcClient(new OidcProvider("https://id.example.com", "", HttpsProxy.UNSET), "ssctl"),
                        new OidcTokens(token, "refresh", 0, 60_000));
    }

    @Test
    void commandsOfOneLoginHaveEqualSettings() throws IOException {
        logIn(Map.of(), "alice");

        assertThat(settings(Map.of())).isEqualTo(settings(Map.of("PAGER", "less")));
    }

    @Test
    void anotherLoginOrProxyOrDirectoryMakesThemDiffer() throws IOException {
        Map<String, String> elsewhere =
                Map.of("XDG_CONFIG_HOME", home.resolve("elsewhere").toString());
        Object anonymous = settings(Map.of());
        logIn(Map.of(), "bob");
        Object bob = settings(Map.of());
        logIn(Map.of(), "alice");
        logIn(elsewhere, "alice");

        assertThat(List.of(
                        anonymous,
                        bob,
                        settings(Map.of()),
                        settings(elsewhere),
                        settings(Map.of("HTTPS_PROXY", "proxy.example.com:3128")),
                        settings(Map.of("HTTPS_PROXY", "proxy.example.com:3128", "no_proxy", "*")),
                        settings(Map.of("SSCTL_TOKEN", "carol"))))
                .doesNotHaveDuplicates();
    }

    @Test
    void certificatesCountByWhatTheyHoldAndNotByTheirPaths() throws IOException {
        Path other = init("other");
        Map<String, String> admin = Map.of(
                "SSCTL_CERT", home.resolve("one/hosts/n1/tls/server.pem").toString(),
                "SSCTL_KEY", home.resolve("one/hosts/n1/tls/server.key").toString());
        List<Object> versions = new ArrayList<>(List.of(settings(admin)));
        assertThat(settings(admin)).isEqualTo(versions.get(0));

        for (List<String> files :
                List.of(List.of("hosts/n1/tls/server.pem", "hosts/n1/tls/server.key"), List.of("ca.pem"))) {
            for (String file : files) {
                Files.copy(other.resolve(file), home.resolve("one").resolve(file), StandardCopyOption.REPLACE_EXISTING);
            }
            versions.add(settings(admin));
        }

        assertThat(versions).doesNotHaveDuplicates();
    }
}
