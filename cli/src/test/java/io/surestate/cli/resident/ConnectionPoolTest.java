package io.surestate.cli.resident;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.WhoAmIRequest;
import io.surestate.cli.TlsEcho;
import io.surestate.client.ClusterClient;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConnectionPoolTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private final AtomicLong nanos = new AtomicLong();
    private final ConnectionPool pool = new ConnectionPool(nanos::get);
    private final List<String> responses = new CopyOnWriteArrayList<>();
    private TlsEcho cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new TlsEcho(directory.resolve("cluster"));
    }

    @AfterEach
    void closeAll() {
        nanos.addAndGet(ConnectionPool.AGE_MAX.toNanos());
        pool.closeStale();
        cluster.close();
    }

    private Credentials token(String token) {
        return Credentials.tls(cluster.ca()).withToken(() -> token);
    }

    /** Lists of different lengths count as different clusters. */
    private ClusterClient client(String account, Credentials credentials, int servers) {
        return pool.client(
                account,
                Collections.nCopies(servers, Endpoint.parse(cluster.address())),
                new SplittableRandom(),
                credentials,
                (method, bytes) -> responses.add(method + " " + (bytes > 0)));
    }

    private static Identity call(ClusterClient client) {
        return client.call(AccessGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance(), SOON)
                .getIdentity();
    }

    private Identity command(String account, Credentials credentials, int servers) {
        try (ClusterClient client = client(account, credentials, servers)) {
            return call(client);
        }
    }

    private String connectionOf(String account, int servers) {
        return command(account, token(account), servers).getCredentialId();
    }

    @Test
    void accountsShareAConnectionButNoToken() {
        List<Identity> seen = List.of(
                command("a", token("a"), 1),
                command("b", token("b"), 1),
                command("c", Credentials.tls(cluster.ca()), 1));

        assertThat(seen).extracting(Identity::getPrincipal).containsExactly("a", "b", "anonymous");
        assertThat(seen)
                .extracting(Identity::getCredentialId)
                .containsOnly(seen.get(0).getCredentialId());
        assertThat(responses).containsExactly("WhoAmI true", "WhoAmI true", "WhoAmI true");
    }

    @Test
    void otherCertificatesGetAnotherConnection() throws IOException {
        String usual = connectionOf("a", 1);
        Credentials withKey = Credentials.tls(
                cluster.ca(),
                cluster.ca().resolveSibling("server.pem"),
                cluster.ca().resolveSibling("server.key"));

        assertThat(command("a", withKey, 1).getCredentialId()).isNotEqualTo(usual);
        try (TlsEcho other = new TlsEcho(directory.resolve("other"))) {
            assertThatThrownBy(() -> command("a", Credentials.tls(other.ca()), 1))
                    .hasMessageContaining("TLS handshake");
        }
    }

    @Test
    void closingAClientCancelsItsCallAndNoOther() throws InterruptedException {
        String usual = connectionOf("b", 1);
        ClusterClient hanging = client("a", token(TlsEcho.HANG), 1);
        CompletableFuture<Identity> call =
                CompletableFuture.supplyAsync(() -> call(hanging), work -> new Thread(work).start());
        await().atMost(SOON).until(() -> cluster.tokens.contains(TlsEcho.HANG));

        hanging.close();

        assertThat(cluster.cancelled.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThatThrownBy(call::join).hasMessageContaining("closed");
        assertThat(connectionOf("b", 1)).isEqualTo(usual);
    }

    @Test
    void aConnectionEndsAtItsAgeLimitHoweverOftenItIsUsed() {
        String first = connectionOf("a", 1);
        nanos.set(ConnectionPool.AGE_MAX.toNanos() - 1);
        pool.closeStale();
        assertThat(connectionOf("a", 1)).isEqualTo(first);

        nanos.incrementAndGet();

        assertThat(connectionOf("a", 1)).isNotEqualTo(first);
    }

    @Test
    void anAccountKeepsAFewConnectionsAndDisplacesNone() {
        String ofAnother = connectionOf("b", 1);
        for (int kept = 0; kept < ConnectionPool.KEPT_PER_ACCOUNT_MAX; kept++) {
            assertThat(connectionOf("a", 2 + kept)).isEqualTo(connectionOf("a", 2 + kept));
        }

        assertThat(connectionOf("a", 99)).isNotEqualTo(connectionOf("a", 99));
        assertThat(connectionOf("b", 1)).isEqualTo(ofAnother);
    }
}
