package io.surestate.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.Tokens;
import io.surestate.cli.CommandRun;
import io.surestate.command.ExitCode;
import io.surestate.tls.Certificates;
import io.surestate.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterSetupTest {
    @TempDir
    private Path directory;

    private Path file(String name) {
        return directory.resolve("my cluster").resolve(name);
    }

    private CommandRun cluster(String words) {
        return CommandRun.of(
                Map.of(),
                "",
                Stream.concat(Stream.of(("cluster " + words + " --dir").split(" ", -1)), Stream.of(file("").toString()))
                        .toArray(String[]::new));
    }

    private String succeed(String words) {
        CommandRun run = cluster(words);
        assertThat(run.code()).as(run.err()).isZero();
        return run.out();
    }

    private X509Certificate certificate(String name) {
        return Pem.certificates(file(name)).get(0);
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    void initWritesPrivateFilesAndKeepsTheTokenInOneOfThem() throws IOException {
        String out = succeed("init --host A.example --host b=10.0.0.2:8000 --host c=2001:db8::3 --alt-name lb");
        String token = Files.readString(file("admin.token")).strip();

        assertThat(out).doesNotContain(token);
        assertThat(file("hosts/b/surestated.yaml"))
                .content()
                .contains(Tokens.sha256Hex(token), "10.0.0.2:8001", "[2001:db8:0:0:0:0:0:3]:7300")
                .doesNotContain(token);
        assertThat(Certificates.hosts(certificate("hosts/a.example/tls/server.pem")))
                .contains("a.example", "lb");
        try (Stream<Path> all = Files.walk(file(""))) {
            for (Path path : all.toList()) {
                assertThat(mode(path)).as(path.toString()).endsWith("------");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a --host b",
                "a --host b --host A",
                "a=h --host b=h:7302 --host c",
                "a --host b --host localhost",
                "0.0.0.0",
                "../a=h",
                "a=..",
                "a:65534",
                "a --valid-for 0s",
                "a --cluster-id A_",
                "a --alt-name *"
            })
    void badArgumentsWriteNothing(String arguments) {
        assertThat(cluster("init --host " + arguments).code()).isEqualTo(ExitCode.USAGE);
        assertThat(file("")).doesNotExist();
    }

    @Test
    void neverOverwrites() {
        succeed("init --host a");
        X509Certificate agent = certificate("hosts/a/tls/agent.pem");

        assertThat(cluster("init --host a").err()).contains("ALREADY_EXISTS");
        assertThat(cluster("enrol a").err()).contains("ALREADY_EXISTS", "renew");
        assertThat(certificate("hosts/a/tls/agent.pem")).isEqualTo(agent);
    }

    @Test
    void enrolsServersAgentsAndClients() {
        assertThat(cluster("enrol n").err()).contains("ssctl cluster init");
        succeed("init --host a");
        succeed("enrol d --role server");
        succeed("enrol n");
        succeed("enrol alice --role user --tenant vision");

        assertThat(file("hosts/d/surestated.yaml"))
                .content()
                .contains("initialized: true")
                .doesNotContain("a:7300");
        assertThat(file("hosts/n/surestate-agent.yaml")).content().contains("a:7300", "d:7300");
        assertThat(Certificates.describe(certificate("clients/alice/client.pem")))
                .contains("CN=alice,OU=vision,O=user");
        assertThat(cluster("enrol bob --role user").err()).contains("tenant: absent");
        assertThat(cluster("enrol bob --role agent --tenant vision").err()).contains("--role member");
        succeed("enrol bob --tenant vision");
        assertThat(Certificates.describe(certificate("clients/bob/client.pem"))).contains("CN=bob,OU=vision,O=member");
        assertThat(cluster("enrol ../bob --role admin").code()).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void renewalKeepsNamesAndLifetimeButNeverOutlastsTheAuthority() {
        succeed("init --host a --alt-name ::1 --valid-for 30d");
        X509Certificate old = certificate("hosts/a/tls/server.pem");
        succeed("renew a");
        X509Certificate renewed = certificate("hosts/a/tls/server.pem");

        assertThat(renewed.getPublicKey()).isNotEqualTo(old.getPublicKey());
        assertThat(Certificates.hosts(renewed)).isEqualTo(Certificates.hosts(old));
        assertThat(renewed.getNotAfter()).isEqualTo(old.getNotAfter());
        assertThat(succeed("renew --all --valid-for 4000d"))
                .contains(Certificates.expiry(certificate("ca.pem")).toString());
        assertThat(cluster("renew b").err()).contains("NOT_FOUND");
    }

    @Test
    void rotationStepsKeepTheirOrder() {
        succeed("init --host a");
        X509Certificate old = certificate("ca.pem");
        assertThat(cluster("rotate-ca reissue").err()).contains("rotate-ca start");
        succeed("rotate-ca start");
        List<X509Certificate> both = Pem.certificates(file("hosts/a/tls/ca.pem"));
        succeed("rotate-ca start");
        succeed("enrol n");
        assertThat(Certificates.isSignedBy(certificate("hosts/n/tls/agent.pem"), old))
                .isTrue();
        assertThat(cluster("rotate-ca finish").err()).contains("rotate-ca reissue");
        succeed("rotate-ca reissue");
        assertThat(cluster("rotate-ca start").err()).contains("rotate-ca finish");
        succeed("rotate-ca finish");

        assertThat(Pem.certificates(file("hosts/n/tls/ca.pem"))).containsExactly(both.get(1));
        assertThat(Certificates.isSignedBy(certificate("hosts/n/tls/agent.pem"), both.get(1)))
                .isTrue();
    }

    @Test
    void theInstallerSetsModesAndLeavesConfigurationAloneOnRenewal() throws Exception {
        succeed("init --host a");
        install("all");
        Path config = Files.writeString(directory.resolve("etc/surestated.yaml"), "edited");
        Files.delete(directory.resolve("etc/secrets.key"));
        install("certificates");

        assertThat(mode(directory.resolve("etc/secrets.key"))).isEqualTo("rw-r-----");
        assertThat(config).hasContent("edited");
        assertThat(mode(directory.resolve("etc/tls/server.key"))).isEqualTo("rw-r-----");
        assertThat(mode(directory.resolve("etc/tls/agent.key"))).isEqualTo("rw-------");
        assertThat(mode(directory.resolve("etc/surestate-agent.yaml"))).isEqualTo("rw-r--r--");
    }

    private void install(String what) throws Exception {
        String group = Files.getAttribute(directory, "unix:gid").toString();
        assertThat(new ProcessBuilder("sh", file("hosts/a/install.sh").toString(), what, directory + "/etc", group)
                        .start()
                        .waitFor())
                .isZero();
    }

    @Test
    void aRetiredAuthorityRenewsNothing() throws IOException {
        succeed("init --host a");
        String retired = Files.readString(file("ca.key"));
        Stream.of("start", "reissue", "finish").forEach(step -> succeed("rotate-ca " + step));
        X509Certificate good = certificate("hosts/a/tls/server.pem");
        Files.writeString(file("ca.key"), retired);
        assertThat(cluster("renew --all").err()).contains("retired or foreign");
        assertThat(certificate("hosts/a/tls/server.pem")).isEqualTo(good);
    }

    @Test
    void aKeyInPlaceOfItsPathIsNotPrinted() throws IOException {
        succeed("init --host a");
        String key = Files.readString(file("hosts/a/tls/agent.key"));
        CommandRun run = CommandRun.of(
                Map.of(),
                "",
                "whoami",
                "--ca=" + file("ca.pem"),
                "--cert=" + file("hosts/a/tls/agent.pem"),
                "--key=" + key);
        assertThat(run.err()).contains("expected: its path").doesNotContain(key.substring(30, 50));
    }
}
