package io.surestate.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TlsStoreTest {
    private final CertificateAuthority.Validity valid =
            CertificateAuthority.Validity.from(Instant.now(), Duration.ofDays(1));
    private final CertificateAuthority ca = CertificateAuthority.create(valid);
    private static final String SERVER = "CN=s1,O=server";

    @TempDir
    private Path directory;

    private TlsFiles files;
    private TlsStore store;
    private final CertifiedKey first = issue(SERVER);

    private CertifiedKey issue(String subject) {
        return ca.issue(subject, List.of("localhost"), valid);
    }

    @BeforeEach
    void load() throws IOException {
        files = new TlsFiles(directory.resolve("ca"), directory.resolve("cert"), directory.resolve("key"));
        Files.writeString(files.ca(), "\uFEFF" + Pem.encode(ca.signer().chain()).replace("\n", "\r\n"));
        write(first);
        store = TlsStore.ofServer(files, "s1");
    }

    private void write(CertifiedKey key) throws IOException {
        Files.writeString(files.cert(), Pem.encode(key.chain()));
        Files.writeString(files.key(), Pem.encode(key.key()));
    }

    private void assertKept(String problem) {
        store.reload();
        assertThat(store.reloadProblem().orElseThrow()).contains(problem);
        assertThat(store.certificate()).contains(first.certificate());
    }

    @Test
    void keepsTheOldCertificateUntilTheNewFilesAreComplete() throws IOException {
        CertifiedKey next = issue(SERVER);
        Files.delete(files.cert());
        assertKept("no such file");
        Files.writeString(files.cert(), "");
        assertKept("no certificate");
        Files.writeString(files.cert(), Pem.encode(next.chain()).substring(0, 200));
        assertKept("truncated");
        Files.writeString(files.cert(), Pem.encode(next.chain()));
        assertKept("wrong private key");
        write(next);
        store.reload();

        assertThat(store.certificate()).contains(next.certificate());
        assertThat(store.reloadProblem()).isEmpty();
    }

    @Test
    void keepsItAgainstOneThatPeersWouldRefuse() throws IOException {
        write(issue("CN=s2,O=server"));
        assertKept("expected: " + SERVER);
        write(CertificateAuthority.create(valid).issue(SERVER, List.of(), valid));
        assertKept("unknown authority");
        write(ca.issue(SERVER, List.of(), new CertificateAuthority.Validity(Instant.EPOCH, Instant.EPOCH)));
        assertKept("expired at 1970");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "genrsa -traditional",
                "genrsa",
                "ecparam -genkey -name secp384r1",
                "ecparam -genkey -name prime256v1",
                "genpkey -algorithm ed25519"
            })
    void shakesHandsWithKeysFromOpenSsl(String generate) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/openssl")), "no openssl here");
        String script =
                "openssl " + generate + " >key && openssl req -x509 -key key -subj /O=server/CN=s1 >cert && cp cert ca";
        assertThat(new ProcessBuilder("sh", "-c", script)
                        .directory(directory.toFile())
                        .start()
                        .waitFor())
                .isZero();
        SSLContext context = context(TlsStore.ofServer(files, "s1"));

        assertThat(connect(context, context).getSession().isValid()).isTrue();
    }

    @Test
    void aClientRefusesAnotherRoleAsServer() throws IOException {
        write(issue("CN=n1,O=agent"));
        assertThatThrownBy(() -> connect(context(store), context(TlsStore.ofAgent(files))))
                .hasMessageContainingAll("CN=n1,O=agent", "not a server's");
    }

    @Test
    void sessionsAreNotResumed() throws Exception {
        List<X509Certificate> presented = new ArrayList<>();
        TrustManager recording = new X509TrustManager() {
            @Override
            public void checkServerTrusted(X509Certificate[] chain, String authType) {
                presented.add(chain[0]);
            }

            @Override
            public void checkClientTrusted(X509Certificate[] chain, String authType) {}

            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return new X509Certificate[0];
            }
        };
        SSLContext client = SSLContext.getInstance("TLS");
        client.init(new KeyManager[] {new SingleKeyManager(first)}, new TrustManager[] {recording}, null);
        SSLContext server = context(store);
        connect(client, server);
        connect(client, server);

        assertThat(presented).hasSize(2);
    }

    @Test
    void removingAnAuthorityEndsOpenConnectionsInBothDirections() throws Exception {
        SSLEngine server = connect(context(TlsStore.ofClient(files)), context(store));
        CertificateAuthority next = CertificateAuthority.create(valid);
        Files.writeString(files.ca(), Pem.encode(next.signer().chain()));
        write(next.issue(SERVER, List.of("localhost"), valid));
        store.reload();

        SSLEngineResult written = server.wrap(ByteBuffer.allocate(10), buffer());
        assertThat(written.getStatus()).isEqualTo(SSLEngineResult.Status.CLOSED);
        assertThat(written.bytesConsumed()).isZero();
        assertThatThrownBy(() -> server.unwrap(buffer(), buffer())).hasMessageContaining("authority was removed");
    }

    private static SSLContext context(TlsStore of) {
        return TlsContexts.trustingServers(of, failure -> {});
    }

    /** Runs a mutual handshake in memory, and returns the server's end. */
    private static SSLEngine connect(SSLContext from, SSLContext to) throws SSLException {
        SSLEngine client = from.createSSLEngine("localhost", 1);
        client.setUseClientMode(true);
        SSLEngine server = to.createSSLEngine();
        server.setUseClientMode(false);
        server.setNeedClientAuth(true);
        ByteBuffer up = buffer();
        ByteBuffer down = buffer();
        for (int turn = 0; turn < 20; turn++) {
            step(client, down, up);
            step(server, up, down);
        }
        return server;
    }

    private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        engine.wrap(ByteBuffer.allocate(0), out);
        engine.unwrap(in.flip(), buffer());
        in.compact();
        Optional.ofNullable(engine.getDelegatedTask()).ifPresent(Runnable::run);
    }

    private static ByteBuffer buffer() {
        return ByteBuffer.allocate(1 << 16);
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aNamedPipeIsRefusedInsteadOfAwaited(@TempDir Path pipes) throws IOException, InterruptedException {
        Path pipe = pipes.resolve("ca.pem");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();

        assertThatThrownBy(() -> TlsStore.trusting(pipe))
                .isInstanceOf(TlsException.class)
                .hasMessageContaining("a pipe");
    }
}
