package io.surestate.scheduler.queue;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The queue of pending jobs under one order and backfill rule, for servers and simulator alike. A pass starts what can
 * start now; it is linear in the groups of pending jobs, and in the jobs that the capacity does not skip. Not thread-safe. All times
 * have one unit: seconds, unless the caller sets its own starvation limit.
 */
public final class JobQueue {
    private static final Comparator<String> EQUAL_SHARES = Comparator.comparingInt(tenant -> 0);
    /** Small jobs may pass overdue ones for this fraction of the starvation limit after an overdue job started. */
    private static final long PASSING_DIVISOR = 36;
    /** One pass predicts at most this many of a user's jobs again. They take turns. */
    private static final int REPREDICTED_MAX = 1_024;

    /** No capacity skips the jobs of this group. */
    public static final Object NO_GROUP = new Object();

    /** A capacity without nodes is one part. */
    public static final Supplier<BitSet> ONE_PART = () -> BitSet.valueOf(new long[] {1});

    private final QueueOrder order;
    private final Backfill backfill;
    private final Prediction prediction;
    private final RunHistory history;

    private final TreeMap<Integer, Map<String, TenantQueue>> byPriority = new TreeMap<>(Comparator.reverseOrder());
    private final Map<Long, SortedJob> byId = new LinkedHashMap<>();
    private final WaitingSizes sizes = new WaitingSizes();
    /** Holds, for each user, the jobs whose position depends on that user's history. */
    private final Map<Integer, Set<SortedJob>> byUser = new LinkedHashMap<>();

    private final Set<Integer> usersWithNewHistory = new LinkedHashSet<>();
    private long starvationLimit;
    private long passes;
    private long offers;
    private Optional<Head> fixedHead = Optional.empty();

    /** The first job of its part that does not fit and has a reservation. */
    private record Head(SortedJob entry, Reservation reservation) {}

    public JobQueue(QueueOrder order, Backfill backfill) {
        this(order, backfill, new RunHistory());
    }

    public JobQueue(QueueOrder order, Backfill backfill, RunHistory history) {
        this.order = order;
        this.backfill = backfill;
        this.history = history;
        this.prediction = order.prediction() == Prediction.NONE ? backfill.prediction() : order.prediction();
        this.starvationLimit = order.guardSeconds();
    }

    /** Sets the wait after which a job is overdue. Overdue jobs go first, oldest first. */
    public void setStarvationLimit(long limit) {
        starvationLimit = limit;
    }

    public int size() {
        return byId.size();
    }

    /** Counts the jobs that all passes have looked at. */
    public long offers() {
        return offers;
    }

    /** Enqueues a job and predicts its run time. */
    public void add(QueuedJob job) {
        add(job, NO_GROUP, ONE_PART, false);
    }

    /**
     * Enqueues a job with others that a capacity can judge together, by {@link Capacity#skipped}.
     *
     * @param nodes gives the nodes that it could ever use, and is equal for the jobs of one group
     * @param keepsItsTurn whether it and the earlier jobs of its line go in the order of their arrival. A job needs that
     *     if its nodes come free together only while they are reserved, since each smaller job would take its reservation
     */
    public void add(QueuedJob job, Object group, Supplier<BitSet> nodes, boolean keepsItsTurn) {
        SortedJob entry = new SortedJob(job, group, nodes, keepsItsTurn);
        byId.put(job.id(), entry);
        predict(entry, prediction == Prediction.NONE ? job.predicted() : history.predict(prediction, job));
        queueOf(job).add(entry);
        if (prediction == Prediction.MEDIAN_RATIO && job.hasUser() && job.hasLimit()) {
            byUser.computeIfAbsent(job.user(), absent -> new LinkedHashSet<>()).add(entry);
        }
    }

    /** Removes a job if it is pending. */
    public void remove(long id) {
        SortedJob entry = byId.remove(id);
        if (entry == null) {
            return;
        }
        QueuedJob job = entry.job;
        queueOf(job).remove(entry);
        if (!entry.started) {
            sizes.remove(job.processors(), job.predicted());
        }
        Map<String, TenantQueue> tenants = Objects.requireNonNull(byPriority.get(job.priority()));
        if (queueOf(job).isEmpty()) {
            tenants.remove(job.share());
        }
        if (tenants.isEmpty()) {
            byPriority.remove(job.priority());
        }
        Set<SortedJob> ofUser = byUser.get(job.user());
        if (ofUser != null && ofUser.remove(entry) && ofUser.isEmpty()) {
            byUser.remove(job.user());
            usersWithNewHistory.remove(job.user());
        }
        fixedHead = fixedHead.filter(head -> head.entry().job.id() != id);
    }

    /** Learns from a job that ended after running for {@code ran}. */
    public void ended(QueuedJob job, long ran) {
        if (prediction != Prediction.NONE) {
            history.ended(job, ran);
            if (byUser.containsKey(job.user())) {
                usersWithNewHistory.add(job.user());
            }
        }
    }

    /** Has all jobs predicted again. Call it after changing the history from outside. */
    public void historyChanged() {
        usersWithNewHistory.addAll(byUser.keySet());
    }

    /** Runs a pass without fair share. */
    public List<QueuedJob> pass(long now, Capacity capacity) {
        return pass(now, capacity, EQUAL_SHARES);
    }

    /**
     * Starts the jobs that may start now, and returns them in that order. Each has been taken from {@code capacity}.
     *
     * @param fairShare orders the shares of jobs; it may change with each job that is taken
     */
    public List<QueuedJob> pass(long now, Capacity capacity, Comparator<String> fairShare) {
        passes++;
        usersWithNewHistory.forEach(this::predictAnew);
        usersWithNewHistory.clear();
        List<QueuedJob> started = new ArrayList<>();
        List<Head> heads = startInOrder(now, capacity, fairShare, started);
        if (!heads.isEmpty() && backfill != Backfill.NONE) {
            backfill(heads, now, capacity, fairShare, started);
        }
        started.forEach(job -> remove(job.id()));
        return started;
    }

    /** Goes through the queue until each part of the capacity has a head, and returns those. */
    private List<Head> startInOrder(
            long now, Capacity capacity, Comparator<String> fairShare, List<QueuedJob> started) {
        if (fixedHead.isPresent()) {
            if (!capacity.tryPlace(fixedHead.get().entry().job)) {
                return List.of(fixedHead.get());
            }
            start(fixedHead.get().entry(), now, capacity, started);
            fixedHead = Optional.empty();
        }
        long overdueBefore = overdueBefore(now);
        QueueCursor cursor = inOrder(
                now,
                fairShare,
                queue -> queue.withPassing(
                        overdueBefore,
                        now - starvationLimit / PASSING_DIVISOR,
                        passes,
                        entry -> capacity.skipped(entry.group)));
        List<Head> heads = new ArrayList<>();
        for (SortedJob entry = cursor.next(); entry != null && capacity.acceptsMore(); entry = cursor.next()) {
            boolean passing = entry.passingIn == passes;
            entry.passingIn = 0;
            if (entry.started || capacity.awaitsBackfill(entry.job)) {
                continue;
            }
            offers++;
            if (capacity.tryPlace(entry.job)) {
                start(entry, now, capacity, started);
                queueOf(entry.job).started(entry, passing, entry.job.submitted() < overdueBefore, now);
                cursor.reorder();
                continue;
            }
            // A wrong prediction may delay a job only until it is overdue.
            boolean tentative = order.prediction() != Prediction.NONE
                    && backfill.usesSpare()
                    && entry.job.submitted() >= overdueBefore;
            Optional<Reservation> reservation =
                    passing ? Optional.empty() : capacity.reserve(entry.job, now, tentative);
            if (reservation.isPresent()) {
                heads.add(new Head(entry, reservation.get()));
                fixedHead = backfill.headStays() ? Optional.of(heads.get(0)) : Optional.empty();
                if (!capacity.hasPartWithoutHead()) {
                    break;
                }
            }
        }
        return Collections.unmodifiableList(heads);
    }

    private void backfill(
            List<Head> heads, long now, Capacity capacity, Comparator<String> fairShare, List<QueuedJob> started) {
        Reservation reservation = heads.get(0).reservation();
        List<SortedJob> reserving = heads.stream().map(Head::entry).toList();
        boolean more = reservation.admitsAny(sizes, now, backfill.usesSpare());
        if (!more) {
            return;
        }
        capacity.beginBackfill();
        QueueCursor cursor = new QueueCursor(
                byPriority.values(),
                queue -> queue.inBackfillOrder(entry -> capacity.skipped(entry.group)),
                Long.MIN_VALUE,
                fairShare,
                SortedJob.BY_BACKFILL);
        for (SortedJob entry = cursor.next(); entry != null && more && capacity.acceptsMore(); entry = cursor.next()) {
            QueuedJob job = entry.job;
            offers++;
            if (!entry.started
                    && !reserving.contains(entry)
                    && reservation.admits(job, now, backfill.usesSpare())
                    && capacity.tryPlace(job)) {
                reservation.started(job, now);
                start(entry, now, capacity, started);
                cursor.reorder();
                more = reservation.admitsAny(sizes, now, backfill.usesSpare());
            }
        }
    }

    private void start(SortedJob entry, long now, Capacity capacity, List<QueuedJob> started) {
        capacity.take(entry.job, now);
        sizes.remove(entry.job.processors(), entry.job.predicted());
        entry.started = true;
        started.add(entry.job);
    }

    /**
     * Visits the jobs in queue order.
     *
     * @param reordered the number of first jobs for which the visitor may change the shares
     */
    public void visit(long now, Comparator<String> fairShare, int reordered, Consumer<QueuedJob> visitor) {
        QueueCursor cursor = inOrder(now, fairShare, queue -> queue.inOrder(overdueBefore(now), _ -> JobRange.NONE));
        int visited = 0;
        for (SortedJob entry = cursor.next(); entry != null; entry = cursor.next()) {
            visitor.accept(entry.job);
            if (++visited <= reordered) {
                cursor.reorder();
            }
        }
    }

    /**
     * Offers the jobs of some tenants in queue order, and leaves them in the queue.
     *
     * @param fairShare may change with each job that the visitor takes
     */
    public void offer(long now, Comparator<String> fairShare, Predicate<String> tenants, QueueVisitor visitor) {
        QueueCursor cursor = inOrder(
                now,
                fairShare,
                queue -> tenants.test(queue.tenant)
                        ? queue.inOrder(overdueBefore(now), entry -> visitor.skipped(entry.group, entry.job.priority()))
                        : JobCursor.of(List.of()));
        for (SortedJob entry = cursor.next(); entry != null && visitor.acceptsMore(); entry = cursor.next()) {
            if (visitor.take(entry.job)) {
                cursor.reorder();
            }
        }
    }

    /** Returns the first jobs of each of these tenants at each priority, highest priority first. */
    public List<QueuedJob> firstOf(Predicate<String> tenants, int each, long now) {
        List<QueuedJob> first = new ArrayList<>();
        byPriority.values().stream()
                .flatMap(queues -> queues.values().stream())
                .filter(queue -> tenants.test(queue.tenant))
                .forEach(queue -> queue.inOrder(overdueBefore(now), any -> JobRange.NONE)
                        .take(each)
                        .forEach(entry -> first.add(entry.job)));
        return first;
    }

    private QueueCursor inOrder(long now, Comparator<String> fairShare, Function<TenantQueue, JobCursor> jobs) {
        return new QueueCursor(byPriority.values(), jobs, overdueBefore(now), fairShare, SortedJob.BY_ORDER);
    }

    private long overdueBefore(long now) {
        return starvationLimit == Long.MAX_VALUE ? Long.MIN_VALUE : now - starvationLimit;
    }

    private void predictAnew(int user) {
        Set<SortedJob> ofUser = byUser.getOrDefault(user, Set.of());
        Map<List<Long>, Long> predictions = new LinkedHashMap<>();
        for (SortedJob entry : ofUser.stream().limit(REPREDICTED_MAX).toList()) {
            QueuedJob job = entry.job;
            long predicted = predictions.computeIfAbsent(
                    List.of((long) job.kind(), job.requested()), same -> history.predict(prediction, job));
            if (predicted != job.predicted()) {
                sizes.remove(job.processors(), job.predicted());
                queueOf(job).resort(entry, () -> predict(entry, predicted));
            }
            ofUser.remove(entry);
            ofUser.add(entry);
        }
    }

    private void predict(SortedJob entry, long predicted) {
        entry.job = entry.job.withPredicted(predicted);
        entry.orderKey = order.key(entry.job);
        entry.backfillKey = backfill.key(order, entry.job);
        sizes.add(entry.job.processors(), entry.job.predicted());
    }

    private TenantQueue queueOf(QueuedJob job) {
        return byPriority
                .computeIfAbsent(job.priority(), absent -> new TreeMap<>())
                .computeIfAbsent(job.share(), share -> new TenantQueue(job.tenant(), share, backfill == Backfill.EASY));
    }
}
