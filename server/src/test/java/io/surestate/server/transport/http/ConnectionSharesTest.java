package io.surestate.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.server.share.SharedLimit;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConnectionSharesTest {
    private final List<Socket> sockets = new ArrayList<>();

    @AfterEach
    void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private Socket connect(HttpListener listener, String from) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), listener.port(), InetAddress.getByName(from), 0);
        sockets.add(socket);
        socket.setSoTimeout(20_000);
        return socket;
    }

    private static String status(Socket socket) throws IOException {
        socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: test\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII).substring(9);
    }

    @Test
    void anAddressThatHoldsAllConnectionsLocksOutNoOther() throws IOException {
        Handler ok = new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                callback.succeeded();
                return true;
            }
        };
        ConnectionShares shares = new ConnectionShares(new SharedLimit(4, 7), 1);
        try (HttpListener listener = new HttpListener(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), Optional.empty(), ok, shares)) {
            listener.start();
            for (int i = 0; i < 4; i++) {
                assertThat(status(connect(listener, "127.0.0.2"))).isEqualTo("200");
            }
            Socket beyond = connect(listener, "127.0.0.2");
            await().until(() -> shares.open() == 5);

            assertThat(connect(listener, "127.0.0.2").getInputStream().read()).isEqualTo(-1);
            assertThat(status(connect(listener, "127.0.0.3"))).isEqualTo("200");
            assertThat(status(beyond)).isEqualTo("503");

            closeSockets();
            await().until(() -> shares.open() == 0);
        }
    }
}
