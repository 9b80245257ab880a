package io.surestate.server.subsystem.region;

import io.surestate.api.JobGates;
import io.surestate.api.limits.RegionLimits;
import io.surestate.api.v1.Dispatch;
import io.surestate.api.v1.DispatchIntent;
import io.surestate.api.v1.DispatchReport;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobRouting;
import io.surestate.api.v1.RegionLoad;
import io.surestate.api.v1.RegionStatus;
import io.surestate.api.v1.SyncJobsRequest;
import io.surestate.api.v1.SyncJobsResponse;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.ReportDispatches;
import io.surestate.statemachine.region.ReportDispatchesHandler;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** Repeatedly sends one peer the list of the jobs that are committed to it, and commits what it reports. Leader loop only. */
final class PeerSync {
    private static final long BUSY_MILLIS = 1_000;
    private static final long IDLE_MILLIS = 5_000;
    private static final int ROUND_TRIPS_KEPT = 8;

    /** Jobs in one request, after the first; they become one log command. */
    private static final int SPEC_BYTES_MAX = 256 << 10;

    private final Origin.Environment at;
    private final String region;
    private final Function<ClusterState, Stream<Job>> jobs;
    private final Set<String> withdrawals = new TreeSet<>();
    private final Deque<Long> roundTrips = new ArrayDeque<>();
    private String error = "not contacted yet";
    private OptionalLong contactMillis = OptionalLong.empty();
    private RegionLoad load = RegionLoad.getDefaultInstance();
    private long dueMillis = Long.MIN_VALUE;
    private boolean inFlight;
    private boolean urgent = true;
    private boolean urgentInFlight;

    PeerSync(Origin.Environment at, String region, Function<ClusterState, Stream<Job>> jobs) {
        this.at = at;
        this.region = region;
        this.jobs = jobs;
    }

    void syncSoon() {
        urgent = true;
    }

    /** Asks once; the job comes back only if the peer commits that. */
    void withdraw(String dispatchId) {
        withdrawals.add(dispatchId);
        syncSoon();
    }

    /** Whether the peer has yet to learn of a change, so that its estimates would be outdated. */
    boolean isBehind() {
        return (urgent || urgentInFlight) && (error.isEmpty() || dueMillis == Long.MIN_VALUE);
    }

    /** Why no job should be sent there now; empty = one may. */
    String obstacle(ClusterState state) {
        return error.isEmpty() && sent(state).count() >= RegionLimits.DISPATCHES_MAX
                ? "has " + RegionLimits.DISPATCHES_MAX + " jobs of this region already"
                : error;
    }

    long latencyMillis() {
        return roundTrips.stream().min(Long::compare).orElse(0L);
    }

    private Stream<Job> sent(ClusterState state) {
        return jobs.apply(state).filter(job -> JobGates.isSentTo(job, region));
    }

    void poll() {
        long now = at.nowMillis();
        if (inFlight || (now < dueMillis && !(urgent && error.isEmpty()))) {
            return;
        }
        ClusterState state = at.state();
        List<Job> open = sent(state).toList();
        inFlight = true;
        urgentInFlight = urgent;
        urgent = false;
        at.sync(request(state, open))
                .thenCompose(response -> answered(open, response, at.nowMillis() - now))
                .exceptionallyCompose(failure -> failed(open, failure))
                .thenRun(() -> {
                    inFlight = false;
                    urgentInFlight = false;
                    dueMillis = at.nowMillis() + (open.isEmpty() && error.isEmpty() ? IDLE_MILLIS : BUSY_MILLIS);
                });
    }

    private SyncJobsRequest request(ClusterState state, List<Job> open) {
        SyncJobsRequest.Builder request = SyncJobsRequest.newBuilder()
                .setRegions(Origin.pair(state, region))
                .setRevision(state.revision());
        long bytes = 0;
        for (Job job : open) {
            JobRouting routing = job.getStatus().getRouting();
            Dispatch.Builder dispatch = request.addDispatchesBuilder()
                    .setId(routing.getDispatchId())
                    .setHistoryId(routing.getHistoryId());
            if (job.getStatus().getPhase() == JobPhase.JOB_PHASE_CANCELLING) {
                dispatch.setIntent(DispatchIntent.DISPATCH_INTENT_CANCEL);
            } else if (withdrawals.contains(routing.getDispatchId()) || isHeldInQueue(job)) {
                dispatch.setIntent(DispatchIntent.DISPATCH_INTENT_WITHDRAW);
            } else if (routing.getJobUid().isEmpty()
                    && !routing.getRestored()
                    && (bytes == 0 || bytes + job.getSerializedSize() < SPEC_BYTES_MAX)) {
                dispatch.setJob(Origin.copy(job));
                bytes += job.getSerializedSize();
            }
        }
        withdrawals.clear();
        return request.build();
    }

    /** Such a job is taken back, so that its hold takes effect even if the peer was out of reach at the time. */
    static boolean isHeldInQueue(Job job) {
        return job.getSpec().getHeld()
                && JobGates.hasNeverStarted(job)
                && !job.getStatus().getRouting().getJobUid().isEmpty();
    }

    private CompletableFuture<Boolean> answered(List<Job> open, SyncJobsResponse response, long roundTripMillis) {
        error = response.getStale()
                ? "has seen a later revision of this region (expected: a new name for a cluster that was set up anew)"
                : "";
        contactMillis = OptionalLong.of(at.nowMillis());
        load = response.getLoad();
        roundTrips.add(roundTripMillis);
        if (roundTrips.size() > ROUND_TRIPS_KEPT) {
            roundTrips.remove();
        }
        ReportDispatches.Builder news = ReportDispatches.newBuilder().setHistoryId(response.getHistoryId());
        long bytes = 0;
        for (int i = 0; i < Math.min(open.size(), response.getReportsCount()); i++) {
            DispatchReport report = response.getReports(i);
            if (bytes < SPEC_BYTES_MAX
                    && ReportDispatchesHandler.isNews(open.get(i), report, response.getHistoryId())) {
                bytes += report.getSerializedSize();
                news.addEntriesBuilder().setJobUid(open.get(i).getUid()).setReport(report);
            }
        }
        return news.getEntriesCount() == 0
                ? CompletableFuture.completedFuture(false)
                : at.propose(Envelope.newBuilder().setReportDispatches(news));
    }

    /** The peer may have started any of the jobs, so they all stay committed to it. */
    private CompletableFuture<Boolean> failed(List<Job> open, Throwable failure) {
        error = Router.message(region, failure);
        urgent |= !open.isEmpty();
        return CompletableFuture.completedFuture(false);
    }

    RegionStatus.Builder status(long wallMillis) {
        RegionStatus.Builder status = RegionStatus.newBuilder()
                .setName(region)
                .setError(error)
                .setLatencyMillis(latencyMillis())
                .setJobsSent((int) sent(at.state()).count());
        contactMillis.ifPresent(last ->
                status.setContactMillis(wallMillis - (at.nowMillis() - last)).setLoad(load));
        return status;
    }
}
