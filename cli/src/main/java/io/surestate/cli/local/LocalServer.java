package io.surestate.cli.local;

import io.surestate.client.Endpoint;
import java.nio.file.Path;

/** The directory and ports of one server in a local cluster. */
public record LocalServer(String id, int clientPort, int peerPort, int httpPort, Path directory) {
    static final String HOST = "127.0.0.1";

    public Endpoint endpoint() {
        return new Endpoint(HOST, clientPort);
    }

    Path data() {
        return directory.resolve("data");
    }
}
