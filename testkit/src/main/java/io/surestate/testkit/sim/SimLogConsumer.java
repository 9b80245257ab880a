package io.surestate.testkit.sim;

import io.surestate.server.replication.log.Leadership;
import io.surestate.server.replication.log.LogConsumer;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.CommittedEntry;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Observes a server's log consumer: entries to be applied, and the steps of snapshots and installs, between which the
 * server may crash.
 */
record SimLogConsumer(LogConsumer consumer, Runnable handed, Consumer<Step> steps) implements LogConsumer {
    /** What was just done. */
    enum Step {
        /** The state was closed; the new one is not there yet. */
        INSTALL_BEGUN,
        /** A state was opened; the log does not know it yet. */
        RESTORED,
        /** A snapshot was written; the log does not know it yet. */
        SNAPSHOT_WRITTEN
    }

    @Override
    public CompletableFuture<AppliedEntry> committed(CommittedEntry entry) {
        CompletableFuture<AppliedEntry> applied = consumer.committed(entry);
        handed.run();
        return applied;
    }

    @Override
    public void leadershipChanged(Leadership leadership) {
        consumer.leadershipChanged(leadership);
    }

    @Override
    public long restore(Optional<Path> snapshotDirectory) {
        long revision = consumer.restore(snapshotDirectory);
        steps.accept(Step.RESTORED);
        return revision;
    }

    @Override
    public SnapshotPosition snapshot(Path newDirectory, Optional<Path> earlier) {
        SnapshotPosition position = consumer.snapshot(newDirectory, earlier);
        steps.accept(Step.SNAPSHOT_WRITTEN);
        return position;
    }

    @Override
    public void suspend() {
        consumer.suspend();
        steps.accept(Step.INSTALL_BEGUN);
    }

    @Override
    public void failed(Throwable cause) {
        consumer.failed(cause);
    }
}
