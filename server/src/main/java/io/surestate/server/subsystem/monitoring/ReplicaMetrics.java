package io.surestate.server.subsystem.monitoring;

import io.surestate.server.metrics.Metric;
import io.surestate.server.metrics.Samples;
import io.surestate.server.replication.apply.ApplyLoop;
import io.surestate.server.replication.commit.GroupCommit;
import io.surestate.server.replication.log.Leadership;
import io.surestate.server.replication.log.ReplicatedLog;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.state.value.Counts;
import io.surestate.statemachine.store.SnapshotDirectory;
import java.io.File;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Reads the metrics of one replica: its role, log, state and disk. Thread-safe. */
public final class ReplicaMetrics {
    private static final double MILLIS_PER_SECOND = 1_000;

    private final Sources sources;
    private final AtomicLong leaderChanges = new AtomicLong();
    private final AtomicLong termOfLastLeader = new AtomicLong();

    /** This server; {@code exposed} if it listens beyond loopback without authentication. */
    public record Host(String serverId, String version, boolean exposed, Path dataDir) {}

    /** What is read; jobs are refused once the live state has {@code stateBytesMax}. */
    public record Sources(
            Host host,
            ReplicatedLog log,
            ApplyLoop applyLoop,
            GroupCommit commit,
            Supplier<Optional<Path>> newestSnapshot,
            LongSupplier snapshotRevision,
            long stateBytesMax) {}

    /** Create it before the log starts. */
    public ReplicaMetrics(Sources sources) {
        this.sources = sources;
        sources.applyLoop().onLeadership(this::countChange);
    }

    private void countChange(Leadership leadership) {
        if (leadership.leaderId().isPresent()) {
            long before = termOfLastLeader.getAndSet(leadership.term());
            leaderChanges.addAndGet(before != 0 && before != leadership.term() ? 1 : 0);
        }
    }

    void sample(Samples samples) {
        Leadership leadership = sources.log().leadership();
        samples.add(Metric.BUILD, 1, sources.host().serverId(), sources.host().version());
        samples.flag(Metric.INSECURE, sources.host().exposed());
        samples.flag(Metric.LEADER, leadership.leading());
        samples.add(Metric.TERM, (double) leadership.term());
        samples.add(Metric.LEADER_CHANGES, leaderChanges.doubleValue());
        samples.add(Metric.SERVERS, sources.log().voters().size());
        samples.add(Metric.APPLY_BACKLOG, sources.applyLoop().backlog());
        samples.add(Metric.COMMANDS_PENDING, sources.commit().pending());
        sampleState(sources.applyLoop().views().newest(), samples);
        sampleDisk(samples);
    }

    private void sampleState(StateView view, Samples samples) {
        Counts counts = view.state().counts();
        samples.add(Metric.REVISION, (double) view.revision());
        samples.add(Metric.FEATURE_LEVEL, view.state().meta().getFeatureLevel());
        samples.add(Metric.FEATURE_LEVEL_SUPPORTED, FeatureLevels.NEWEST);
        samples.add(Metric.JOBS_PENDING, counts.pendingJobs());
        samples.add(Metric.JOBS_RUNNING, counts.runningJobs());
        samples.add(Metric.JOBS_STOPPING, counts.stoppingJobs());
        samples.add(Metric.TASKS, counts.liveTasks());
        samples.add(Metric.NODES, counts.nodes());
        samples.add(Metric.ALLOCATIONS, counts.allocations());
        samples.add(Metric.REQUEST_OUTCOMES, counts.outcomes());
        samples.add(Metric.STATE_BYTES, (double) view.state().heapBytes());
        samples.add(Metric.STATE_LIMIT, (double) sources.stateBytesMax());
    }

    /** {@link File} answers 0 where the disk fails, so the other metrics are still served. */
    private void sampleDisk(Samples samples) {
        File directory = sources.host().dataDir().toFile();
        samples.add(Metric.DISK_FREE, (double) directory.getUsableSpace());
        samples.add(Metric.DISK_SIZE, (double) directory.getTotalSpace());
        samples.add(Metric.SNAPSHOT_REVISION, (double)
                Math.max(0, sources.snapshotRevision().getAsLong()));
        sources.newestSnapshot()
                .get()
                .map(snapshot -> snapshot.resolve(SnapshotDirectory.MANIFEST_NAME)
                        .toFile()
                        .lastModified())
                .filter(millis -> millis > 0)
                .ifPresent(millis -> samples.add(Metric.SNAPSHOT_TIME, millis / MILLIS_PER_SECOND));
    }
}
