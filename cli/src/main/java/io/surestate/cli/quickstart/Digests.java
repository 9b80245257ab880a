package io.surestate.cli.quickstart;

import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.GetDigestRequest;
import io.surestate.api.v1.GetDigestResponse;
import io.surestate.cli.local.LocalServer;
import io.surestate.cli.local.Poller;
import io.surestate.client.Credentials;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Fetches the state digest from each server, without failover. Not thread-safe. */
final class Digests {
    private static final Duration CATCH_UP_MAX = Duration.ofSeconds(30);
    private static final Duration ANSWER_MAX = Duration.ofSeconds(2);

    private final Connection connection;
    private final Credentials credentials;
    private final List<LocalServer> servers;
    private final Poller until;

    /** One server's digest. */
    record Line(String server, long revision, String digest) {}

    Digests(Connection connection, Credentials credentials, List<LocalServer> servers, Poller until) {
        this.connection = connection;
        this.credentials = credentials;
        this.servers = List.copyOf(servers);
        this.until = until;
    }

    /** Returns each server's digest at the highest current revision, waiting for lagging servers. */
    List<Line> atCommonRevision() {
        long revision = servers.stream().mapToLong(this::newest).max().orElseThrow();
        List<Line> lines = new ArrayList<>();
        for (LocalServer server : servers) {
            lines.add(until.found(
                    server.id() + " at revision " + revision, CATCH_UP_MAX, () -> digest(server, revision)));
        }
        return lines;
    }

    private long newest(LocalServer server) {
        return until.found(
                        "the digest of " + server.id(),
                        CATCH_UP_MAX,
                        () -> Optional.of(ask(server, 0).getDigest()))
                .getRevision();
    }

    private Optional<Line> digest(LocalServer server, long revision) {
        if (ask(server, 0).getDigest().getRevision() < revision) {
            return Optional.empty();
        }
        String digest = ask(server, revision).getDigest().getDigest();
        return Optional.of(new Line(server.id(), revision, digest));
    }

    private GetDigestResponse ask(LocalServer server, long revision) {
        try (Session session = connection.open(List.of(server.endpoint()), ANSWER_MAX, credentials)) {
            GetDigestRequest request =
                    GetDigestRequest.newBuilder().setRevision(revision).build();
            return session.call(ClusterGrpc.getGetDigestMethod(), request);
        }
    }
}
