package io.surestate.testkit.service;

import io.surestate.cli.local.FreePorts;
import io.surestate.testkit.cluster.ClusterLayout;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Traefik with its default timing, configured by the example for three servers. */
final class Traefik implements AutoCloseable {

    private final Process process;
    private final int port;

    Traefik(Path program, ClusterLayout layout, String token) throws IOException {
        Path home = Files.createDirectory(layout.directory().resolve("traefik"));
        List<Integer> ports = FreePorts.take(2);
        port = ports.get(0);
        Files.copy(layout.pki().ca(), home.resolve("ca.pem"));
        Examples.copy(
                "traefik.yaml",
                home,
                Map.of(
                        "0.0.0.0:8000",
                        "127.0.0.1:" + port,
                        "127.0.0.1:8001",
                        "127.0.0.1:" + ports.get(1),
                        "TOKEN",
                        token));
        Examples.copy(
                "traefik-servers.yaml",
                home,
                Map.of(
                        "server-1:7302",
                        layout.http().get(0),
                        "server-2:7302",
                        layout.http().get(1),
                        "server-3:7302",
                        layout.http().get(2)));
        process = new ProcessBuilder(program.toString(), "--configfile", "traefik.yaml")
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(layout.directory().resolve("traefik.log").toFile())
                .start();
    }

    URI uri(String path) {
        return URI.create("http://127.0.0.1:" + port + path);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
