package io.surestate.cli;

import org.junit.jupiter.api.AfterEach;

/** Runs commands against a {@link FakeCluster}, a minute after the {@link Samples} were made. */
abstract class CommandFixture {
    static final long NOW = Samples.BIRTH + 60_000;

    final FakeCluster cluster = new FakeCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    CommandRun run(String... args) {
        cluster.clusterMillis = NOW;
        return CommandRun.of(cluster, args);
    }
}
