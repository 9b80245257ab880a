package io.surestate.server.subsystem.usage;

import io.surestate.api.JobFilters;
import io.surestate.api.JobGates;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.HistoryLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.JobUsage;
import io.surestate.api.v1.ListUsageResponse;
import io.surestate.api.v1.UsageAmounts;
import io.surestate.server.federation.RemoteJobs;
import io.surestate.server.subsystem.node.telemetry.TelemetryCache;
import io.surestate.server.subsystem.sums.AllocationUsages;
import io.surestate.server.subsystem.sums.Contribution;
import io.surestate.server.subsystem.sums.Tally;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.history.Order;
import io.surestate.statemachine.search.JobSearch;
import java.util.List;
import java.util.Optional;

/** Adds up what jobs held and used in a window of time. Reads the store: not for the leader loop. Single use. */
final class UsageReport {
    private static final double MILLI = 1_000;
    private static final int ALLOCATIONS_PER_READ = 1_000;

    /** A page ends after the job with which it has read so many allocations. */
    private static final int ALLOCATIONS_PER_PAGE = 10_000;

    private static final int STEPS_PER_PAGE = 20_000;
    private static final long BYTES_PER_PAGE = 16 << 20;

    private final StateView view;
    private final AllocationUsages usages;
    private final long nowMillis;
    private final long startMillis;
    private final long endMillis;
    private int allocationsRead;

    /** All times are timestamps; an end of 0 = now. */
    UsageReport(StateView view, TelemetryCache telemetry, long nowMillis, long startMillis, long endMillis) {
        this.view = view;
        this.usages = new AllocationUsages(view, nowMillis, telemetry);
        this.nowMillis = nowMillis;
        this.startMillis = startMillis;
        this.endMillis = endMillis == 0 ? nowMillis : endMillis;
    }

    /** Looks at so many jobs of the window below a uid. Live and finished jobs are in one order, so one that ends between two pages counts once. */
    ListUsageResponse page(String tenant, String before, int size) {
        ListUsageResponse.Builder reply =
                ListUsageResponse.newBuilder().setIncomplete(mayBeIncomplete(view, startMillis, endMillis, nowMillis));
        JobSearch search = jobsOf(view, tenant, startMillis, endMillis, before);
        int jobs = 0;
        while (!search.hasEnded()
                && jobs < size
                && allocationsRead < ALLOCATIONS_PER_PAGE
                && !search.hasRead(STEPS_PER_PAGE, BYTES_PER_PAGE)) {
            Optional<Job> found = search.step();
            if (found.isPresent()) {
                add(reply, found.get());
                jobs++;
            }
        }
        if (!search.hasEnded()) {
            reply.getPageBuilder().setNextPageToken(search.reached());
        }
        return reply.build();
    }

    /** Searches the live and finished jobs of a window, newest first. */
    static JobSearch jobsOf(StateView view, String tenant, long startMillis, long endMillis, String before) {
        JobFilter filter = JobFilter.newBuilder()
                .setTenant(tenant)
                .setStartMillis(startMillis)
                .setEndMillis(endMillis)
                .build();
        return new JobSearch(view, filter, List.of(), JobSearch.Scope.ALL, Order.NEWEST_FIRST, before);
    }

    private void add(ListUsageResponse.Builder reply, Job job) {
        usage(job).ifPresent(reply::addJobs);
        if (JobGates.isRemote(job)) {
            reply.addRemoteJobsBuilder()
                    .setUid(job.getUid())
                    .setName(job.getName())
                    .setRegion(RemoteJobs.region(job));
        }
    }

    /** Without marks, deleted history is outside the window only if it went for its age, and older history than the window is left. */
    static boolean mayBeIncomplete(StateView view, long startMillis, long endMillis, long nowMillis) {
        ClusterMeta meta = view.state().meta();
        if (meta.getFeatureLevel() >= FeatureLevels.USAGE_SUMS) {
            long purged = meta.getHistoryMarks().getPurgedMillis();
            return purged != 0
                    && startMillis <= purged
                    && endMillis >= meta.getHistoryMarks().getPurgedFromMillis();
        }
        HistoryLimits limits = meta.getHistoryLimits();
        return meta.getHistoryDeletions() > 0
                && (limits.getBytes() > 0
                        || startMillis < nowMillis - limits.getAgeMillis()
                        || view.history().records().jobsAfter("", 1).records().stream()
                                .noneMatch(oldest -> oldest.endedMillis() != 0 && oldest.endedMillis() < startMillis));
    }

    private Optional<JobUsage> usage(Job job) {
        if (JobGates.hasNeverStarted(job)) {
            return Optional.empty();
        }
        usages.know(job);
        Tally tally = new Tally();
        boolean inWindow = false;
        List<String> ids = view.history().allocationsOfJob(job.getUid(), "", ALLOCATIONS_PER_READ);
        while (!ids.isEmpty()) {
            for (String id : ids) {
                for (Contribution part : usages.of(id)) {
                    part.addTo(tally, startMillis, endMillis);
                    inWindow |= part.overlaps(startMillis, endMillis);
                }
            }
            allocationsRead += ids.size();
            ids = ids.size() < ALLOCATIONS_PER_READ
                    ? List.of()
                    : view.history().allocationsOfJob(job.getUid(), ids.get(ids.size() - 1), ALLOCATIONS_PER_READ);
        }
        return inWindow ? Optional.of(usage(job, tally.message())) : Optional.empty();
    }

    private static JobUsage usage(Job job, UsageAmounts amounts) {
        return JobUsage.newBuilder()
                .setUid(job.getUid())
                .setName(job.getName())
                .setTenant(job.getTenant())
                .setPrincipal(job.getPrincipal())
                .setOwner(JobFilters.owner(job))
                .setDeviceSecondsHeld(amounts.getDeviceMillisHeld() / MILLI)
                .setDeviceSecondsMeasured(amounts.getDeviceMillisMeasured() / MILLI)
                .setDeviceSecondsUsed(amounts.getDeviceMillisUsed() / MILLI)
                .setCpuSecondsHeld(amounts.getCpuMillisHeld() / MILLI)
                .setCpuSeconds(amounts.getCpuMillisUsed() / MILLI)
                .setEnergyJoules((double) amounts.getEnergyJoules())
                .setCpuEnergyJoules((double) amounts.getCpuEnergyJoules())
                .build();
    }
}
