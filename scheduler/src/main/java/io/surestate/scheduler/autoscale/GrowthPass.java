package io.surestate.scheduler.autoscale;

import com.google.common.base.Suppliers;
import io.surestate.api.GroupSize;
import io.surestate.api.JobClasses;
import io.surestate.api.NodePools;
import io.surestate.api.quota.Quantities;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.PoolMember;
import io.surestate.api.v1.PoolPhase;
import io.surestate.scheduler.AvoidedNodes;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.PlacementView.NodeOffer;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.capacity.DomainAccount;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.pending.DomainWait;
import io.surestate.scheduler.cluster.usage.Calendars;
import io.surestate.scheduler.cluster.usage.ChannelFilters;
import io.surestate.scheduler.cluster.usage.FewestDomains;
import io.surestate.scheduler.cluster.usage.FileSystems;
import io.surestate.scheduler.filter.FileSystemFilter;
import io.surestate.scheduler.filter.NamedChannelFilter;
import io.surestate.scheduler.filter.NodeFilters;
import io.surestate.scheduler.jobclass.ClassRules;
import io.surestate.scheduler.jobclass.JobGrant;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.scheduler.tenant.TenantTree;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.pool.ExpectedNodes;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.JobClassLookup;
import io.surestate.statemachine.state.query.PoolMembers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Places the queue, in its order and gang by gang, on what is free, then on what comes free or has started within one boot,
 * and then on nodes that are off. A job
 * that its quota or a reservation would hold back gets nothing. Single use.
 */
final class GrowthPass {
    /** The nodes that a job may not use. */
    private record Restrictions(List<Window> closed, Set<String> excluded, List<String> backfill) {}

    /** Jobs with equal requests fail to fit for the same reason. */
    private record Request(
            String tenant,
            JobSpec needs,
            Restrictions restrictions,
            FileSystemFilter.Needs files,
            int domains,
            NamedChannelFilter channel) {}

    private final QueueSnapshot queue;
    private final ClusterState state;
    private final FileSystems fileSystems;
    private final DefaultScheduler scheduler;
    private final ExpectedNodes expected;
    private final QuotaMeter meter;
    private final ClassRules rules;
    private final TenantUsage quota;
    private final ReservationCalendar calendar;
    private final long bootMillis;
    private final ImminentEnds ends;
    private final NextReservation nextReservation;
    private final Supplier<FewestDomains> fewestDomains;
    private final Map<Restrictions, NodeScope> scopes = new LinkedHashMap<>();
    private final Map<Request, Optional<DomainAccount.Shortage>> failed = new LinkedHashMap<>();

    /** Holds the nodes that are off and have not been assigned to a job. */
    private final Set<String> untouched = new LinkedHashSet<>();

    /** Holds those of them that the {@link NextReservation} is expected to take. */
    private final Set<String> withheld = new TreeSet<>();
    /** Caches each scope without the {@link #untouched} nodes, until those change. */
    private final Map<NodeScope, NodeScope> withoutUntouched = new LinkedHashMap<>();

    private final Map<String, Set<String>> placed = new LinkedHashMap<>();
    /** Maps the name of a node to the first job that was placed on it. */
    private final Map<String, Job> firstJobs = new LinkedHashMap<>();

    private final List<Job> unplaced = new ArrayList<>();
    private final List<Job> lackingNodes = new ArrayList<>();
    /** Maps the uid of an unplaced job to the budget or fabric pool that it lacks. */
    private final Map<String, DomainAccount.Shortage> shortages = new LinkedHashMap<>();

    private BackfillReservations reservations;

    /** @param pools the pools, cheapest first */
    GrowthPass(
            QueueSnapshot queue,
            List<PoolView> pools,
            DefaultScheduler scheduler,
            ExpectedNodes expected,
            PoolPower power) {
        this.queue = queue;
        this.state = queue.state();
        this.fileSystems = new FileSystems(state);
        this.scheduler = scheduler;
        this.expected = expected;
        this.meter = new QuotaMeter(state.meta().getAcceleratorsList());
        this.rules = new ClassRules(state);
        this.quota = new TenantUsage(new TenantTree(state.policy().tenants()));
        this.calendar = Calendars.of(state, queue.now()).with(queue.preallocated());
        this.bootMillis = pools.stream().mapToLong(PoolView::bootMillis).max().orElse(0);
        this.reservations = queue.reservations();
        this.ends = new ImminentEnds(queue, pools);
        this.fewestDomains = Suppliers.memoize(() -> new FewestDomains().show(state));
        this.nextReservation = new NextReservation(state);
        if (queue.selected().isEmpty()) {
            power.placed(power.domains()::available);
            return;
        }
        scheduler.show(view(pools).withDomains(Optional.of(power.domains())));
        countUsage();
        queue.selected().forEach(position -> place(position.job(), position.excluded()));
        power.placed(scheduler::left);
    }

    /** Returns the nodes of each job that fits, by its uid. */
    Map<String, Set<String>> placed() {
        return placed;
    }

    /** Returns the backfill reservations of the jobs that do not fit. */
    BackfillReservations reservations() {
        return reservations;
    }

    /** Returns the longest boot time of the pools. */
    long bootMillis() {
        return bootMillis;
    }

    /** Returns when the end of a running job next comes within one boot, or is overdue. */
    long nextChangeMillis() {
        return ends.nextChangeMillis();
    }

    /** Returns the jobs that lack nodes and not quota. */
    List<Job> unplaced() {
        return unplaced;
    }

    /** Returns the {@link #unplaced} jobs, and the jobs that were placed on nodes which are not on yet. */
    List<Job> lackingNodes() {
        return lackingNodes;
    }

    Optional<Job> placedOn(String node) {
        return Optional.ofNullable(firstJobs.get(node));
    }

    /** Returns the budget or fabric pool that alone keeps an unplaced job from fitting. */
    Optional<DomainAccount.Shortage> shortage(Job job) {
        return Optional.ofNullable(shortages.get(job.getUid()));
    }

    private PlacementView view(List<PoolView> pools) {
        Map<String, Integer> ranks = new LinkedHashMap<>();
        for (int rank = 1; rank <= pools.size(); rank++) {
            for (NodeEntry entry : pools.get(rank - 1).dormant()) {
                PoolMember member = PoolMembers.member(entry);
                if (member.getPhase() == PoolPhase.POOL_PHASE_STARTING) {
                    ranks.put(entry.node().getName(), 0);
                } else if (member.getPhase() == PoolPhase.POOL_PHASE_OFF) {
                    ranks.put(entry.node().getName(), PoolMembers.isSuspect(entry) ? rank + pools.size() : rank);
                    untouched.add(entry.node().getName());
                }
            }
        }
        List<NodeOffer> offers = new ArrayList<>();
        for (NodeEntry entry : state.nodes()) {
            Integer rank = ranks.get(entry.node().getName());
            List<Allocation> staying = ends.staying(entry);
            if (entry.schedulable() && staying.size() < entry.allocations().size()) {
                offers.add(PlacementViews.offerBeside(entry, staying));
            } else if (entry.schedulable()) {
                // A node that has just booted keeps its job while its drivers load, or else the next one would start.
                NodeEntry settled = PoolMembers.phase(entry) == PoolPhase.POOL_PHASE_ON
                                && entry.allocations().isEmpty()
                        ? expected.settled(entry)
                        : entry;
                offers.add(
                        settled.equals(entry)
                                ? PlacementViews.offer(entry, NodeSignals.NONE)
                                : PlacementViews.dormantOffer(settled, 0));
            } else if (rank != null && NodePools.hasHardware(entry.node().getSpec())) {
                offers.add(PlacementViews.dormantOffer(expected.next(entry), rank));
            }
        }
        return PlacementViews.ofOffers(state, offers);
    }

    private void countUsage() {
        if (state.policy().tenants().isEmpty() && !rules.hasAccounts()) {
            return;
        }
        Set<String> running = new TreeSet<>();
        for (NodeEntry entry : state.nodes()) {
            entry.allocations().stream()
                    .filter(held -> held.getState() != AllocationState.ALLOCATION_STATE_RELEASING)
                    .forEach(held -> quota.add(
                            state.job(held.getTask().getJobUid())
                                    .map(job -> rules.accounts(job.job()))
                                    .orElse(QuotaAccounts.of(held.getTenant())),
                            new TenantUsage.Held(
                                    meter.of(held.getClaim(), entry.node().getSpec()), List.of(held.getNode())),
                            1,
                            running.add(held.getTask().getJobUid()) ? 1 : 0));
        }
    }

    /** A job that names several partitions gets the nodes of the first in which it fits. */
    private void place(Job job, Set<String> excluded) {
        List<Job> choices = new ArrayList<>(List.of(job));
        choices.addAll(JobClasses.alternatives(job, JobClassLookup.all(state)));
        choices.removeIf(this::exceedsQuota);
        for (Job choice : choices) {
            if (tryPlace(choice, excluded)) {
                return;
            }
        }
        if (!choices.isEmpty()) {
            unplaced.add(choices.get(0));
            lackingNodes.add(choices.get(0));
            withholdFor(choices.get(0), excluded);
        }
    }

    private void withholdFor(Job blocked, Set<String> excluded) {
        // The next reservation of a part is made only after its present head has started.
        if (reservations.all().size() == queue.reservations().all().size() || untouched.isEmpty()) {
            return;
        }
        Set<String> pools =
                nextReservation.poolsOf(() -> gang(blocked), scope(blocked, restrictions(blocked, excluded)));
        if (!pools.isEmpty()) {
            untouched.stream()
                    .filter(node -> pools.contains(
                            state.node(node).orElseThrow().node().getSpec().getPool()))
                    .forEach(withheld::add);
            // The scheduler caches its results by the identity of a scope, so fewer nodes need new scopes.
            scopes.clear();
        }
    }

    private boolean exceedsQuota(Job job) {
        QuotaAccounts accounts = rules.accounts(job);
        return quota.violation(accounts, accounts.counted(JobFacts.request(state, meter, job.getSpec()), 0, 1))
                .isPresent();
    }

    private boolean tryPlace(Job job, Set<String> excluded) {
        Restrictions restrictions = restrictions(job, excluded);
        Request request = new Request(
                job.getTenant(),
                JobFacts.needs(job.getSpec()),
                restrictions,
                fileSystems.neededBy(job),
                domainWait(job).domains(),
                ChannelFilters.forStart(state, job));
        Optional<GangPlacement> found = failed.containsKey(request) ? Optional.empty() : search(job, restrictions);
        if (found.isEmpty()) {
            failed.computeIfAbsent(
                            request,
                            first -> state.domains().isEmpty()
                                    ? Optional.empty()
                                    : scheduler.shortage(gang(job), scope(job, restrictions)))
                    .ifPresent(shortage -> shortages.putIfAbsent(job.getUid(), shortage));
            return false;
        }
        Set<String> nodes = new TreeSet<>();
        found.get().getPlacementsList().forEach(task -> nodes.add(task.getNode()));
        placed.put(job.getUid(), nodes);
        nodes.forEach(node -> firstJobs.putIfAbsent(node, job));
        if (nodes.stream().anyMatch(node -> !state.node(node).orElseThrow().registered())) {
            lackingNodes.add(job);
        }
        if (untouched.removeAll(nodes)) {
            withoutUntouched.clear();
        }
        reservations = reservations.without(job.getUid());
        return true;
    }

    private Restrictions restrictions(Job job, Set<String> excluded) {
        long limit = JobFacts.limit(job);
        return new Restrictions(
                calendar.closedTo(quota.tree().path(job.getTenant()), limit),
                excluded,
                reservations
                        .binding(job, limit, queue.predict(job).orElse(limit), queue.now() + bootMillis)
                        .uids());
    }

    private NodeScope scope(Job job, Restrictions restrictions) {
        return scopes.computeIfAbsent(
                restrictions,
                same -> NodeScope.of(NodeFilters.ofJob(
                                same.closed(),
                                same.excluded(),
                                reservations.of(same.backfill()).filtersFor(job)))
                        .filter(node -> !withheld.contains(node)));
    }

    DomainWait domainWait(Job job) {
        return DomainWait.of(state, job, new ClusterTime(queue.clusterMillis()));
    }

    private PendingGang gang(Job job) {
        PendingGang gang = new PendingGang(
                job.getUid(),
                1,
                1,
                state.accelerators().alternatives(JobFacts.toPlace(job)),
                List.of(),
                AvoidedNodes.NONE
                        .withOversized(JobGrant.of(state, job).oversized())
                        .withFiles(fileSystems.filterFor(job))
                        .withChannel(ChannelFilters.forStart(state, job)));
        DomainWait wait = domainWait(job);
        return wait.isActive() ? fewestDomains.get().limit(gang, wait.domains()) : gang;
    }

    private Optional<GangPlacement> search(Job job, Restrictions restrictions) {
        NodeScope scope = scope(job, restrictions);
        PendingGang gang = gang(job);
        Optional<GangPlacement> found = Optional.empty();
        if (GroupSize.places(job.getSpec()) > 1 && !untouched.isEmpty()) {
            // A gang's preference for nearby nodes is no reason to start further ones.
            found = take(
                    job,
                    gang,
                    withoutUntouched.computeIfAbsent(scope, all -> all.filter(node -> !untouched.contains(node))));
        }
        return found.or(() -> take(job, gang, scope))
                .or(() -> gang.isRigid() ? Optional.empty() : take(job, gang.smallest(), scope));
    }

    private Optional<GangPlacement> take(Job job, PendingGang gang, NodeScope scope) {
        Optional<GangPlacement> found = scheduler.take(gang, scope);
        if (found.isEmpty() || (state.policy().tenants().isEmpty() && !rules.hasAccounts())) {
            return found;
        }
        Quantities taken = found.get().getPlacementsList().stream()
                .map(task -> meter.of(
                        task.getClaim(),
                        expected.next(state.node(task.getNode()).orElseThrow())
                                .node()
                                .getSpec()))
                .reduce(Quantities.ZERO, Quantities::plus);
        QuotaAccounts accounts = rules.accounts(job);
        TenantUsage.Held held = new TenantUsage.Held(
                taken,
                found.get().getPlacementsList().stream().map(Placement::getNode).toList());
        if (quota.violation(accounts, held, 1).isPresent()) {
            scheduler.undo();
            return Optional.empty();
        }
        quota.add(accounts, held, 1, 1);
        return found;
    }
}
