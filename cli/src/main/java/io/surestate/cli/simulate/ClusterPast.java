package io.surestate.cli.simulate;

import io.surestate.api.NodePools;
import io.surestate.api.limits.FileLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListHistoryRequest;
import io.surestate.api.v1.ListHistoryResponse;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.ListJobsResponse;
import io.surestate.api.v1.ListResourcesRequest;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.ReadOptions;
import io.surestate.command.CliException;
import io.surestate.command.cluster.NodeLists;
import io.surestate.command.connect.Session;
import io.surestate.command.job.JobPages;
import io.surestate.command.output.Ages;
import io.surestate.manifest.dialect.ManifestReader;
import io.surestate.sim.site.CapacityTrace;
import io.surestate.sim.site.LedgerTrace;
import io.surestate.sim.site.RecordedRequests;
import io.surestate.sim.site.Recording;
import io.surestate.sim.site.Site;
import io.surestate.sim.trace.TraceBounds;
import io.surestate.sim.trace.TraceLines;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads what a replay needs of a cluster's recent past. The long reads are stale, and go to a follower. Not thread-safe. */
final class ClusterPast {

    private static final ReadOptions STALE =
            ReadOptions.newBuilder().setStale(true).build();

    /** A line of an export has all tasks and allocations of a job. */
    private static final int LINE_CHARS_MAX = 64 << 20;

    private final Session session;
    private final ClusterMeta meta;
    private final long nowMillis;
    private final long fromMillis;
    private final List<String> caveats = new ArrayList<>();

    ClusterPast(Session session, Duration period) {
        session.preferFollower();
        GetStatusResponse status = session.status();
        this.session = session;
        this.meta = status.getMeta();
        this.nowMillis = Ages.of(status).nowMillis();
        this.fromMillis = Math.max(1, nowMillis - period.toMillis());
    }

    Site site() {
        ListHistoryResponse changes = session.call(
                LedgerGrpc.getListHistoryMethod(),
                ListHistoryRequest.newBuilder()
                        .setRead(STALE)
                        .setCapacitySinceMillis(fromMillis)
                        .build());
        if (changes.getCapacityChangesCut()) {
            caveats.add("the nodes changed too often, so the earliest outages are missing");
        }
        List<Node> nodes = NodeLists.all(session).stream()
                .map(NodeLists.Entry::node)
                .filter(node -> node.getStatus().getState() != NodeState.NODE_STATE_PLANNED
                        || (node.getStatus().hasPoolMember() && NodePools.hasHardware(node.getSpec())))
                .toList();
        List<ConfigResource> rules = session.call(
                        ConfigurationGrpc.getListResourcesMethod(),
                        ListResourcesRequest.newBuilder()
                                .addAllKinds(Site.kinds())
                                .build())
                .getResourcesList();
        return new CapacityTrace(changes.getCapacityChangesList(), fromMillis).site(nodes, rules);
    }

    Recording jobs() {
        LedgerTrace trace = new LedgerTrace(fromMillis);
        ListJobsRequest request =
                listing(JobFilter.newBuilder().setStartMillis(Math.max(1, fromMillis - LedgerTrace.LEARNED_MILLIS)));
        for (ListJobsResponse page : new JobPages(session, request)) {
            page.getJobsList().forEach(trace::add);
            session.forgetReplies();
        }
        // Jobs may have been purged while the list was read.
        return recording(trace, session.status().getMeta().getHistoryMarks().getPurgedMillis(), nowMillis);
    }

    Recording jobsIn(Path export) {
        LedgerTrace trace = new LedgerTrace(fromMillis);
        ManifestReader reader = new ManifestReader();
        TraceBounds bounds = new TraceBounds(Long.MAX_VALUE, LINE_CHARS_MAX, FileLimits.TRACE_JOBS_MAX);
        return TraceErrors.of(export, () -> {
            try (TraceLines lines = TraceLines.open(export, bounds)) {
                for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
                    if (!line.get().isBlank()) {
                        lines.countRow();
                        trace.add(reader.readExportedJob(lines.place(), line.get()));
                    }
                }
            }
            // The export may be days old, so its jobs did not run until now.
            return recording(trace, lacksJobsBefore(trace.firstEndMillis()) ? trace.firstEndMillis() : 0, 0);
        });
    }

    /** Returns whether jobs may have ended within the window before this time, as after a purge or with {@code export --since}. */
    private boolean lacksJobsBefore(long timeMillis) {
        if (timeMillis <= fromMillis || timeMillis == Long.MAX_VALUE) {
            return false;
        }
        ListJobsRequest oldest =
                listing(JobFilter.newBuilder().setStartMillis(fromMillis).setEndMillis(timeMillis));
        return meta.getHistoryMarks().getPurgedMillis() > fromMillis
                || new JobPages(session, oldest)
                        .jobs()
                        .map(job -> job.getStatus().getFinishedMillis())
                        .anyMatch(end -> end >= fromMillis && end < timeMillis);
    }

    private static ListJobsRequest listing(JobFilter.Builder filter) {
        return ListJobsRequest.newBuilder()
                .setRead(STALE)
                .setSummary(true)
                .addAllVariables(RecordedRequests.MEMORY_VARIABLES)
                .setIncludeFinished(true)
                .setFilter(filter)
                .build();
    }

    private Recording recording(LedgerTrace trace, long completeFromMillis, long endMillis) {
        if (completeFromMillis > fromMillis) {
            caveats.add("the history is complete only from " + Instant.ofEpochMilli(completeFromMillis)
                    + ", so the replay starts there");
        }
        long start = Math.max(fromMillis, completeFromMillis);
        if (trace.hasExternalJobs()) {
            caveats.add("some jobs were placed by an external scheduler; here the built-in one places them");
        }
        // The time before the first job, as that before the cluster was founded, would dilute the shares in use.
        return trace.recording(Math.max(start, Math.min(trace.firstMillis(), nowMillis)), endMillis)
                .orElseThrow(
                        () -> CliException.refused("NOT_FOUND: no job has started since " + Instant.ofEpochMilli(start)
                                + " (expected: a longer --replay, or a --history with such jobs)"));
    }

    List<String> caveats() {
        return List.copyOf(caveats);
    }
}
