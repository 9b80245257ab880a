package io.surestate.cli.resident;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.GetStatusRequest;
import io.surestate.cli.BorrowedClient;
import io.surestate.cli.FakeCluster;
import io.surestate.client.ClusterClient;
import io.surestate.client.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClientPoolTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    private final FakeCluster cluster = new FakeCluster();
    private final List<Endpoint> servers = Endpoint.parseList(cluster.address());
    private final AtomicLong nanos = new AtomicLong();
    private final ClientPool pool = new ClientPool(nanos::get);

    @AfterEach
    void closeAll() {
        nanos.addAndGet(ClientPool.AGE_MAX.toNanos());
        pool.closeStale();
        cluster.close();
    }

    private BorrowedClient borrow(String settings) {
        return pool.borrow(settings, () -> new ClusterClient(servers, new SplittableRandom()));
    }

    private static ClusterClient call(BorrowedClient borrowed) {
        return borrowed.call(client -> {
            client.call(ClusterGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance(), SOON);
            return client;
        });
    }

    /** Returns the client that the command got. */
    private ClusterClient runCommand(String settings) {
        try (BorrowedClient borrowed = borrow(settings)) {
            return call(borrowed);
        }
    }

    @Test
    void onlyEqualSettingsShareAClientAndOnlyInTurn() {
        ClusterClient first = runCommand("alice");

        assertThat(runCommand("bob")).isNotSameAs(first);
        try (BorrowedClient running = borrow("alice")) {
            assertThat(call(running)).isSameAs(first);
            assertThat(runCommand("alice")).isNotSameAs(first);
        }
    }

    @Test
    void aClientIsClosedAtItsAgeLimitHoweverOftenItIsUsed() {
        ClusterClient first = runCommand("alice");
        nanos.set(ClientPool.AGE_MAX.toNanos() - 1);
        assertThat(runCommand("alice")).isSameAs(first);

        nanos.incrementAndGet();

        assertThat(runCommand("alice")).isNotSameAs(first);
        assertThat(first.isConnected()).isFalse();
    }

    @Test
    void aClientThatLostItsServerIsNotLentAgain() {
        ClusterClient first = runCommand("alice");

        cluster.close();
        await().atMost(SOON).until(() -> !first.isConnected());

        try (BorrowedClient next = borrow("alice")) {
            assertThat(next.keep()).isNotSameAs(first);
        }
    }

    @Test
    void aClientIsClosedIfItsSessionEndsWithAStreamOrDuringACall() {
        ClusterClient streaming;
        try (BorrowedClient borrowed = borrow("alice")) {
            call(borrowed);
            streaming = borrowed.keep();
        }
        BorrowedClient signalled = borrow("alice");
        ClusterClient calling = call(signalled);
        signalled.call(client -> {
            signalled.close();
            return client;
        });

        assertThat(List.of(streaming, calling)).noneMatch(ClusterClient::isConnected);
    }

    @Test
    void aSessionThatHasEndedNeitherCallsNorGivesBackAgain() {
        BorrowedClient ended = borrow("alice");
        ClusterClient client = call(ended);
        ended.close();

        try (BorrowedClient next = borrow("alice")) {
            ended.close();

            assertThatThrownBy(() -> call(ended)).hasMessageContaining("closed");
            assertThat(runCommand("alice")).isNotSameAs(client);
            assertThat(call(next)).isSameAs(client);
        }
    }

    @Test
    void onlyAFewClientsStayOpen() {
        List<ClusterClient> clients = IntStream.range(0, 2 * ClientPool.IDLE_MAX)
                .mapToObj(user -> runCommand("user-" + user))
                .toList();

        assertThat(clients).filteredOn(ClusterClient::isConnected).hasSize(ClientPool.IDLE_MAX);
    }
}
