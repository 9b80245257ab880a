package io.surestate.testkit.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.cli.local.FreePorts;
import io.surestate.log.v1.LogEntry;
import io.surestate.server.replication.log.Leadership;
import io.surestate.server.replication.log.LogConsumer;
import io.surestate.server.replication.log.SnapshotSource;
import io.surestate.server.replication.log.Voter;
import io.surestate.server.replication.raft.RaftSettings;
import io.surestate.server.replication.raft.RatisLog;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.CommittedEntry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis closes a log over a failure of its state, and says nothing: the server must hear of it, or it goes on without a log. */
@Tag("slow")
class RatisLogFaultTest {
    private static final Duration SOON = Duration.ofMinutes(1);
    private static final int SNAPSHOT_EVERY_ENTRIES = 5;

    @TempDir
    private Path directory;

    private static final class Breaking implements LogConsumer {
        private final BlockingQueue<Throwable> faults = new LinkedBlockingQueue<>();
        private final String breaksAt;

        Breaking(String breaksAt) {
            this.breaksAt = breaksAt;
        }

        private void reach(String step) {
            if (step.equals(breaksAt)) {
                throw new IllegalStateException("broken " + step);
            }
        }

        @Override
        public CompletableFuture<AppliedEntry> committed(CommittedEntry entry) {
            reach("entry " + entry.index());
            return CompletableFuture.completedFuture(new AppliedEntry(entry.index(), 0, List.of(), List.of()));
        }

        @Override
        public void leadershipChanged(Leadership leadership) {
            // The log itself says who leads.
        }

        @Override
        public long restore(Optional<Path> snapshotDirectory) {
            return 0;
        }

        @Override
        public SnapshotPosition snapshot(Path newDirectory, Optional<Path> earlier) {
            reach("snapshot");
            return SnapshotPosition.NONE;
        }

        @Override
        public void suspend() {
            // Nothing is open.
        }

        @Override
        public void failed(Throwable cause) {
            faults.add(cause);
        }
    }

    private Throwable faultOf(String breaksAt) throws InterruptedException {
        Breaking state = new Breaking(breaksAt);
        String address = "127.0.0.1:" + FreePorts.take(1).get(0);
        RaftSettings settings = new RaftSettings(
                "s1",
                "fault",
                List.of(new Voter("s1", address, "")),
                false,
                directory,
                Duration.ofMillis(400),
                SNAPSHOT_EVERY_ENTRIES,
                1 << 20);
        try (RatisLog log = new RatisLog(settings, state, new AlonePeers(), SnapshotSource.NONE)) {
            log.start();
            await().atMost(SOON).until(() -> {
                log.poll();
                return log.leadership().ready();
            });
            for (int entry = 0; entry < 2 * SNAPSHOT_EVERY_ENTRIES; entry++) {
                log.propose(LogEntry.getDefaultInstance());
            }
            await().atMost(SOON).until(() -> {
                log.poll();
                return !state.faults.isEmpty();
            });
            return state.faults.poll(1, TimeUnit.SECONDS);
        }
    }

    @Test
    void aSnapshotThatCannotBeWrittenIsReported() throws InterruptedException {
        assertThat(faultOf("snapshot")).hasMessage("broken snapshot");
    }

    @Test
    void aLogThatRatisClosedIsReported() throws InterruptedException {
        assertThat(faultOf("entry 3")).hasMessageContaining("log: closed by a defect");
    }
}
