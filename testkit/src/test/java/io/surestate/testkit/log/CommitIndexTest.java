package io.surestate.testkit.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.server.replication.log.ReplicatedLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("replication")
class CommitIndexTest {
    private static final Duration PATIENCE = Duration.ofSeconds(40);

    /** Heartbeats come every 2.5 s, so waiting for one each time takes over four minutes. */
    @Test
    @Timeout(value = 2, unit = TimeUnit.MINUTES)
    void followersApplyTheLastEntryWithoutWaitingForAHeartbeat(@TempDir Path directory) throws Exception {
        try (LogGroup group = new RatisGroup(directory, Duration.ofSeconds(5))) {
            ReplicatedLog leader = await().atMost(PATIENCE)
                    .until(() -> leader(group), Optional::isPresent)
                    .orElseThrow();
            for (long content = 1; content <= 100; content++) {
                long last = content;
                leader.propose(ReplicatedLogContract.entry(last)).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                await().atMost(PATIENCE)
                        .pollInterval(Duration.ofMillis(5))
                        .untilAsserted(() -> assertThat(LogGroup.IDS)
                                .allSatisfy(id ->
                                        assertThat(group.state(id).contents()).endsWith(last)));
            }
        }
    }

    private static Optional<ReplicatedLog> leader(LogGroup group) {
        return LogGroup.IDS.stream()
                .map(group::log)
                .filter(log -> log.leadership().ready())
                .findFirst();
    }
}
