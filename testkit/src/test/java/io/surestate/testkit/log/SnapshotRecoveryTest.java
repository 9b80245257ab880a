package io.surestate.testkit.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.cli.local.FreePorts;
import io.surestate.server.replication.log.SnapshotSource;
import io.surestate.server.replication.log.Voter;
import io.surestate.server.replication.raft.RaftSettings;
import io.surestate.server.replication.raft.RatisLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server alone, on its directory, that restarts from its snapshots and its log. */
@Tag("replication")
class SnapshotRecoveryTest {
    private static final Duration SOON = Duration.ofMinutes(1);
    private static final int SNAPSHOT_EVERY_ENTRIES = 20;

    @TempDir
    private Path directory;

    private final String address = "127.0.0.1:" + FreePorts.take(1).get(0);

    private RatisLog open(RecordingConsumer state) {
        RatisLog log = new RatisLog(
                new RaftSettings(
                        "s1",
                        "recovery",
                        List.of(new Voter("s1", address, "")),
                        false,
                        directory,
                        Duration.ofMillis(400),
                        SNAPSHOT_EVERY_ENTRIES,
                        // Small files, so that the log is purged where it may be.
                        2048),
                state,
                new AlonePeers(),
                SnapshotSource.NONE);
        log.start();
        await().atMost(SOON).until(() -> {
            log.poll();
            return log.leadership().ready();
        });
        return log;
    }

    private List<Path> snapshots() throws IOException {
        try (Stream<Path> children = Files.list(directory.resolve("snapshots"))) {
            return children.sorted(Comparator.comparingLong(SnapshotRecoveryTest::index))
                    .toList();
        }
    }

    private static long index(Path snapshot) {
        return Long.parseLong(snapshot.getFileName().toString().split("_", -1)[2]);
    }

    @Test
    void theOlderSnapshotAndTheLogReplaceADamagedOne() throws Exception {
        int entries = 0;
        try (RatisLog log = open(new RecordingConsumer())) {
            while (snapshots().size() < 2 || index(snapshots().get(0)) < 3 * SNAPSHOT_EVERY_ENTRIES) {
                log.propose(ReplicatedLogContract.entry(++entries)).get();
                log.poll();
            }
        }
        List<Path> kept = snapshots();
        assertThat(kept).hasSize(2);
        Files.writeString(kept.get(1).resolve(RecordingConsumer.FILE), "something else");

        RecordingConsumer state = new RecordingConsumer();
        try (RatisLog log = open(state)) {
            assertThat(state.restoredAt()).isEqualTo(index(kept.get(0)));
            log.propose(ReplicatedLogContract.entry(++entries)).get();
            assertThat(state.contents())
                    .containsExactlyElementsOf(
                            LongStream.rangeClosed(1, entries).boxed().toList());
            assertThat(state.problems()).isEmpty();
        }
    }

    @Test
    void theLogIsPurgedAlthoughTheServerRestartsOften() throws Exception {
        int starts = 10;
        int entries = 0;
        for (int start = 0; start < starts; start++) {
            try (RatisLog log = open(new RecordingConsumer())) {
                for (int i = 0; i < SNAPSHOT_EVERY_ENTRIES / 2; i++) {
                    log.propose(ReplicatedLogContract.entry(++entries)).get();
                }
            }
        }

        // Each start begins a new file.
        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files.filter(file -> file.getFileName().toString().startsWith("log_")))
                    .hasSizeLessThan(starts - 2);
        }
        RecordingConsumer state = new RecordingConsumer();
        open(state).close();
        assertThat(state.contents()).hasSize(entries);
    }
}
