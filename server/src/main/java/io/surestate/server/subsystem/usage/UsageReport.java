package io.surestate.server.subsystem.usage;

import io.surestate.api.JobFilters;
import io.surestate.api.JobGates;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobUsage;
import io.surestate.api.v1.ListUsageResponse;
import io.surestate.api.v1.UsageAmounts;
import io.surestate.server.federation.RemoteJobs;
import io.surestate.server.subsystem.node.telemetry.TelemetryCache;
import io.surestate.server.subsystem.sums.AllocationUsages;
import io.surestate.server.subsystem.sums.Contribution;
import io.surestate.server.subsystem.sums.RecordWindows;
import io.surestate.server.subsystem.sums.Tally;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.row.IndexRows;
import io.surestate.statemachine.search.JobSearch;
import io.surestate.statemachine.state.value.Ids;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Adds up what jobs held and used in a window of time. Reads the store: not for the leader loop. Single use. */
public final class UsageReport {
    private static final double MILLI = 1_000;
    private static final int ALLOCATIONS_PER_READ = 1_000;

    /** A page ends after the job with which it has read so many allocations. */
    private static final int ALLOCATIONS_PER_PAGE = 10_000;

    private static final int STEPS_PER_PAGE = 20_000;
    private static final long BYTES_PER_PAGE = 16 << 20;

    private final StateView view;
    private final AllocationUsages usages;
    private final long startMillis;
    private final long endMillis;
    private List<String> labelKeys = List.of();
    private int allocationsRead;

    /** All times are timestamps; an end of 0 = now. */
    public UsageReport(StateView view, TelemetryCache telemetry, long nowMillis, long startMillis, long endMillis) {
        this.view = view;
        this.usages = new AllocationUsages(view, nowMillis, telemetry);
        this.startMillis = startMillis;
        this.endMillis = endMillis == 0 ? nowMillis : endMillis;
    }

    /** Makes each job show those of its labels that have these keys. */
    UsageReport showing(List<String> keys) {
        labelKeys = keys;
        return this;
    }

    /** Looks at so many jobs of the window below a uid. Live and finished jobs are in one order, so one that ends between two pages counts once. */
    public ListUsageResponse page(String tenant, String before, int size) {
        ListUsageResponse.Builder reply = ListUsageResponse.newBuilder()
                .setIncomplete(RecordWindows.mayBeIncomplete(view, startMillis, endMillis));
        JobSearch search =
                RecordWindows.jobsOf(view, tenant, startMillis, 0, before.isEmpty() ? Ids.after(newestId()) : before);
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
        if (search.hasEnded()) {
            finishedBefore(tenant).forEach(job -> usage(job).ifPresent(reply::addJobs));
        } else {
            reply.getPageBuilder().setNextPageToken(search.reached());
        }
        return reply.build();
    }

    /**
     * Returns the id of the last job or allocation that began by the end of the window. A clock that was ahead may have dated a job after
     * the window in which it ran, but its uid is still less than the ids of its allocations.
     */
    private String newestId() {
        NavigableSet<String> ids = new TreeSet<>(List.of(Ids.of(1, 0)));
        JobSearch dated = RecordWindows.jobsOf(view, "", startMillis, endMillis, "");
        Optional<Job> newest = Optional.empty();
        while (newest.isEmpty() && !dated.hasEnded()) {
            newest = dated.step();
        }
        newest.map(Job::getUid).ifPresent(ids::add);
        view.history().visitAllocations(new IndexRows.Period(0, endMillis), change -> {
            if (change.getChangedMillis() <= endMillis) {
                ids.add(change.getId());
            }
            return change.getChangedMillis() > endMillis;
        });
        return ids.last();
    }

    /** Returns the jobs that finished before the window but still held resources in it, as one does that is cancelled by force. */
    private Stream<Job> finishedBefore(String tenant) {
        NavigableSet<String> uids = new TreeSet<>();
        view.state().nodes().stream()
                .flatMap(node -> node.allocations().stream())
                .forEach(live -> uids.add(live.getTask().getJobUid()));
        view.history().visitAllocations(new IndexRows.Period(startMillis, startMillis), change -> {
            if (change.getCreatedMillis() < startMillis && change.getChangedMillis() > startMillis) {
                uids.add(change.getTask().getJobUid());
            }
            return true;
        });
        return uids.descendingSet().stream()
                .filter(uid -> !uid.isEmpty() && view.state().job(uid).isEmpty())
                .flatMap(uid -> view.history().job(uid).stream())
                .filter(job -> job.getStatus().getFinishedMillis() < startMillis
                        && (tenant.isEmpty() || tenant.equals(job.getTenant())));
    }

    private void add(ListUsageResponse.Builder reply, Job job) {
        usage(job).ifPresent(reply::addJobs);
        if (JobGates.isRemote(job) && job.getCreatedMillis() <= endMillis) {
            reply.addRemoteJobsBuilder()
                    .setUid(job.getUid())
                    .setName(job.getName())
                    .setRegion(RemoteJobs.region(job));
        }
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
                    : view.history().allocationsOfJob(job.getUid(), ids.getLast(), ALLOCATIONS_PER_READ);
        }
        return inWindow ? Optional.of(usage(job, tally.message())) : Optional.empty();
    }

    private JobUsage usage(Job job, UsageAmounts amounts) {
        return JobUsage.newBuilder()
                .setUid(job.getUid())
                .setName(job.getName())
                .setTenant(job.getTenant())
                .setPrincipal(job.getPrincipal())
                .setOwner(JobFilters.owner(job))
                .setService(job.getReplicaOf().getService())
                .addAllLabels(job.getSpec().getLabelsList().stream()
                        .filter(label -> labelKeys.contains(label.getKey()))
                        .toList())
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
