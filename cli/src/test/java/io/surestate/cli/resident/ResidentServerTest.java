package io.surestate.cli.resident;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class ResidentServerTest {
    @TempDir
    private Path directory;

    @Test
    void anIdleProcessStopsAndRemovesItsSocket() throws IOException {
        Path socket = directory.resolve("socket");
        try (ResidentServer server = new ResidentServer(socket, directory.getRoot())) {
            assertThat(socket).exists();
            server.serve(Duration.ZERO);
        }
        assertThat(socket).doesNotExist();
    }

    @Test
    void aReplacedProcessLeavesTheSocketOfItsSuccessor() throws IOException {
        Path socket = directory.resolve("socket");
        ResidentServer old = new ResidentServer(socket, directory.getRoot());
        try (ResidentServer successor = new ResidentServer(socket, directory.getRoot())) {
            old.serve(Duration.ofDays(1));
            old.close();
            assertThat(socket).exists();
            successor.stop();
        }
    }

    /** Nothing is sent, so the client runs the command itself. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "1|1|dev",
                "1|3|job|list|--help",
                "1|2|job|lost",
                "1|1|@arguments",
                "1|9|ps",
                "x",
                "1|1|ps|VARIABLE"
            })
    void declinesWithoutAFrame(String request) throws IOException {
        try (var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                        .bind(UnixDomainSocketAddress.of(directory.resolve("socket")));
                SocketChannel client = SocketChannel.open(listener.getLocalAddress())) {
            new Frames(client).write(Frames.REQUEST, request.replace('|', '\0').getBytes(StandardCharsets.UTF_8));

            new ClientConnection(listener.accept(), new Semaphore(0), new ClientPool(System::nanoTime)).serve();

            assertThat(client.read(ByteBuffer.allocate(1))).isEqualTo(-1);
        }
    }
}
