package io.surestate.testkit.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.GetStatusRequest;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.client.ClusterClient;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.JvmCluster;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.tls.CertificateAuthority;
import io.surestate.tls.TlsContexts;
import io.surestate.tls.TlsFiles;
import io.surestate.tls.TlsStore;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Handshakes with the three ports of real servers. */
@Tag("security")
class TlsClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    static Path directory;

    private static ClusterLayout layout;
    private static JvmCluster cluster;

    @BeforeAll
    static void start() {
        layout = ClusterLayout.of(directory, 3).secured(null);
        cluster = JvmCluster.start(layout);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static GetStatusResponse status(Endpoint server, Credentials credentials) {
        try (ClusterClient client = new ClusterClient(List.of(server), new Random(), credentials)) {
            return client.call(ClusterGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance(), PATIENCE);
        }
    }

    private static void assertRefused(Endpoint server, Credentials credentials, String... words) {
        assertThatThrownBy(() -> status(server, credentials)).hasMessageContainingAll(words);
    }

    private static Credentials presenting(TlsFiles files) {
        return Credentials.tls(layout.pki().ca(), files.cert(), files.key());
    }

    @Test
    void everyServerAnswersWithAndWithoutAClientCertificate() {
        for (Endpoint server : layout.endpoints()) {
            assertThat(status(server, layout.admin()).getServersTotal()).isEqualTo(3);
            assertThat(status(server, layout.pki().anonymous()).getServersTotal())
                    .isEqualTo(3);
        }
    }

    @Test
    void plainTextIsToldToUseTls() {
        assertRefused(layout.endpoint(0), Credentials.plaintext(), "requires TLS");
    }

    @Test
    void tlsToAPlainServerSaysSo() {
        try (JvmCluster plain = JvmCluster.start(ClusterLayout.of(directory.resolve("plain"), 1))) {
            assertRefused(plain.layout().endpoint(0), layout.admin(), "does not use TLS");
        }
    }

    @Test
    void namesAClientCertificateOutsideItsValidity() {
        Instant now = Instant.now();
        var past = new CertificateAuthority.Validity(now.minusSeconds(7200), now.minusSeconds(3600));
        var future = new CertificateAuthority.Validity(now.plusSeconds(3600), now.plusSeconds(7200));
        assertRefused(
                layout.endpoint(0), presenting(layout.pki().issue("CN=late,O=admin", past)), "CN=late", "expired at");
        assertRefused(
                layout.endpoint(0),
                presenting(layout.pki().issue("CN=early,O=admin", future)),
                "CN=early",
                "not valid before");
    }

    @Test
    void namesForeignCertificates() {
        TestPki other = new TestPki(directory.resolve("other"));
        assertRefused(layout.endpoint(0), other.anonymous(), "CN=s1,O=server", "unknown authority");
        assertRefused(layout.endpoint(0), presenting(other.agent("n1")), "CN=n1,O=agent", "unknown authority");
    }

    @Test
    void namesACertificateForAnotherHost() {
        assertRefused(
                Endpoint.parse("localhost:" + layout.endpoint(0).port()),
                layout.admin(),
                "CN=s1,O=server",
                "for 127.0.0.1",
                "localhost");
    }

    @Test
    void theRaftPortAcceptsOnlyServers() {
        Endpoint raft = Endpoint.parse(layout.servers().get(0).peer());
        assertRefused(raft, layout.pki().anonymous(), "requires a certificate");
        for (String subject : List.of("CN=a,O=admin", "CN=n1,O=agent", "CN=a,O=server,O=user", "CN=a,CN=b,O=server")) {
            assertRefused(raft, layout.pki().certificate(subject), "rejected our certificate", subject);
        }
        assertRefused(raft, presenting(layout.tls(1)), "does not know this request");
    }

    @Test
    void aTokenNeedsTlsAndAMalformedOneIsNotShown() {
        assertThatThrownBy(() -> Credentials.plaintext().withToken(() -> "secret"))
                .hasMessageContaining("without TLS");
        assertThatThrownBy(() -> status(layout.endpoint(0), layout.pki().token("secret\nmore")))
                .hasMessageContaining("UNAUTHENTICATED: token")
                .hasMessageNotContaining("secret");
    }

    @Test
    void httpsIsServedWhileHandshakesStall() throws Exception {
        Endpoint http = Endpoint.parse(layout.http().get(0));
        List<Socket> stalled = new ArrayList<>();
        try {
            for (int i = 0; i < 64; i++) {
                stalled.add(new Socket(http.host(), http.port()));
                stalled.get(i).getOutputStream().write(new byte[] {0x16, 3, 1, 1});
            }
            assertThat(get("https://" + http + "/healthz")).isEqualTo("ok\n");
            assertThat(get("https://" + http + "/metrics"))
                    .contains("surestate_tls_certificate_expiry_timestamp_seconds", "surestate_insecure 0");
            assertThat(get("http://" + http + "/metrics")).contains("this port requires TLS");
            assertThat(status(layout.endpoint(0), layout.admin()).getServersTotal())
                    .isEqualTo(3);
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
    }

    private static String get(String url) throws Exception {
        SSLContext tls =
                TlsContexts.trustingServers(TlsStore.trusting(layout.pki().ca()), failure -> {});
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .timeout(Duration.ofSeconds(20))
                .build();
        return HttpClient.newBuilder()
                .sslContext(tls)
                .build()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
