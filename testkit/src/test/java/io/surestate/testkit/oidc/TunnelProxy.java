package io.surestate.testkit.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/** An HTTP proxy on loopback that opens tunnels to one provider and nowhere else. Thread-safe. */
final class TunnelProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger tunnels = new AtomicInteger();
    private final URI provider;
    private final String login;

    /** @param login {@code user:password}; empty = none is needed */
    TunnelProxy(String providerUrl, String login) throws IOException {
        this.provider = URI.create(providerUrl);
        this.login = login;
        threads.submit(() -> {
            while (true) {
                Socket client = listener.accept();
                threads.submit(() -> serve(client));
            }
        });
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    int tunnels() {
        return tunnels.get();
    }

    private long serve(Socket client) throws IOException {
        try (client) {
            // The client sends nothing more until it has the answer, so the reader cannot read ahead.
            List<String> head = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8))
                    .lines()
                    .takeWhile(line -> !line.isEmpty())
                    .toList();
            String authorization = "(?i:proxy-authorization): Basic "
                    + Pattern.quote(Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
            if (!head.get(0).startsWith("CONNECT " + provider.getAuthority() + " ")
                    || !(login.isEmpty() || head.stream().anyMatch(line -> line.matches(authorization)))) {
                answer(client, "407 Login\r\nProxy-Authenticate: Basic realm=\"proxy\"\r\nConnection: close");
                return 0;
            }
            try (Socket upstream = new Socket(InetAddress.getLoopbackAddress(), provider.getPort())) {
                tunnels.incrementAndGet();
                answer(client, "200 OK");
                threads.submit(() -> upstream.getInputStream().transferTo(client.getOutputStream()));
                return client.getInputStream().transferTo(upstream.getOutputStream());
            }
        }
    }

    private static void answer(Socket client, String head) throws IOException {
        client.getOutputStream().write(("HTTP/1.1 " + head + "\r\n\r\n").getBytes(UTF_8));
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
    }
}
