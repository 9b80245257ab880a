package io.surestate.scheduler.cluster.claim;

import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Task;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.memory.Change;
import io.surestate.scheduler.cluster.pending.DomainWait;
import io.surestate.scheduler.cluster.pending.RequestClass;
import io.surestate.scheduler.cluster.usage.QuotaPlacer;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.filter.NamedChannelFilter;
import io.surestate.scheduler.filter.ReservationFilter;
import io.surestate.scheduler.jobclass.ClassRules;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Says what a queued job or a {@link Claimant} may use, given the advance reservations and what is kept for queued jobs. A start yields to all that the
 * pass has reserved ahead of it. Growth and a migration yield to the jobs of at least their priority, and a restart, whose other nodes are idle
 * meanwhile, only to those of a higher one. Valid for one plan.
 *
 * @param quota is what the last pass has reserved of quotas and class limits
 * @param awaited binds only growth
 */
public record OpenNodes(
        UsageTracker tracker,
        ReservationCalendar calendar,
        BackfillReservations reservations,
        List<ReservedQuota> quota,
        List<AwaitedNodes> awaited) {
    /** What is kept for one queued job, as far as it matters to others. */
    public record Kept(String uid, int priority, Reserved reserved, OptionalLong until) {}

    /** Returns what the advance reservations leave open at this timestamp. */
    public static OpenNodes at(UsageTracker tracker, long timestamp) {
        return new OpenNodes(tracker, tracker.calendar(timestamp), BackfillReservations.NONE, List.of(), List.of());
    }

    public ClusterTime now() {
        return ClusterTime.at(calendar.now(), tracker.state());
    }

    public OpenNodes withReservations(BackfillReservations others) {
        return new OpenNodes(tracker, calendar, others, quota, awaited);
    }

    /** Returns the nodes outside these windows and backfill reservations. */
    public static NodeScope outside(List<Window> closed, BackfillReservations binding) {
        return NodeScope.outside(closed).without(binding.reserved());
    }

    public OpenNodes withAwaited(List<AwaitedNodes> nodes) {
        return new OpenNodes(tracker, calendar, reservations, quota, nodes);
    }

    /** Returns what is open once the job with this uid has started. */
    public OpenNodes without(String uid) {
        return keptFor(holder -> !holder.getUid().equals(uid));
    }

    /** Returns what is open to a job that passes all queued ones. */
    public OpenNodes beforeTheQueue() {
        return keptFor(holder -> false);
    }

    /**
     * Returns what is open to a job that preempts, which passes the queued jobs of a lower priority.
     *
     * @param level the depth of the tenant whose guarantee covers the job, or 0. It overrides what is kept for the jobs that this guarantee
     * does not cover, because they are outside that tenant or would borrow
     */
    public OpenNodes forPreemptionBy(Job job, int level) {
        ClassRules rules = tracker.rules();
        return keptFor(holder -> rules.priority(holder) >= rules.priority(job)
                && (level == 0
                        || (level <= tracker.tree().commonDepth(job.getTenant(), holder.getTenant())
                                && hasRoomAt(level, holder))));
    }

    private boolean hasRoomAt(int level, Job holder) {
        Quantities request = JobFacts.request(tracker.state(), tracker.meter(), holder.getSpec());
        return new GuaranteedQuota(tracker)
                .levelsWithRoom(holder, request).stream().anyMatch(own -> own >= level);
    }

    /** Returns what is equal as long as the same things are kept for the same queued jobs. */
    public List<Kept> kept() {
        List<Kept> kept = new ArrayList<>();
        reservations.all().forEach(one -> kept.add(kept(one.job(), one.reserved(), one.start())));
        quota.forEach(one -> kept.add(kept(one.job(), Reserved.NOTHING, OptionalLong.empty())));
        awaited.forEach(one -> kept.add(kept(one.job(), Reserved.NOTHING, OptionalLong.of(one.untilMillis()))));
        return kept;
    }

    private Kept kept(Job holder, Reserved reserved, OptionalLong until) {
        return new Kept(holder.getUid(), tracker.rules().priority(holder), reserved, until);
    }

    /** Returns the queued jobs for which nodes or quota are reserved. */
    public Stream<Job> holders() {
        return Stream.concat(
                reservations.all().stream().map(BackfillReservation::job),
                quota.stream().map(ReservedQuota::job));
    }

    private OpenNodes keptFor(Predicate<Job> holders) {
        return new OpenNodes(
                tracker,
                calendar,
                reservations.filter(one -> holders.test(one.job())),
                quota.stream().filter(one -> holders.test(one.job())).toList(),
                awaited.stream().filter(one -> holders.test(one.job())).toList());
    }

    /** Returns the nodes and the cluster-wide resources that it may use. */
    public NodeScope scope(Claimant claimant) {
        ClusterState state = tracker.state();
        NodeScope scope = outside(closedTo(claimant), binding(claimant));
        if (claimant.kind() == Claimant.Kind.START) {
            return tracker.imex().narrow(state, claimant.job(), scope);
        }
        JobEntry entry = state.job(claimant.job().getUid()).orElseThrow();
        scope = tracker.imex().narrowForGrowth(state, entry, scope);
        if (claimant.kind() != Claimant.Kind.GROWTH) {
            return scope;
        }
        for (AwaitedNodes kept : awaited) {
            scope = yields(claimant, kept.job()) ? scope.filter(kept.nodes().negate()) : scope;
        }
        return withinDomainWait(entry, scope);
    }

    /** Returns its {@link #scope} without the nodes of these windows. */
    public NodeScope scopeOutside(List<Window> avoided, Claimant claimant) {
        return avoided.isEmpty() ? scope(claimant) : scope(claimant).with(new ReservationFilter(avoided));
    }

    /** Returns a test that passes for all nodes of its {@link #scope} that could hold one of its tasks, and for few others. */
    public Predicate<String> usable(Claimant claimant) {
        Predicate<String> anywhere = tracker.eligibleNodes()
                .contains(tracker.eligibleNodes().of(claimant.gang().variants()));
        NamedChannelFilter channel = claimant.gang().avoided().channel();
        Predicate<String> eligible =
                channel.domain().isEmpty() ? anywhere : anywhere.and(node -> channel.isInDomain(tracker.spec(node)));
        List<Window> closed = closedTo(claimant);
        Set<String> reserved = binding(claimant).reserved().nodes();
        return closed.isEmpty() && reserved.isEmpty()
                ? eligible
                : eligible.and(
                        node -> !reserved.contains(node) && closed.stream().noneMatch(window -> window.hasNode(node)));
    }

    /** Returns an overlay of this usage with the quota that it must leave to queued jobs. One that has some reserved is ahead of the later ones. */
    public TenantUsage withReservedQuota(Claimant claimant, TenantUsage usage) {
        TenantUsage overlay = usage.overlay();
        quota.stream()
                .takeWhile(one -> claimant.kind() != Claimant.Kind.START || yields(claimant, one.job()))
                .filter(one -> yields(claimant, one.job()))
                .forEach(one -> one.addTo(overlay));
        return overlay;
    }

    /** Returns the shortest time limit with which a queued job would be kept off as much as this one is. */
    public long sameFromMillis(Claimant claimant) {
        long overrun = claimant.millis() - claimant.predicted();
        return LongStream.concat(
                        closedTo(claimant).stream().mapToLong(Window::start),
                        binding(claimant).all().stream()
                                .flatMapToLong(one ->
                                        one.start().stream().map(start -> one.tentative() ? start + overrun : start)))
                .map(start -> Math.min(claimant.millis(), start - calendar.now() + 1))
                .reduce(0, Math::max);
    }

    /** Returns the windows that a tenant's job may not use if it starts now and runs for so long. */
    public List<Window> closedTo(String tenant, long millis) {
        return calendar.windows().isEmpty()
                ? List.of()
                : calendar.closedTo(tracker.tree().path(tenant), millis);
    }

    /** Returns the same for a queued job, to which a pre-allocation may yield. */
    public List<Window> closedTo(RequestClass requests, long millis) {
        return closedTo(requests.tenant(), millis, requests.traits.needs());
    }

    public List<Window> closedTo(String tenant, long millis, JobSpec needs) {
        List<Window> closed = closedTo(tenant, millis);
        return closed.isEmpty()
                ? closed
                : closed.stream()
                        .filter(window -> !window.yieldsTo().contains(needs))
                        .toList();
    }

    /** Returns the timestamp at which a further window is next closed to such a job, or {@link Long#MAX_VALUE}. */
    public long nextClosing(String tenant, long millis) {
        return calendar.nextClosing(tracker.tree().path(tenant), millis);
    }

    /** Returns the windows that have begun and admit the tenant. */
    public List<Window> activeFor(String tenant) {
        return calendar.windows().isEmpty()
                ? List.of()
                : calendar.active().stream()
                        .filter(window -> window.admits(tracker.tree().path(tenant)))
                        .toList();
    }

    /** Returns the backfill reservations that a queued job may use, because it ends in time. */
    public BackfillReservations lentTo(QueuedJob job) {
        return reservations.filter(one -> one.lendsTo(job.requested(), job.predicted(), calendar.now()));
    }

    /** Returns those that it may not use. */
    public BackfillReservations binding(QueuedJob job) {
        return reservations.filter(one -> !one.lendsTo(job.requested(), job.predicted(), calendar.now()));
    }

    /** Returns the nodes and the cluster-wide resources that a queued job may use. */
    public NodeScope scope(RequestClass requests, QueuedJob job) {
        return outside(closedTo(requests, job.requested()), binding(job));
    }

    private List<Window> closedTo(Claimant claimant) {
        if (calendar.windows().isEmpty()) {
            return List.of();
        }
        Job job = claimant.job();
        return switch (claimant.kind()) {
            case START -> closedTo(job.getTenant(), claimant.millis(), JobFacts.needs(JobFacts.toPlace(job)));
            case GROWTH -> closedTo(job.getTenant(), claimant.millis());
            case RESTART, MIGRATION -> {
                List<Window> ahead = windowsAhead(job);
                yield closedTo(job.getTenant(), claimant.millis()).stream()
                        .filter(window -> !ahead.contains(window))
                        .toList();
            }
        };
    }

    /**
     * Returns the windows that lie ahead on the nodes of a job that restarts. They are open to it, since it could have stayed until
     * then, but it should first try to {@link #placeOutside} them.
     */
    public List<Window> windowsAhead(Job job) {
        ClusterState state = tracker.state();
        if (calendar.windows().isEmpty()) {
            return List.of();
        }
        List<String> own = Stream.concat(
                        state.job(job.getUid()).stream()
                                .flatMap(entry -> entry.tasks().stream())
                                .map(Task::getNode),
                        Stream.concat(state.nominatedFor(job.getUid()).stream(), state.sparesOf(job.getUid()).stream())
                                .map(Allocation::getNode))
                .toList();
        return closedTo(job.getTenant(), JobFacts.limit(job)).stream()
                .filter(window ->
                        window.start() > calendar.now() && own.stream().anyMatch(window::hasNode))
                .toList();
    }

    private BackfillReservations binding(Claimant claimant) {
        return reservations
                .filter(one -> yields(claimant, one.job()))
                .binding(claimant.job(), claimant.millis(), claimant.predicted(), calendar.now());
    }

    private boolean yields(Claimant claimant, Job holder) {
        int ahead = Integer.compare(
                tracker.rules().priority(holder), tracker.rules().priority(claimant.job()));
        return switch (claimant.kind()) {
            case START -> !holder.getUid().equals(claimant.job().getUid());
            case GROWTH, MIGRATION -> ahead >= 0;
            case RESTART -> ahead > 0;
        };
    }

    /** Returns the claim of a nominated job to start elsewhere, on as few domains as it still waits for. */
    public Claimant elsewhere(Job job) {
        Claimant any = Claimant.starting(tracker, job);
        DomainWait wait = domainWait(job);
        tracker.memory().expectBy(Change.PROTECTION, wait.endTimestamp(), calendar.now());
        return wait.isActive() ? any.asking(tracker.fewestDomains().limit(any.gang(), wait.domains()), 0) : any;
    }

    /** Returns the job's wait for few domains, as of now. */
    public DomainWait domainWait(Job job) {
        return DomainWait.of(tracker.state(), job, now());
    }

    /** A gang that started small in order to be on few domains enters no further one until its wait is over. */
    private NodeScope withinDomainWait(JobEntry entry, NodeScope scope) {
        ClusterState state = tracker.state();
        Job job = entry.job();
        DomainWait wait = domainWait(job);
        if (!wait.isActive()) {
            return scope;
        }
        PendingGang whole = new PendingGang(
                job.getUid(), 1, 1, state.accelerators().alternatives(JobFacts.needs(job.getSpec())), List.of());
        int domainsMax = tracker.fewestDomains().limit(whole, wait.domains()).domainsMax();
        Set<List<Domain>> own = new LinkedHashSet<>();
        JobFacts.allocations(state, entry)
                .forEach(held -> own.add(tracker.spec(held.getNode()).getDomainsList()));
        return domainsMax == 0 || own.size() < domainsMax
                ? scope
                : scope.filter(node -> own.contains(tracker.spec(node).getDomainsList()));
    }

    /** Places a claimant on what is open to it, and adds it to the usage if it fits. */
    public QuotaPlacer.Result place(DefaultScheduler scheduler, Claimant claimant, TenantUsage usage) {
        return placeOutside(List.of(), scheduler, claimant, usage);
    }

    /** Works like {@link #place}, but also keeps off the nodes of these windows. */
    public QuotaPlacer.Result placeOutside(
            List<Window> avoided, DefaultScheduler scheduler, Claimant claimant, TenantUsage usage) {
        QuotaPlacer.Result result = search(avoided, scheduler, claimant, usage);
        if (result.placement().isEmpty() && claimant.kind() == Claimant.Kind.RESTART) {
            result = withinGuarantee(avoided, scheduler, claimant, usage).orElse(result);
        }
        result.placement()
                .ifPresent(gang -> usage.add(
                        claimant.accounts(), tracker.held(gang), 1, claimant.kind() == Claimant.Kind.START ? 1 : 0));
        return result;
    }

    /** A guarantee overrides what is kept for other tenants. Starts and growth claim that when they preempt, which a move never does. */
    private Optional<QuotaPlacer.Result> withinGuarantee(
            List<Window> avoided, DefaultScheduler scheduler, Claimant claimant, TenantUsage usage) {
        Job job = claimant.job();
        GuaranteedQuota guaranteed = new GuaranteedQuota(tracker, usage);
        for (int level = tracker.tree().ancestry(job.getTenant()).size(); level > 0; level--) {
            OpenNodes wider = forPreemptionBy(job, level);
            if (wider.binding(claimant).all().size() < binding(claimant).all().size()) {
                QuotaPlacer.Result result = wider.search(avoided, scheduler, claimant, usage);
                if (result.placement()
                                .map(gang -> guaranteed.level(job, tracker.measure(gang)))
                                .orElse(0)
                        >= level) {
                    return Optional.of(result);
                }
                result.placement().ifPresent(borrowed -> scheduler.undo());
            }
        }
        return Optional.empty();
    }

    private QuotaPlacer.Result search(
            List<Window> avoided, DefaultScheduler scheduler, Claimant claimant, TenantUsage usage) {
        return new QuotaPlacer(scheduler, tracker)
                .place(
                        claimant.gang(),
                        claimant.accounts(),
                        withReservedQuota(claimant, usage),
                        scopeOutside(avoided, claimant));
    }
}
