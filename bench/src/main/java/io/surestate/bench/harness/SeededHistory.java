package io.surestate.bench.harness;

import io.surestate.api.v1.Job;
import io.surestate.log.v1.LogEntry;
import io.surestate.log.v1.SnapshotManifest;
import io.surestate.server.replication.apply.StateDirectory;
import io.surestate.server.replication.disk.Directories;
import io.surestate.server.replication.log.LogConsumer.SnapshotPosition;
import io.surestate.server.replication.raft.RatisLog;
import io.surestate.server.subsystem.job.JobAdmission;
import io.surestate.statemachine.CommittedEntry;
import io.surestate.statemachine.StateEngine;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.Digests;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Gives servers a long history: the commands are applied once, without log and network, and each server gets the snapshot. */
public final class SeededHistory {
    private static final int JOBS_PER_ENTRY = 18;

    private SeededHistory() {}

    /** Stops the servers, and leaves them stopped. */
    public static void add(ProcessCluster cluster, Api api, int jobs) throws IOException {
        add(cluster, api, Math.floorDiv(jobs - 1, JOBS_PER_ENTRY) + 1, number -> entry(number * JOBS_PER_ENTRY));
    }

    /** Does the same with log entries of the caller's, which it gets by their number. */
    public static void add(ProcessCluster cluster, Api api, int entries, IntFunction<LogEntry.Builder> entry)
            throws IOException {
        add(cluster, api, entries, (number, _) -> entry.apply(number));
    }

    /** Does the same with log entries that also depend on the state before them. */
    public static void add(
            ProcessCluster cluster, Api api, int entries, BiFunction<Integer, ClusterState, LogEntry.Builder> entry)
            throws IOException {
        api.submit(Api.shellJob("first", 1, "true"));
        Digests.awaitEqual(cluster.layout());
        IntStream.range(0, cluster.layout().size()).forEach(cluster::stopServer);
        add(cluster.layout(), entries, entry);
    }

    private static void add(
            ClusterLayout layout, int entries, BiFunction<Integer, ClusterState, LogEntry.Builder> entry)
            throws IOException {
        Optional<Path> stoppedAt;
        try (Stream<Path> snapshots = Files.list(raft(layout, 0).resolve("snapshots"))) {
            stoppedAt = snapshots.findAny();
        }
        Path scratch = layout.directory().resolve("seed");
        try (StateEngine engine = new StateDirectory(scratch).open(stoppedAt)) {
            for (int number = 0; number < entries; number++) {
                StateView view = engine.view();
                LogEntry next = entry.apply(number, view.state())
                        .setTimeMillis(view.state().meta().getTimeMillis() + 1)
                        .build();
                engine.apply(List.of(CommittedEntry.of(view.term(), view.revision() + 1, next)));
            }
            for (int server = 0; server < layout.size(); server++) {
                Path snapshot = scratch.resolve("snapshot");
                SnapshotManifest manifest = engine.checkpoint(snapshot);
                RatisLog.beginWith(
                        raft(layout, server), snapshot, new SnapshotPosition(manifest.getTerm(), manifest.getIndex()));
            }
        }
        Directories.delete(scratch);
    }

    private static LogEntry.Builder entry(int first) {
        LogEntry.Builder entry = LogEntry.newBuilder();
        for (int number = first; number < first + JOBS_PER_ENTRY; number++) {
            Job job = JobAdmission.admit(Api.shellJob("finished-" + number, 1, "true"), "default", "anonymous");
            entry.addCommandsBuilder().getSubmitJobBuilder().setJob(job);
            entry.addCommandsBuilder()
                    .getCancelJobBuilder()
                    .setTenant(job.getTenant())
                    .setJob(job.getName());
        }
        return entry;
    }

    private static Path raft(ClusterLayout layout, int server) {
        return layout.config(server).dataDir().resolve("raft");
    }
}
