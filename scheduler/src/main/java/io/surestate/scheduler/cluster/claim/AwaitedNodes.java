package io.surestate.scheduler.cluster.claim;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.WaitCode;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.backfill.BackfillPlanner;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.SearchFailure;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.filter.NamedChannelFilter;
import io.surestate.statemachine.job.NextElements;
import io.surestate.statemachine.state.ClusterState;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The nodes that a queued job could use, while it is too young for a backfill reservation. Growth stays off them, since a gang keeps what
 * it has added until it ends.
 *
 * @param untilMillis the timestamp from which the job can get a reservation, or no longer ends before a window
 */
public record AwaitedNodes(Job job, Predicate<String> nodes, long untilMillis) {
    private record Place(String tenant, BitSet nodes, NamedChannelFilter channel, List<Window> closed) {}

    /** Returns them for the jobs that lack only resources and have no reservation, once for each tenant and set of nodes. */
    public static List<AwaitedNodes> of(
            UsageTracker tracker, PendingJobs pending, BackfillPlanner planner, OpenNodes open) {
        ReservationCalendar calendar = open.calendar();
        long reserveAfter = tracker.state().meta().getSettings().getKeepRoomAfterMillis();
        Map<Place, AwaitedNodes> byPlace = new LinkedHashMap<>();
        Map<List<Object>, Boolean> fits = new LinkedHashMap<>();
        Map<List<Object>, Boolean> lacking = new LinkedHashMap<>();
        Set<String> holders = open.holders().map(Job::getUid).collect(Collectors.toCollection(TreeSet::new));
        for (PendingJobs.Entry entry : pending.entries()) {
            Job job = entry.job();
            long until = JobFacts.queuedSince(job) + reserveAfter;
            if (until <= calendar.now()
                    || !lacking.computeIfAbsent(
                            List.of(
                                    entry.limited(),
                                    holders.contains(job.getUid())
                                            ? job.getUid()
                                            : job.getSpec().getPriority()),
                            first -> lacksResources(entry, open))
                    || hasReservation(job, open)) {
                continue;
            }
            List<String> path = tracker.tree().path(job.getTenant());
            long limit = JobFacts.shortestLimit(job);
            Place place = new Place(
                    job.getTenant(),
                    entry.requests().nodes(tracker),
                    entry.requests().key.channel(),
                    calendar.closedTo(path, limit, entry.requests().key.needs()));
            AwaitedNodes known = byPlace.get(place);
            if ((known == null
                            || tracker.rules().priority(job) > tracker.rules().priority(known.job()))
                    && fits.computeIfAbsent(
                            List.of(entry.requests(), place.closed()),
                            first -> planner.probeOutside(entry, place.closed()))) {
                Predicate<String> nodes = tracker.eligibleNodes()
                        .contains(place.nodes())
                        .and(node -> place.channel().isInDomain(tracker.spec(node)))
                        .and(node -> place.closed().stream().noneMatch(window -> window.hasNode(node)));
                byPlace.put(place, new AwaitedNodes(job, nodes, Math.min(until, calendar.nextClosing(path, limit))));
            }
        }
        return List.copyOf(byPlace.values());
    }

    /** An element also stands for those of its array that are not created yet, which have none. */
    private static boolean hasReservation(Job job, OpenNodes open) {
        ClusterState state = open.tracker().state();
        return open.reservations().has(job.getUid())
                && !NextElements.follow(
                        state,
                        job,
                        job.getUid()::equals,
                        open.calendar().now() - state.meta().getWallOffsetMillis());
    }

    private static boolean lacksResources(PendingJobs.Entry entry, OpenNodes open) {
        SearchFailure failure = entry.requests().lastFailure;
        Predicate<SearchFailure> byLaterJobs = exceeded -> exceeded.countsJobsAhead() && hasQuota(entry, open);
        return failure != null
                && entry.limited().failure().stream().allMatch(byLaterJobs)
                && (failure.is(WaitCode.WAIT_CODE_RESOURCES) || byLaterJobs.test(failure));
    }

    /** Backfill tries a job again, and then also counts the quota and the class limits that are reserved for jobs behind it. */
    private static boolean hasQuota(PendingJobs.Entry entry, OpenNodes open) {
        UsageTracker tracker = open.tracker();
        return open.forPreemptionBy(entry.job(), 0)
                .withReservedQuota(Claimant.starting(tracker, entry), tracker.usage())
                .violation(entry.accounts(), entry.requests().request(tracker))
                .isEmpty();
    }
}
