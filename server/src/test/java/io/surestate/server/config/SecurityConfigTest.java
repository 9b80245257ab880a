package io.surestate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.manifest.config.ConfigFile;
import io.surestate.tls.TlsFiles;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class SecurityConfigTest {
    private static final String TLS = "tls: {ca: ca.pem, cert: /x/s.pem, key: s.key}\n";

    private static ServerConfig parse(String host, String more) {
        return ConfigFile.parse(
                "f",
                "clusterId: c\nserverId: s\ndataDir: /d\nservers: [{id: s, peer: '%s:1', client: '127.0.0.1:2'}]\n%s"
                        .formatted(host, more),
                ServerConfig.class);
    }

    @Test
    void isExposedBeyondLoopbackWithoutAuthentication() {
        assertThat(parse("127.0.0.1", "").exposed()).isFalse();
        assertThat(parse("a", "").exposed()).isTrue();
        assertThat(parse("a", TLS).exposed()).isTrue();
        assertThat(parse("a", TLS + "auth: {}").exposed()).isFalse();
    }

    @Test
    void listensBeyondLoopbackOnlyWithAuthenticationOrTheKey() {
        assertThat(parse("127.0.0.1", "").listenProblem()).isEmpty();
        assertThat(parse("a", "").listenProblem()).get().asString().startsWith("servers.peer: \"a:1\"");
        assertThat(parse("a", TLS).listenProblem()).isPresent();
        assertThat(parse("127.0.0.1", "http: 0.0.0.0:3").listenProblem())
                .get()
                .asString()
                .startsWith("http: ");
        assertThat(parse("a", TLS + "auth: {}").listenProblem()).isEmpty();
        assertThat(parse("a", "allowUnauthenticated: true").listenProblem()).isEmpty();
    }

    @Test
    void refusesSectionsThatWouldLeaveItOpenByMistake() {
        assertThatThrownBy(() -> parse("a", "auth: {}")).hasMessageContaining("auth: given without tls");
        assertThatThrownBy(() -> parse("a", TLS + "auth:\n")).hasMessageContaining("auth: no keys");
        assertThatThrownBy(() -> parse("a", "tls: {ca: a, cert: b}")).hasMessageContaining("tls.key: absent");
    }

    @Test
    void relativePathsStartAtTheFile() {
        assertThat(parse("a", TLS).relativeTo(Path.of("/etc/s.yaml")).tls())
                .isEqualTo(new TlsFiles(Path.of("/etc/ca.pem"), Path.of("/x/s.pem"), Path.of("/etc/s.key")));
    }

    @Test
    void theSampleIsSecureAndAPackageUpgradeNeedsNoCertificates() {
        assertThat(ConfigFile.read(Path.of("../conf/surestated.yaml"), ServerConfig.class)
                        .auth())
                .isNotNull();
        ServerConfig packaged =
                ConfigFile.read(Path.of("../dist/src/main/deb/server/surestated.yaml"), ServerConfig.class);
        assertThat(packaged.tls()).isNull();
        assertThat(packaged.listenProblem()).isEmpty();
        assertThat(packaged.servesOwnAccountOnly()).isTrue();
    }

    @Test
    void refusesMisplacedSecretsWithoutQuotingThem() {
        String secret = "0123456789abcdef".repeat(4);
        for (String line : List.of(
                "tls: {ca: a, cert: b, key: '-----BEGIN PRIVATE KEY----- %s'}",
                "tls: {ca: a, cert: b, key: LS0tLS1CRUdJTi%s}",
                "tls: {ca: a, cert: b, key: MIG%s}",
                TLS + "auth: {bootstrapTokenSha256: sst_%s}",
                TLS + "auth: {auditSize: sst_%s}",
                TLS
                        + "auth: {oidc: [{issuer: 'https://u:%s@h', audience: a, bindings: [{group: g, role: viewer}]}]}")) {
            assertThatThrownBy(() -> parse("a", line.replace("%s", secret))).hasMessageNotContaining("0123456789");
        }
    }
}
