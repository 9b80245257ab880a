package io.surestate.scheduler.cluster;

import io.surestate.api.quota.ClassLimit;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.memory.Dependency;
import io.surestate.scheduler.cluster.memory.Key;
import io.surestate.scheduler.cluster.memory.Memory;
import io.surestate.scheduler.cluster.pending.Feasibility;
import io.surestate.scheduler.cluster.pending.LimitedRequest;
import io.surestate.scheduler.cluster.pending.RequestClass;
import io.surestate.scheduler.cluster.pending.SearchFailure;
import io.surestate.scheduler.cluster.usage.QuotaPlacer;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.queue.JobRange;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.tenant.TenantUsage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Knows which queued jobs cannot start in one {@link SchedulingPass}, from the failures that this or an earlier pass has left in the
 * {@link Memory}. The queue skips those, so that a pass costs time for each {@link LimitedRequest} and not for each job. Single use.
 */
final class BlockedJobs {
    private static final int FAILURES_PER_CLASS_MAX = 16;

    /** A job that has found no room finds none until something is released. */
    private static final Key<RequestClass, Map<Restrictions, SearchFailure>> NO_ROOM = new Key<>(Dependency.RELEASES);

    /** Under a maximum quota or a shortage of IMEX channels, a start can change what a job lacks. */
    private static final Key<RequestClass, Map<Restrictions, SearchFailure>> NO_ROOM_OR_QUOTA =
            new Key<>(Dependency.STARTS);

    private static final Key<LimitedRequest, LimitCheck> CLASS_LIMITS = new Key<>(Dependency.STARTS);

    /**
     * Identifies what is not open to a job.
     *
     * @param backfill identifies the backfill reservations that bind it, or is 0
     * @param quota identifies the jobs for which quota is reserved
     */
    record Restrictions(List<String> windows, long backfill, long quota) {
        /** A pass compares these for every request, and a record's own methods are slow until they are compiled. */
        @Override
        public boolean equals(Object other) {
            return other instanceof Restrictions same
                    && backfill == same.backfill
                    && quota == same.quota
                    && windows.equals(same.windows);
        }

        @Override
        public int hashCode() {
            return Long.hashCode(31 * backfill + quota) + (windows.isEmpty() ? 0 : windows.hashCode());
        }
    }

    /** @param behind identifies what was reserved for other jobs under the limits, and is 0 if nothing was */
    private record LimitCheck(boolean exceeded, long behind) {}

    private final PassParts parts;
    private final UsageTracker tracker;
    private final Memory memory;
    private final TenantUsage quota;
    private final PassReservations reservations;
    private final OpenNodes open;
    private final long now;
    private final boolean lacksChannels;

    /** @param quota is the usage as the pass sees it */
    BlockedJobs(PassParts parts, OpenNodes open, TenantUsage quota, PassReservations reservations) {
        this.parts = parts;
        this.tracker = parts.tracker();
        this.memory = tracker.memory();
        this.quota = quota;
        this.reservations = reservations;
        this.open = open;
        this.now = open.calendar().now();
        this.lacksChannels = tracker.imex().exists(tracker.state());
    }

    Restrictions restrictions(RequestClass requests, QueuedJob job) {
        return restrictions(requests, job.requested(), job.predicted());
    }

    private Restrictions restrictions(RequestClass requests, long limit, long predicted) {
        long backfill = 0;
        for (PassReservations.Head head : reservations.headsOf(requests)) {
            backfill = head.reservation().lendsTo(limit, predicted, now)
                    ? backfill
                    : Fingerprints.with(backfill, head.key());
        }
        return new Restrictions(Window.names(open.closedTo(requests, limit)), backfill, reservations.quotaKey());
    }

    private Key<RequestClass, Map<Restrictions, SearchFailure>> failures(RequestClass requests) {
        return lacksChannels || requests.hasMaximum(tracker) ? NO_ROOM_OR_QUOTA : NO_ROOM;
    }

    /** Records a failed search. */
    void failed(RequestClass requests, Restrictions restrictions, SearchFailure failure) {
        Map<Restrictions, SearchFailure> known = memory.get(failures(requests), requests, LinkedHashMap::new);
        if (known.size() >= FAILURES_PER_CLASS_MAX) {
            known.clear();
        }
        known.put(restrictions, failure);
        requests.failed(failure);
    }

    /** Returns the known failure of the class under these restrictions. */
    Optional<SearchFailure> failure(RequestClass requests, Restrictions restrictions) {
        return memory.find(failures(requests), requests).map(known -> known.get(restrictions));
    }

    boolean isInfeasible(RequestClass requests) {
        return Feasibility.isKnownInfeasible(tracker, requests);
    }

    /** Returns whether the class is known not to fit under these restrictions. */
    boolean isBlocked(RequestClass requests, Restrictions restrictions) {
        return isInfeasible(requests) || failure(requests, restrictions).isPresent();
    }

    /** Returns whether even the class's job with the shortest time limit is known not to fit. */
    boolean isBlocked(RequestClass requests) {
        return isBlocked(requests, restrictions(requests, requests.shortestLimit(), 1));
    }

    /** Returns whether a class limit holds these jobs back. */
    boolean isHeldBack(LimitedRequest limited) {
        if (!limited.accounts().limits().isEmpty() && knownCheck(limited).isEmpty()) {
            RequestClass requests = limited.requests();
            Quantities least = requests.grant(tracker).least();
            // Tasks that may share their nodes count them only once they are placed.
            boolean ownNodes = requests.traits.needs().getGroupsList().stream().allMatch(TaskGroup::getExclusive);
            checked(
                    limited,
                    quota.classViolation(limited.accounts(), ownNodes ? least : ClassLimit.withoutNodes(least)));
        }
        return limited.failure().isPresent();
    }

    /** Records whether these jobs exceed a class limit, which may have shown only in a placement. */
    void checked(LimitedRequest limited, Optional<TenantUsage.Violation> violation) {
        long behind = reservations.limitKey(limited.accounts());
        memory.put(CLASS_LIMITS, limited, new LimitCheck(violation.isPresent(), behind));
        limited.tried(violation.map(exceeded -> SearchFailure.exceeding(
                exceeded,
                behind != 0
                        && tracker.usage().account(exceeded.holder()).clamped(exceeded.resource()) != exceeded.used(),
                SearchFailure.Limits.NONE)));
    }

    /** A limit that is exceeded while nothing is reserved under it stays so whatever is. */
    private Optional<LimitCheck> knownCheck(LimitedRequest limited) {
        return memory.find(CLASS_LIMITS, limited)
                .filter(check -> (check.exceeded() && check.behind() == 0)
                        || check.behind() == reservations.limitKey(limited.accounts()));
    }

    /**
     * Returns the test for those of these jobs that the pass would turn down without any effect.
     *
     * @param backfills whether they are behind a head, and so reserve nothing
     */
    Predicate<JobRange> skipped(LimitedRequest limited, boolean backfills) {
        RequestClass requests = limited.requests();
        if (!limited.accounts().limits().isEmpty()) {
            Optional<LimitCheck> check = knownCheck(limited);
            if (check.filter(LimitCheck::exceeded).isPresent()) {
                return backfills ? JobRange.ALL : heldBack(limited, check.get());
            }
            // A later start may fill their limit. One of them may then reserve its part, and preemption depends on an
            // offer to notice it.
            if (check.isEmpty()
                    || !(backfills || reservations.hasAllLimits(limited.accounts()))
                    || mayPreempt(requests.tenant())) {
                return JobRange.NONE;
            }
        }
        boolean failed = memory.find(failures(requests), requests).isPresent();
        if (isInfeasible(requests)
                || ((backfills || !failed)
                        && parts.budget().exceeded()
                        && !parts.budget().allows(requests))) {
            return JobRange.ALL;
        }
        if (!failed) {
            return JobRange.NONE;
        }
        return backfills ? blocked(requests) : range -> isOverQuota(requests, range);
    }

    /** Before there is a head, a job that a class limit holds back may still reserve its part of that limit. */
    private Predicate<JobRange> heldBack(LimitedRequest limited, LimitCheck check) {
        if (check.behind() != 0 && !reservations.hasAllLimits(limited.accounts())) {
            // A further reservation would have its limits checked again.
            return JobRange.NONE;
        }
        return reservations.isReservable(limited.violation().orElseThrow())
                ? range -> parts.heads().isTooEarlyForLimits(range.submittedMin(), now)
                : JobRange.ALL;
    }

    private boolean mayPreempt(String tenant) {
        return tracker.rules().hasPreemption()
                || tracker.tree().ancestry(tenant).stream()
                        .anyMatch(member -> !member.guaranteed().isEmpty()
                                || member.tenant().getPreemptLowerPriority());
    }

    /** Returns a test of whether all jobs of the class within a range are known not to fit. */
    private Predicate<JobRange> blocked(RequestClass requests) {
        List<PassReservations.Head> heads = reservations.headsOf(requests);
        if (!open.calendar().windows().isEmpty() || heads.size() > 1) {
            return range -> {
                Restrictions shortest = shortest(requests, range);
                Restrictions longest = longest(requests, range);
                return shortest.windows().equals(longest.windows())
                        && (heads.size() <= 1 || shortest.backfill() == longest.backfill())
                        && isBlocked(requests, shortest)
                        && isBlocked(requests, longest);
            };
        }
        // With one head and no windows there are only two kinds of restrictions, so each is looked up once.
        boolean ifLent = isBlocked(requests, new Restrictions(List.of(), 0, reservations.quotaKey()));
        boolean ifBehind = heads.isEmpty()
                ? ifLent
                : isBlocked(requests, new Restrictions(List.of(), heads.get(0).key(), reservations.quotaKey()));
        if (ifLent == ifBehind) {
            return ifLent ? JobRange.ALL : JobRange.NONE;
        }
        BackfillReservation head = heads.get(0).reservation();
        return ifLent
                ? range -> head.lendsTo(range.requestedMax(), range.predictedMax(), now)
                : range -> !head.lendsTo(range.requestedMin(), range.predictedMin(), now);
    }

    /** Returns whether the jobs exceed their tenant's maximum, and none of them would reserve quota. */
    private boolean isOverQuota(RequestClass requests, JobRange range) {
        Restrictions shortest = shortest(requests, range);
        return shortest.equals(longest(requests, range))
                && failure(requests, shortest)
                        .flatMap(SearchFailure::violation)
                        // A violation that shows only in a placement may give way to a lack of nodes.
                        .filter(violation -> !requests.exclusive && !QuotaPlacer.isDeviceClass(violation.resource()))
                        .filter(violation -> hasAllQuotas(requests.tenant())
                                || parts.heads().isTooEarlyForQuota(requests, range.submittedMin(), now))
                        .isPresent();
    }

    /** Further reservations may make a job exceed another of the maxima above it. */
    private boolean hasAllQuotas(String tenant) {
        return tracker.tree().ancestry(tenant).stream()
                .allMatch(member -> member.max().isEmpty() || reservations.hasQuota(member.name()));
    }

    private Restrictions shortest(RequestClass requests, JobRange range) {
        return restrictions(requests, range.requestedMin(), range.predictedMin());
    }

    private Restrictions longest(RequestClass requests, JobRange range) {
        return restrictions(requests, range.requestedMax(), range.predictedMax());
    }
}
