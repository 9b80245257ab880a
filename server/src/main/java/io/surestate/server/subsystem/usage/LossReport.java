package io.surestate.server.subsystem.usage;

import io.surestate.api.Dependency;
import io.surestate.api.JobGates;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.LossCause;
import io.surestate.api.v1.LossStatement;
import io.surestate.scheduler.losses.Demand;
import io.surestate.scheduler.losses.JobTimeline;
import io.surestate.scheduler.losses.LossAccounting;
import io.surestate.scheduler.losses.NodeTimeline;
import io.surestate.scheduler.losses.Owner;
import io.surestate.server.subsystem.job.UnresponsiveNodes;
import io.surestate.server.subsystem.job.batch.JobResolver;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.row.IndexRows.Period;
import io.surestate.statemachine.search.JobSearch;
import io.surestate.statemachine.state.AllocationStates;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** Derives a statement of losses from history. Reads the store: not for the leader loop. Single use. */
final class LossReport {
    /** The history of the window is read, newest first, up to these bounds. */
    private static final int JOBS_READ_MAX = 500_000;

    private static final int ALLOCATION_ROWS_READ_MAX = 3_000_000;
    private static final int ALLOCATIONS_MAX = 300_000;
    private static final int CHANGES_MAX = 100;

    private final StateView view;
    private final long nowMillis;
    private final long startMillis;
    private final long endMillis;
    private final ToLongFunction<String> stalledMillis;
    private final Map<String, NodeTimeline> nodes;
    private final Map<String, Holder> holders = new HashMap<>();
    private final List<Demand.Wait> waits = new ArrayList<>();

    /** The changes of the allocation that is being read, the last first. */
    private final List<Allocation> changes = new ArrayList<>();

    /** These are the live allocations with devices that have not been read. */
    private final Set<String> unread = new LinkedHashSet<>();

    private int rowsRead;
    private int allocations;
    private boolean cut;

    private record Holder(Owner owner, NavigableMap<Long, LossCause> causes) {}

    /** @param stalledMillis by the uid of a live job, for how long it has been stalled */
    LossReport(StateView view, long nowMillis, long startMillis, long endMillis, ToLongFunction<String> stalledMillis) {
        this.view = view;
        this.nowMillis = nowMillis;
        this.startMillis = startMillis;
        this.endMillis = Math.max(startMillis, Math.min(nowMillis, endMillis));
        this.stalledMillis = stalledMillis;
        this.nodes = CapacityHistory.read(view, startMillis, nowMillis);
    }

    /** @param tenant empty = the whole cluster */
    LossStatement statement(String tenant, int limit) {
        readJobs();
        readAllocations();
        return LossAccounting.of(nodes, new Demand(waits), startMillis, endMillis, tenant)
                .statement(startMillis, endMillis, limit)
                .setIncomplete(cut || UsageReport.mayBeIncomplete(view, startMillis, endMillis, nowMillis))
                .build();
    }

    private void readJobs() {
        JobSearch search = UsageReport.jobsOf(view, "", startMillis, endMillis, "");
        while (!search.hasEnded() && !search.hasRead(JOBS_READ_MAX, Long.MAX_VALUE)) {
            search.step().ifPresent(this::add);
        }
        cut |= !search.hasEnded();
    }

    /** A live allocation may have had its last change before the window. */
    private void readAllocations() {
        view.state().nodes().stream()
                .flatMap(node -> node.allocations().stream())
                .filter(live -> LiveJobUsages.devicesMilli(live) > 0)
                .forEach(live -> unread.add(live.getId()));
        view.history().visitAllocations(new Period(startMillis, endMillis), this::read);
        addAllocation();
        for (String id : unread) {
            changes.addAll(view.history().changesOf(id, CHANGES_MAX));
            Collections.reverse(changes);
            addAllocation();
        }
    }

    private void add(Job job) {
        boolean wantsDevices = job.getSpec().getGroupsList().stream()
                .anyMatch(group -> group.getAllDevices() || group.getResources().getDevicesCount() > 0);
        if (!wantsDevices || job.getStatus().hasArray() || JobGates.isRemote(job)) {
            return;
        }
        cut |= job.getStatus().getEvents() >= JobLimits.JOB_EVENTS_MAX;
        List<JobEvent> events = view.history().events(job.getUid(), 0, JobLimits.JOB_EVENTS_MAX + 1);
        long silentSince = view.state()
                .job(job.getUid())
                .map(live -> UnresponsiveNodes.of(view.state(), live).sinceMillis())
                .orElse(0L);
        JobTimeline timeline = JobTimeline.of(
                job,
                events,
                eligibleMillis(job),
                new JobTimeline.Present(nowMillis, stalledMillis.applyAsLong(job.getUid()), silentSince));
        Owner owner = new Owner(job.getTenant(), job.getName(), job.getUid());
        holders.put(job.getUid(), new Holder(owner, timeline.causes()));
        timeline.waits().forEach(wait -> waits.add(new Demand.Wait(wait[0], wait[1], owner)));
    }

    /** History does not say when dependencies were met, so it takes the last start or end of those jobs. */
    private long eligibleMillis(Job job) {
        long earliest = Math.max(job.getCreatedMillis(), job.getSpec().getNotBeforeMillis());
        if (job.getStatus().hasWaitingFor()) {
            return nowMillis;
        }
        JobResolver jobs = new JobResolver(view, job.getTenant());
        return Dependency.listOf(job.getSpec().getDependencies()).stream()
                .flatMap(dependency -> jobs.find(dependency.job()).stream())
                .map(Job::getStatus)
                .mapToLong(other -> Math.max(other.getStartedMillis(), other.getFinishedMillis()))
                .reduce(earliest, Math::max);
    }

    private boolean read(Allocation change) {
        if (!changes.isEmpty() && !changes.get(0).getId().equals(change.getId())) {
            addAllocation();
        }
        changes.add(change);
        unread.remove(change.getId());
        boolean more = ++rowsRead < ALLOCATION_ROWS_READ_MAX && allocations < ALLOCATIONS_MAX;
        cut |= !more;
        return more;
    }

    private void addAllocation() {
        long to = nowMillis;
        boolean counts = false;
        for (Allocation change : changes) {
            long from = Math.min(to, change.getChangedMillis());
            if (change.getState() != AllocationState.ALLOCATION_STATE_RELEASED
                    && from < to
                    && from < endMillis
                    && to > startMillis) {
                counts |= addUse(change, from, to);
            }
            to = from;
        }
        allocations += counts ? 1 : 0;
        changes.clear();
    }

    /** Returns whether it has devices. */
    private boolean addUse(Allocation allocation, long from, long to) {
        NodeTimeline node = nodes.get(allocation.getNode());
        long milli = LiveJobUsages.devicesMilli(allocation);
        if (node == null || milli == 0) {
            return false;
        }
        boolean nominated = allocation.getState() == AllocationState.ALLOCATION_STATE_NOMINATED;
        Holder holder = holderOf(allocation);
        NavigableMap<Long, LossCause> causes = holder.causes();
        if (nominated || allocation.getState() == AllocationState.ALLOCATION_STATE_HELD) {
            LossCause held =
                    AllocationStates.isSpare(allocation) ? LossCause.LOSS_CAUSE_SPARE : LossCause.LOSS_CAUSE_HELD_BACK;
            causes = always(nominated ? LossCause.LOSS_CAUSE_START_UP : held);
        }
        for (long at = from; at < to; ) {
            long next = Math.min(to, Objects.requireNonNullElse(causes.higherKey(at), to));
            node.add(new NodeTimeline.Use(
                    at,
                    next,
                    milli,
                    Objects.requireNonNull(causes.floorEntry(at)).getValue(),
                    holder.owner(),
                    nominated));
            at = next;
        }
        return true;
    }

    /** All time of a named allocation is work, and so is that of a job whose own history was not read. */
    private Holder holderOf(Allocation allocation) {
        String uid = allocation.getTask().getJobUid();
        return Objects.requireNonNullElseGet(
                holders.get(uid),
                () -> new Holder(
                        new Owner(allocation.getTenant(), uid.isEmpty() ? allocation.getName() : uid, uid),
                        always(LossCause.LOSS_CAUSE_WORK)));
    }

    private static NavigableMap<Long, LossCause> always(LossCause cause) {
        return new TreeMap<>(Map.of(Long.MIN_VALUE, cause));
    }
}
