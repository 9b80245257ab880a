package io.surestate.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SuppressWarnings("try") // The clients only have to stay connected.
class LoopbackPeersTest {
    private static final Path TABLES = Path.of("/proc/self/net");

    private static ServerSocket listen(String address) throws IOException {
        InetAddress loopback = InetAddress.getByName(address);
        assumeTrue(NetworkInterface.getByInetAddress(loopback) != null, "this host lacks " + address);
        return new ServerSocket(0, 1, loopback);
    }

    private static Optional<String> stranger(LoopbackPeers peers, Socket accepted) {
        return peers.stranger(accepted.getLocalSocketAddress(), accepted.getRemoteSocketAddress());
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void servesItsOwnAccount(String address) throws IOException {
        try (ServerSocket server = listen(address);
                Socket client = new Socket(server.getInetAddress(), server.getLocalPort());
                Socket accepted = server.accept()) {
            assertThat(stranger(LoopbackPeers.ofThisProcess(), accepted)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void tellsAccountsApart(String address) throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can use other accounts");
        try (ServerSocket server = listen(address)) {
            String connect = "exec 3<>/dev/tcp/" + address + "/" + server.getLocalPort() + "; read -r <&3";
            Process client = new ProcessBuilder("setpriv", "--reuid", "58001", "bash", "-c", connect).start();
            try (Socket accepted = server.accept()) {
                assertThat(stranger(new LoopbackPeers(TABLES, 58_002), accepted))
                        .contains("uid 58001");
                assertThat(stranger(new LoopbackPeers(TABLES, 58_001), accepted))
                        .isEmpty();
            } finally {
                client.destroy();
            }
        }
    }

    @Test
    void aClientThatHasClosedItsSocketIsNotTakenForRoot() throws IOException {
        try (ServerSocket server = listen("127.0.0.1")) {
            new Socket(server.getInetAddress(), server.getLocalPort()).close();
            try (Socket accepted = server.accept()) {
                assertThat(stranger(LoopbackPeers.ofThisProcess(), accepted)).contains("an unknown account");
            }
        }
    }

    @Test
    void refusesOtherHosts() {
        assertThat(LoopbackPeers.ofThisProcess()
                        .stranger(new InetSocketAddress("192.0.2.1", 1), new InetSocketAddress("192.0.2.2", 2)))
                .contains("another host");
    }
}
