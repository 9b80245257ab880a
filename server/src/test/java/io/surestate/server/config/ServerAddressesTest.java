package io.surestate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.server.config.ServerConfig.ServerAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerAddressesTest {
    private static ServerConfig config(String peers, String clients) {
        String[] peer = peers.split(" ", -1);
        String[] client = clients.split(" ", -1);
        List<ServerAddress> servers = IntStream.range(0, peer.length)
                .mapToObj(i -> new ServerAddress("s" + (i + 1), peer[i], client[i]))
                .toList();
        return new ServerConfig(
                "c",
                "s1",
                servers,
                Path.of("data"),
                false,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                0,
                null,
                null,
                null,
                null,
                false,
                null,
                null,
                null,
                null,
                null,
                null);
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:1 b:1 c:1, a:2 b:2 c:2, servers.peer, loopback",
        "a:1 b:1 LocalHost:1, a:2 b:2 c:2, servers.peer, loopback",
        "a:1 [0:0::1]:1 c:1, a:2 b:2 c:2, servers.peer, loopback",
        "a:1 b:1 c:1, a:2 127.0.1.1:2 c:2, servers.client, loopback",
        "own-name:1 b:1 c:1, a:2 b:2 c:2, servers.peer, /etc/hosts",
        "a:1 A:1 c:1, a:2 b:2 c:2, servers.peer, each address once",
        "[2001:db8::a]:1, [2001:DB8:0::A]:1, servers.client, each address once",
        "a:1 b:0 c:1, a:2 b:2 c:2, servers.peer, a fixed port"
    })
    void readsButDoesNotBootstrapAddressesThatCannotFormACluster(
            String peers, String clients, String field, String problem) {
        assertThat(bootstrapProblem(config(peers, clients)).orElse(""))
                .startsWith(field)
                .contains(problem);
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:1, a:2",
        "127.0.0.1:0, 127.0.0.1:0",
        "127.0.0.1:1 localhost:2 [::1]:3, a:4 a:5 a:6",
        "127.example:1 192.0.2.1:1 [2001:db8::1]:1, a:2 b:2 c:2"
    })
    void bootstrapsAddressesThatReachEachOther(String peers, String clients) {
        assertThat(bootstrapProblem(config(peers, clients))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"::1:7301", "[::1]", "[::1]:65536", "[1::2::3]:1", "[abc]:1", "[]:1", "[fe80::1%eth0]:1"})
    void refusesAMalformedIpv6AddressAndShowsTheForm(String address) {
        assertThatThrownBy(() -> config(address, "a:2")).hasMessageContainingAll("servers.peer", "[IPv6 address]:port");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0:1", "[::]:1", "[0:0:0:0:0:0:0:0]:1"})
    void refusesAWildcardAddress(String address) {
        assertThatThrownBy(() -> config(address, "a:2")).hasMessageContaining("at which the others reach it");
    }

    private static Optional<String> bootstrapProblem(ServerConfig config) {
        return BootstrapAddresses.problem(
                config.servers().stream().map(ServerAddress::voter).toList(),
                address -> address.isLoopback() || address.host().equals("own-name"));
    }
}
