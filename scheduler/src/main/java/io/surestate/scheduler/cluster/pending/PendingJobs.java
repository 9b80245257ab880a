package io.surestate.scheduler.cluster.pending;

import io.surestate.api.JobClasses;
import io.surestate.api.TimeLimits;
import io.surestate.api.v1.ArrayElement;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.scheduler.AvoidedNodes;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.memory.Change;
import io.surestate.scheduler.cluster.usage.ChannelFilters;
import io.surestate.scheduler.cluster.usage.FileSystems;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.jobclass.ClassRules;
import io.surestate.scheduler.queue.JobQueue;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.tenant.FairShare;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.statemachine.job.NextElements;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.query.JobClassLookup;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/** The jobs that wait for the built-in scheduler, in the queue and by request class. Not thread-safe. */
public final class PendingJobs {
    /**
     * A job in the queue. One that names several partitions is there once for each.
     *
     * @param alternative says that the job is given as it would be in a further partition
     */
    public record Entry(
            long id,
            Job job,
            RequestClass requests,
            LimitedRequest limited,
            boolean alternative,
            boolean hasImages,
            DomainWait domainWait) {
        public QuotaAccounts accounts() {
            return limited.accounts();
        }

        /** Returns a copy with a request class of its own, which another thread may use with another tracker. */
        public Entry detached(Set<String> excluded) {
            RequestClass own = new RequestClass(requests.traits, requests.serial);
            own.exclude(excluded);
            return new Entry(id, job, own, limited, alternative, hasImages, domainWait);
        }

        /** Returns the gang as it may start now. */
        public PendingGang gang(UsageTracker tracker) {
            PendingGang gang = gangOnAnyDomains(tracker);
            return domainWait.isActive() ? tracker.fewestDomains().limit(gang, domainWait.domains()) : gang;
        }

        /** Returns the gang as it may start once its wait for few domains is over. */
        public PendingGang gangOnAnyDomains(UsageTracker tracker) {
            return new PendingGang(
                    job.getUid(),
                    job.getGeneration(),
                    job.getStatus().getAttempt(),
                    requests.variants(tracker),
                    List.of(),
                    AvoidedNodes.of(job, requests.excluded())
                            .withOversized(requests.oversized(tracker))
                            .withFiles(tracker.fileSystems().filterFor(requests.traits.files()))
                            .withChannel(requests.traits.channel()));
        }
    }

    private record NodesOf(RequestClass requests, UsageTracker tracker) implements Supplier<BitSet> {
        @Override
        public BitSet get() {
            // A job that fits no hardware is in no part, so its turn holds back no other job.
            return requests.wasInfeasible() ? new BitSet() : requests.nodes(tracker);
        }
    }

    private static final int RECENT_NEEDS_MAX = 1_024;

    private final JobQueue queue;
    private final UsageTracker tracker;

    private final Map<String, List<Entry>> alternatives = new LinkedHashMap<>();
    private final Map<Long, Entry> byId = new LinkedHashMap<>();
    private final Map<RequestClass.Traits, RequestClass> classes = new LinkedHashMap<>();
    private final Map<LimitedRequest.Id, LimitedRequest> byAccounts = new LinkedHashMap<>();
    private final Map<JobSpec, JobSpec> recentNeeds = new LinkedHashMap<>();
    private final TreeSet<Entry> byDomainWait = new TreeSet<>(
            Comparator.comparing((Entry entry) -> entry.domainWait().end()).thenComparingLong(Entry::id));
    private final Set<RequestClass> withChannel = new LinkedHashSet<>();
    private final Map<Long, Entry> ignoringCordons = new LinkedHashMap<>();
    /** By the uid of a live array, this holds the first of the ids that are kept for its elements. */
    private final Map<String, Long> firstIds = new LinkedHashMap<>();

    private PMap<String, Entry> byUid = HashTreePMap.empty();
    private long nextId;
    private long classesCreated;

    private Predicate<Job> lastOfPlan = job -> false;

    public PendingJobs(JobQueue queue, UsageTracker tracker) {
        this.queue = queue;
        this.tracker = tracker;
    }

    public JobQueue queue() {
        return queue;
    }

    /** Makes each plan end after one of these jobs too. */
    public void endPlansAfter(Predicate<Job> jobs) {
        lastOfPlan = jobs;
    }

    /**
     * Returns whether a plan must end after this job, because its commit queues the next elements of an array.
     *
     * @param placed accepts the uids of the plan's jobs
     */
    public boolean endsPlan(Job job, Predicate<String> placed, long timestamp) {
        ClusterState state = tracker.state();
        return NextElements.follow(
                        state, job, placed, ClusterTime.at(timestamp, state).millis())
                || lastOfPlan.test(job);
    }

    public int size() {
        return byUid.size();
    }

    /** Returns the jobs, each once for every partition that it names. */
    public Collection<Entry> entries() {
        return byId.values();
    }

    public Collection<RequestClass> classes() {
        return classes.values();
    }

    /** Returns the jobs with {@code ignoreCordons}, each in its first partition. */
    public Collection<Entry> ignoringCordons() {
        return ignoringCordons.values();
    }

    public long classesCreated() {
        return classesCreated;
    }

    public Optional<Entry> named(String uid) {
        return Optional.ofNullable(byUid.get(uid));
    }

    /** Returns the jobs by uid, in a map that later changes leave as it is. */
    public Map<String, Entry> byUid() {
        return byUid;
    }

    /** Returns a copy of the last failures, keyed by the {@link RequestClass} or the {@link LimitedRequest} that had them. */
    public Map<Object, SearchFailure> failures() {
        Map<Object, SearchFailure> failures = new LinkedHashMap<>(2 * classes.size());
        for (RequestClass requests : classes.values()) {
            requests.lastFailure().ifPresent(failure -> failures.put(requests, failure));
        }
        byAccounts.values().forEach(limited -> limited.failure().ifPresent(failure -> failures.put(limited, failure)));
        return Collections.unmodifiableMap(failures);
    }

    public Entry of(QueuedJob job) {
        return Objects.requireNonNull(byId.get(job.id()));
    }

    /** Adds a job, or replaces an older version of it. */
    public void put(Job job, ClusterTime now) {
        Entry entry = entry(named(job.getUid()).map(Entry::id).orElseGet(() -> newId(job)), job, now, false);
        List<Entry> others = job.getSpec().getClassChoicesCount() == 0
                ? List.of()
                : JobClasses.alternatives(job, JobClassLookup.all(tracker.state())).stream()
                        .map(moved -> entry(nextId++, moved, now, true))
                        .toList();
        remove(job.getUid());
        byUid = byUid.plus(job.getUid(), entry);
        tracker.memory().changed(Change.QUEUED_JOB);
        enqueue(entry);
        if (!others.isEmpty()) {
            alternatives.put(job.getUid(), others);
            others.forEach(this::enqueue);
        }
    }

    /** Ids order the jobs that were submitted at the same time, so an element takes its id from those of its array. */
    private long newId(Job job) {
        if (job.getElement().getArrayCreatedMillis() == 0 || job.getStatus().getAttempt() > 1) {
            return nextId++;
        }
        ArrayElement element = job.getElement();
        Long first = firstIds.putIfAbsent(element.getArrayUid(), nextId);
        if (first == null) {
            first = nextId;
            nextId += element.getMaxIndex() + 1L;
        }
        return first + element.getIndex();
    }

    /** Forgets the ids of an array that has finished. */
    public void finished(String uid) {
        firstIds.remove(uid);
    }

    /** Counts the job in its classes before its older version leaves them, so that they keep what they have cached. */
    private Entry entry(long id, Job job, ClusterTime now, boolean alternative) {
        ClassRules rules = tracker.rules();
        DomainWait domainWait = DomainWait.of(tracker.state(), job, now);
        RequestClass requests = classes.computeIfAbsent(
                new RequestClass.Traits(
                        job.getTenant(),
                        shared(JobFacts.needs(JobFacts.toPlace(job))),
                        SuspectNodes.at(job, now),
                        rules.hasPreemption() || JobFacts.isExclusive(job.getSpec())
                                ? job.getSpec().getQos()
                                : "",
                        tracker.fileSystems().neededBy(job),
                        domainWait.domains(),
                        ChannelFilters.forGrowth(tracker.state(), job)),
                key -> new RequestClass(key, classesCreated++));
        if (requests.traits.channel().ifActive().isPresent()) {
            withChannel.add(requests);
        }
        requests.add(JobFacts.shortestLimit(job), alternative);
        LimitedRequest limited =
                byAccounts.computeIfAbsent(new LimitedRequest.Id(requests, rules.accounts(job)), LimitedRequest::new);
        limited.jobs++;
        return new Entry(
                id,
                job,
                requests,
                limited,
                alternative,
                job.getSpec().getGroupsList().stream()
                        .anyMatch(group -> !group.getImage().isEmpty()),
                domainWait);
    }

    /** Returns one instance for equal needs, since caches compare them in each search, and messages are slow to compare. */
    private JobSpec shared(JobSpec needs) {
        if (recentNeeds.size() > RECENT_NEEDS_MAX) {
            recentNeeds.remove(recentNeeds.keySet().iterator().next());
        }
        return recentNeeds.computeIfAbsent(needs, first -> first);
    }

    private void enqueue(Entry entry) {
        byId.put(entry.id(), entry);
        if (entry.job().getSpec().getIgnoreCordons() && !entry.alternative()) {
            ignoringCordons.put(entry.id(), entry);
        }
        if (entry.domainWait().isActive()) {
            byDomainWait.add(entry);
        }
        QueuedJob queued = JobFacts.queued(
                        entry.id(), entry.job(), entry.requests().request(tracker))
                .in(entry.accounts().share(), tracker.rules().priority(entry.job()));
        // A pass skips the jobs of a group by what it remembers. One that fails may still start with a lower time
        // limit.
        boolean grouped =
                tracker.memory().isOn() && !TimeLimits.canBeLowered(entry.job().getSpec());
        // A job that its owner has requeued keeps its turn, so that it passes no earlier job by being smaller.
        boolean requeued = entry.job().getStatus().getRequeuedMillis() != 0;
        queue.add(
                queued,
                grouped ? entry.limited() : JobQueue.NO_GROUP,
                new NodesOf(entry.requests(), tracker),
                requeued
                        || JobFacts.requiresDomain(entry.job().getSpec())
                        || (entry.domainWait().isActive() && entry.gang(tracker).domainsMax() > 0));
    }

    /** Returns a new order of the tenants that have these jobs waiting, which takes charges without changing the tracker. */
    public FairShare fairShare(long timestamp) {
        FairShare shares = tracker.fairShare(timestamp);
        classes().forEach(requests -> shares.addWaiting(requests.tenant(), requests.request(tracker)));
        return shares;
    }

    /** Brings the queue to this state. A change of the job classes, of the settings or of the file systems puts jobs into other classes. */
    public void follow(ClusterState state, ClusterTime now) {
        boolean sameRules = tracker.rules().holdIn(state)
                && DomainWait.haveSameSettings(tracker.state().meta(), state.meta());
        FileSystems before = tracker.fileSystems();
        long timestamp = now.timestamp(state);
        tracker.past().follow(state, tracker.follow(state, timestamp), timestamp);
        FileSystems files = tracker.fileSystems();
        if (!sameRules || !files.givesSameNeedsAs(before)) {
            byId.values().stream()
                    .filter(entry -> !entry.alternative())
                    .filter(entry -> !sameRules
                            || !files.neededBy(entry.job())
                                    .equals(entry.requests().traits.files()))
                    .toList()
                    .forEach(entry -> put(entry.job(), now));
        }
        if (!withChannel.isEmpty()) {
            followChannels(state, now);
        }
    }

    /** Puts the jobs whose named IMEX channel has got, changed or lost its domain into other classes. */
    private void followChannels(ClusterState state, ClusterTime now) {
        Set<RequestClass> stale = new LinkedHashSet<>(withChannel);
        stale.removeIf(
                requests -> requests.traits.channel().equals(ChannelFilters.in(state, requests.traits.channel())));
        if (!stale.isEmpty()) {
            byId.values().stream()
                    .filter(entry -> !entry.alternative() && stale.contains(entry.requests()))
                    .toList()
                    .forEach(entry -> put(entry.job(), now));
        }
    }

    /** Returns when the next wait for few domains ends, or {@link ClusterTime#NEVER}. */
    public ClusterTime nextDomainWaitEnd() {
        return byDomainWait.isEmpty()
                ? ClusterTime.NEVER
                : byDomainWait.first().domainWait().end();
    }

    /** Moves the jobs whose wait for few domains is over to other classes. */
    public void endDomainWaits(ClusterTime now) {
        while (!byDomainWait.isEmpty() && !nextDomainWaitEnd().isAfter(now)) {
            put(named(byDomainWait.first().job().getUid()).orElseThrow().job(), now);
        }
    }

    /** Removes the jobs that are planned to start, and returns their complete placements. */
    public List<GangPlacement> dequeue(List<PlannedGang> started) {
        List<GangPlacement> gangs =
                started.stream().map(gang -> gang.completed(of(gang.job()))).toList();
        gangs.forEach(gang -> remove(gang.getJobUid()));
        return gangs;
    }

    /** Removes a job, if it is queued. */
    public void remove(String uid) {
        Entry entry = byUid.get(uid);
        if (entry == null) {
            return;
        }
        tracker.memory().changed(Change.QUEUED_JOB);
        byUid = byUid.minus(uid);
        remove(entry);
        Objects.requireNonNullElse(alternatives.remove(uid), List.<Entry>of()).forEach(this::remove);
    }

    private void remove(Entry entry) {
        byId.remove(entry.id());
        ignoringCordons.remove(entry.id());
        byDomainWait.remove(entry);
        queue.remove(entry.id());
        entry.requests().remove(JobFacts.shortestLimit(entry.job()), entry.alternative());
        if (--entry.limited().jobs == 0) {
            byAccounts.remove(entry.limited().id);
            tracker.memory().forget(entry.limited());
        }
        if (entry.requests().isEmpty()) {
            classes.remove(entry.requests().traits);
            withChannel.remove(entry.requests());
            tracker.memory().forget(entry.requests());
        }
    }
}
