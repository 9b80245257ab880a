package io.surestate.cli.access;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;

/** Gives each caller the same text. */
final class MockLoginSocket implements AutoCloseable {
    private final Path path;
    private final ServerSocketChannel listener;

    MockLoginSocket(Path path, String answer) throws IOException {
        this.path = path;
        listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(path));
        new Thread(() -> {
                    while (listener.isOpen()) {
                        try (SocketChannel caller = listener.accept()) {
                            caller.write(StandardCharsets.UTF_8.encode(answer));
                        } catch (IOException closed) {
                            // The socket was closed by the test or by its command.
                        }
                    }
                })
                .start();
    }

    static String answer(String servers, Path ca, String token) throws IOException {
        return "later=ignored\nserver=%s\nca=%s\ntoken=%s\nrefresh=200\n"
                .formatted(servers, Base64.getEncoder().encodeToString(Files.readAllBytes(ca)), token);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        Files.deleteIfExists(path);
    }
}
