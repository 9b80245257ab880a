package io.surestate.server.subsystem.usage;

import io.surestate.api.JobGates;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.HistoryLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.JobUsage;
import io.surestate.api.v1.ListUsageResponse;
import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskRef;
import io.surestate.api.v1.TaskUsage;
import io.surestate.server.federation.RemoteJobs;
import io.surestate.server.subsystem.node.telemetry.TelemetryCache;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.history.Order;
import io.surestate.statemachine.job.TaskReports;
import io.surestate.statemachine.search.JobSearch;
import io.surestate.statemachine.state.AllocationStates;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Adds up what jobs held and used in a window of time. Reads the store: not for the leader loop. Single use. */
final class UsageReport {
    private static final double MILLI = 1_000;
    private static final int ALLOCATIONS_PER_READ = 1_000;
    private static final int CHANGES_MAX = 100;

    /** A page ends after the job with which it has read so many allocations. */
    private static final int ALLOCATIONS_PER_PAGE = 10_000;

    private static final int STEPS_PER_PAGE = 20_000;
    private static final long BYTES_PER_PAGE = 16 << 20;

    private final StateView view;
    private final TelemetryCache telemetry;
    private final long nowMillis;
    private final long startMillis;
    private final long endMillis;
    private int allocationsRead;

    /** All times are timestamps; an end of 0 = now. */
    UsageReport(StateView view, TelemetryCache telemetry, long nowMillis, long startMillis, long endMillis) {
        this.view = view;
        this.telemetry = telemetry;
        this.nowMillis = nowMillis;
        this.startMillis = startMillis;
        this.endMillis = endMillis == 0 ? nowMillis : endMillis;
    }

    /** Looks at so many jobs of the window below a uid. Live and finished jobs are in one order, so one that ends between two pages counts once. */
    ListUsageResponse page(String tenant, String before, int size) {
        ListUsageResponse.Builder reply =
                ListUsageResponse.newBuilder().setIncomplete(mayBeIncomplete(view, startMillis, nowMillis));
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

    /** Deleted history is outside the window only if it went for its age, and older history than the window is left. */
    static boolean mayBeIncomplete(StateView view, long startMillis, long nowMillis) {
        ClusterMeta meta = view.state().meta();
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
        JobUsage.Builder sum = JobUsage.newBuilder()
                .setUid(job.getUid())
                .setName(job.getName())
                .setTenant(job.getTenant())
                .setPrincipal(job.getPrincipal());
        boolean inWindow = false;
        List<String> ids = view.history().allocationsOfJob(job.getUid(), "", ALLOCATIONS_PER_READ);
        while (!ids.isEmpty()) {
            for (String id : ids) {
                inWindow |= add(sum, view.history().changesOf(id, CHANGES_MAX));
            }
            allocationsRead += ids.size();
            ids = ids.size() < ALLOCATIONS_PER_READ
                    ? List.of()
                    : view.history().allocationsOfJob(job.getUid(), ids.get(ids.size() - 1), ALLOCATIONS_PER_READ);
        }
        return inWindow ? Optional.of(sum.build()) : Optional.empty();
    }

    /** Adds one allocation; false if the job did not hold it in the window. */
    private boolean add(JobUsage.Builder sum, List<Allocation> changes) {
        Optional<Allocation> first = changes.stream()
                .filter(change -> TaskReports.mayRun(change) || AllocationStates.isSpare(change))
                .findFirst();
        if (first.isEmpty()) {
            return false;
        }
        Allocation last = changes.get(changes.size() - 1);
        long from = first.get().getChangedMillis();
        long to = last.getState() == AllocationState.ALLOCATION_STATE_RELEASED ? last.getChangedMillis() : nowMillis;
        long overlap = Math.min(to, endMillis) - Math.max(from, startMillis);
        if (overlap <= 0) {
            return false;
        }
        double part = (double) overlap / (to - from);
        double devices = LiveJobUsages.devicesMilli(last) / MILLI;
        TaskUsage used = totals(last);
        double measured = devices * part * Math.min(used.getDeviceMeasuredMillis(), to - from) / MILLI;
        sum.setDeviceSecondsHeld(sum.getDeviceSecondsHeld() + devices * overlap / MILLI)
                .setDeviceSecondsMeasured(sum.getDeviceSecondsMeasured() + measured)
                .setDeviceSecondsUsed(sum.getDeviceSecondsUsed() + measured * used.getDeviceUseMilli() / MILLI)
                .setCpuSeconds(sum.getCpuSeconds() + part * used.getCpuMillis() / MILLI)
                .setEnergyJoules(sum.getEnergyJoules() + part * used.getEnergyJoules())
                .setCpuEnergyJoules(sum.getCpuEnergyJoules() + part * used.getCpuEnergyJoules());
        return true;
    }

    /** Of the allocation's task: those of its final report, or else those so far. */
    private TaskUsage totals(Allocation allocation) {
        TaskRef ref = allocation.getTask();
        Predicate<Task> own = task -> task.getAllocationId().equals(allocation.getId());
        return view.state()
                .job(ref.getJobUid())
                .flatMap(entry -> entry.task(ref.getGroup(), ref.getIndex()))
                .filter(own)
                .or(() -> view.history()
                        .task(ref.getJobUid(), ref.getAttempt(), ref.getGroup(), ref.getIndex())
                        .filter(own))
                .filter(Task::hasUsage)
                .map(Task::getUsage)
                .or(() -> telemetry
                        .usage(allocation.getNode(), allocation.getId())
                        .map(LiveUsage::getTotal))
                .orElse(TaskUsage.getDefaultInstance());
    }
}
