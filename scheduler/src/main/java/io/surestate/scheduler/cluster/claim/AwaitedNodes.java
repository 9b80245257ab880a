package io.surestate.scheduler.cluster.claim;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.WaitCode;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.pending.Feasibility;
import io.surestate.scheduler.cluster.pending.LimitedRequest;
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
import java.util.Optional;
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

    /** Jobs that agree in this lack the same. One for which something is reserved is like no other. */
    private record Rank(LimitedRequest limited, int priority, Optional<String> holder) {}

    /** Returns them once for each tenant and set of nodes, each with the job of the highest priority that waits there. */
    public static List<AwaitedNodes> of(PendingJobs pending, Feasibility feasibility, OpenNodes open) {
        UsageTracker tracker = open.tracker();
        Set<String> holders = open.holders().map(Job::getUid).collect(Collectors.toCollection(TreeSet::new));
        Map<Rank, Boolean> lacking = new LinkedHashMap<>();
        Map<Place, AwaitedNodes> byPlace = new LinkedHashMap<>();
        for (PendingJobs.Entry entry : pending.entries()) {
            Job job = entry.job();
            long reservableAt = JobFacts.queuedSince(job)
                    + tracker.state().meta().getSettings().getKeepRoomAfterMillis();
            if (reservableAt <= open.calendar().now() || hasReservation(job, open)) {
                continue;
            }
            Rank rank = new Rank(
                    entry.limited(),
                    job.getSpec().getPriority(),
                    Optional.of(job.getUid()).filter(holders::contains));
            if (!lacking.computeIfAbsent(rank, first -> lacksResources(entry, open))) {
                continue;
            }
            long limit = JobFacts.shortestLimit(job);
            Place place = new Place(
                    job.getTenant(),
                    entry.requests().nodes(tracker),
                    entry.requests().traits.channel(),
                    open.closedTo(entry.requests(), limit));
            AwaitedNodes known = byPlace.get(place);
            boolean outranks = known == null
                    || tracker.rules().priority(job) > tracker.rules().priority(known.job());
            if (outranks && feasibility.fitsOutside(entry, place.closed())) {
                Predicate<String> nodes = tracker.eligibleNodes()
                        .contains(place.nodes())
                        .and(node -> place.channel().isInDomain(tracker.spec(node)))
                        .and(node -> place.closed().stream().noneMatch(window -> window.hasNode(node)));
                byPlace.put(
                        place,
                        new AwaitedNodes(job, nodes, Math.min(reservableAt, open.nextClosing(job.getTenant(), limit))));
            }
        }
        return List.copyOf(byPlace.values());
    }

    /** An element also stands for those of its array that are not created yet, which have none. */
    private static boolean hasReservation(Job job, OpenNodes open) {
        ClusterState state = open.tracker().state();
        return open.reservations().has(job.getUid())
                && !NextElements.follow(
                        state, job, job.getUid()::equals, open.now().millis());
    }

    private static boolean lacksResources(PendingJobs.Entry entry, OpenNodes open) {

        Predicate<SearchFailure> byLaterJobs = exceeded -> exceeded.countsJobsAhead() && hasQuota(entry, open);
        return entry.limited().failure().stream().allMatch(byLaterJobs)
                && entry.requests()
                        .lastFailure()
                        .filter(byLaterJobs.or(failure -> failure.is(WaitCode.WAIT_CODE_RESOURCES)))
                        .isPresent();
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
