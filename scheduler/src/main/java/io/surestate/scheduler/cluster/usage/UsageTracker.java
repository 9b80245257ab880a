package io.surestate.scheduler.cluster.usage;

import io.surestate.api.quota.Quantities;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.TaskRef;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.calendar.PreallocatedNodes;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.memory.Change;
import io.surestate.scheduler.cluster.memory.ChangeDetector;
import io.surestate.scheduler.cluster.memory.ChangeDetector.NodeChange;
import io.surestate.scheduler.cluster.memory.Dependency;
import io.surestate.scheduler.cluster.memory.Key;
import io.surestate.scheduler.cluster.memory.Memory;
import io.surestate.scheduler.jobclass.ClassRules;
import io.surestate.scheduler.tenant.DecayedUsage;
import io.surestate.scheduler.tenant.FairShare;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.scheduler.tenant.TenantTree;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Follows the ledger to learn what tenants hold, and tells the {@link Memory} what has changed. Usage is derived from
 * the allocations of changed nodes, never from job events, so it cannot drift. An allocation that is being released no
 * longer counts. Not thread-safe.
 */
public final class UsageTracker {
    private static final Key<Void, FileSystems> FILE_SYSTEMS = new Key<>(Dependency.INVENTORY);
    private static final Key<Void, FewestDomains> FEWEST_DOMAINS = new Key<>(Dependency.INVENTORY);
    private static final Key<Void, EligibleNodes> ELIGIBLE_NODES = new Key<>(Dependency.HARDWARE);
    private static final Key<Void, ImexShortage> IMEX = new Key<>(Dependency.HARDWARE);

    private final Memory memory;
    private final Map<String, NodeEntry> nodes = new LinkedHashMap<>();
    private final TreeMap<String, Counted> counted = new TreeMap<>();
    private final Stops stops = new Stops();
    private final CompletingJobs completing = new CompletingJobs();
    private final FewestDomains fewestDomains = new FewestDomains();
    private final EligibleNodes eligibleNodes = new EligibleNodes();
    private ClusterState state = ClusterState.empty();
    private List<NodeEntry> inOrder = List.of();
    private QuotaMeter meter = new QuotaMeter(List.of());
    private TenantUsage usage = new TenantUsage(new TenantTree(List.of()));
    private Quantities capacity = Quantities.ZERO;
    private ClassRules rules = new ClassRules(ClusterState.empty());
    private JobCharges charges = new JobCharges();
    /** Holds the state that is being followed, while {@link #state} is still the previous one. */
    private ClusterState following = ClusterState.empty();

    private final LedgerUsage past;
    private List<PreallocatedNodes> preallocated = List.of();
    private Calendars calendars = new Calendars(ClusterState.empty(), 0);

    /** An allocation that counts towards usage, as it was when it began to, with its amounts. */
    public record Counted(Allocation allocation, Quantities amounts) {}

    public UsageTracker(DecayedUsage released) {
        this(released, new Memory());
    }

    public UsageTracker(DecayedUsage released, Memory memory) {
        this.past = new LedgerUsage(released);
        this.memory = memory;
    }

    public Memory memory() {
        return memory;
    }

    /** Returns a scheduler that only probes. While the memory is off, it repeats the searches that have failed. */
    public DefaultScheduler probing() {
        return DefaultScheduler.probing().sleeping(memory.isOn());
    }

    public ClusterState state() {
        return state;
    }

    /** Returns the state's nodes in their order, in a list that is much faster to walk through than the state's tree. */
    public List<NodeEntry> nodes() {
        return inOrder;
    }

    public QuotaMeter meter() {
        return meter;
    }

    public ClassRules rules() {
        return rules;
    }

    /** Returns whether a job already counts as running for the limits of its classes. */
    boolean holdsResources(String jobUid) {
        return charges.holdsResources(jobUid);
    }

    public TenantTree tree() {
        return usage.tree();
    }

    /** Returns the tenants' usage. Callers may change only overlays of it. */
    public TenantUsage usage() {
        return usage;
    }

    public LedgerUsage past() {
        return past;
    }

    /** Replaces what it has concluded from the order of the states that it was shown, since it has missed some. */
    public void resume(DecayedUsage other) {
        completing.clear();
        past.setReleased(other);
    }

    public List<PreallocatedNodes> preallocated() {
        return preallocated;
    }

    public void setPreallocated(List<PreallocatedNodes> changed) {
        if (!changed.equals(preallocated)) {
            preallocated = changed;
            memory.changed(Change.PREALLOCATION);
        }
    }

    /** Returns the advance reservations and pre-allocations at a timestamp. */
    public ReservationCalendar calendar(long time) {
        return reservations(time).with(preallocated);
    }

    /** Returns only the advance reservations at a timestamp. */
    public ReservationCalendar reservations(long time) {
        return calendars.at(time);
    }

    public Stops stops() {
        return stops;
    }

    /** Returns the allocations of the tasks that are overdue at a timestamp, as if those ran on. */
    public List<Allocation> overdue(long time) {
        return stops.overdue(ClusterTime.at(time, state));
    }

    public CompletingJobs completing() {
        return completing;
    }

    public FileSystems fileSystems() {
        return memory.get(FILE_SYSTEMS, () -> new FileSystems(state));
    }

    public FewestDomains fewestDomains() {
        return memory.get(FEWEST_DOMAINS, () -> fewestDomains.show(state));
    }

    public EligibleNodes eligibleNodes() {
        return memory.get(ELIGIBLE_NODES, () -> eligibleNodes.show(state));
    }

    public ImexShortage imex() {
        return memory.get(IMEX, () -> new ImexShortage(state, memory));
    }

    /** Returns a new order of the tenants, which takes charges without changing this tracker. */
    public FairShare fairShare(long now) {
        return new FairShare(usage.overlay(), past, capacity, now);
    }

    /** Advances to a state, and returns the nodes that have changed. */
    public List<NodeChange> follow(ClusterState next, long now) {
        ClusterMeta meta = next.meta();
        List<NodeChange> changedNodes = next.sharesNodesWith(state) ? List.of() : followNodes(next);
        Set<Change> changes = ChangeDetector.between(state, next, changedNodes);
        changes.forEach(memory::changed);
        changedNodes.forEach(node -> stops.follow(next, node));
        boolean recount =
                changes.contains(Change.POLICY) || changes.contains(Change.ACCELERATORS) || !rules.holdIn(next);
        following = next;
        calendars = new Calendars(next, now);
        if (recount) {
            charges = new JobCharges();
            rules = rules.holdIn(next) ? rules : new ClassRules(next);
            meter = new QuotaMeter(meta.getAcceleratorsList());
            usage = new TenantUsage(new TenantTree(next.policy().tenants()));
            capacity = Quantities.ZERO;
            counted.clear();
            inOrder.forEach(entry -> count(entry, 1));
        } else {
            changedNodes.forEach(node -> recount(node, now));
        }
        state = next;
        return changedNodes;
    }

    /** Takes the nodes of a state, and returns those that have changed. */
    private List<NodeChange> followNodes(ClusterState next) {
        List<NodeChange> changed = new ArrayList<>();
        // Entries are immutable and in the order of their names, so most are passed over without a look at them.
        Iterator<NodeEntry> followed = inOrder.iterator();
        inOrder = List.copyOf(next.nodes());
        for (NodeEntry entry : inOrder) {
            if (followed.hasNext() && followed.next().equals(entry)) {
                continue;
            }
            NodeEntry before = nodes.put(entry.node().getName(), entry);
            if (!entry.equals(before)) {
                changed.add(new NodeChange(Optional.ofNullable(before), Optional.of(entry)));
            }
        }
        if (nodes.size() > inOrder.size()) {
            nodes.keySet().stream()
                    .filter(name -> next.node(name).isEmpty())
                    .toList()
                    .forEach(name ->
                            changed.add(new NodeChange(Optional.ofNullable(nodes.remove(name)), Optional.empty())));
        }
        return changed;
    }

    private void recount(NodeChange node, long now) {
        Function<NodeEntry, NodeSpec> spec = entry -> entry.node().getSpec();
        if (node.before().map(NodeEntry::ready).equals(node.after().map(NodeEntry::ready))
                && node.before().map(spec).equals(node.after().map(spec))) {
            recountAllocations(node.before().orElseThrow(), node.after().orElseThrow(), now);
        } else {
            node.before().ifPresent(entry -> count(entry, -1));
            node.after().ifPresent(entry -> count(entry, 1));
        }
    }

    private void recountAllocations(NodeEntry before, NodeEntry after, long now) {
        for (Allocation old : before.allocations()) {
            Optional<Allocation> current = after.allocation(old.getId());

            if (current.isEmpty() || current.get().getState() != old.getState()) {

                if (current.filter(one -> one.getState() == AllocationState.ALLOCATION_STATE_BOUND)
                        .isPresent()) {
                    completing.taskStarted(old.getTask().getJobUid());
                }
                if (current.filter(UsageTracker::counts).isEmpty()) {
                    count(old, before, -1);
                    if (endsWithItsGang(old)) {
                        completing.taskEnded(old.getTask().getJobUid(), now);
                    }
                }
            }
        }
        after.allocations().stream()
                .filter(allocation -> before.allocation(allocation.getId()).isEmpty())
                .forEach(allocation -> {
                    count(allocation, after, 1);
                    completing.taskStarted(allocation.getTask().getJobUid());
                });
    }

    /** A gang goes on without a spare, and without a task that has left it or runs elsewhere by now. */
    private boolean endsWithItsGang(Allocation allocation) {
        TaskRef ended = allocation.getTask();
        return following
                .job(ended.getJobUid())
                .flatMap(entry -> entry.task(ended.getGroup(), ended.getIndex()))
                .filter(task -> !task.getLeaving() && task.getAllocationId().equals(allocation.getId()))
                .isPresent();
    }

    private void count(NodeEntry entry, int sign) {
        if (entry.ready()) {
            capacity = capacity.plus(meter.capacity(entry.node().getSpec()).times(sign));
        }
        entry.allocations().forEach(allocation -> count(allocation, entry, sign));
    }

    private void count(Allocation allocation, NodeEntry entry, int sign) {
        if (!counts(allocation)) {
            return;
        }
        Counted before = sign < 0 ? counted.remove(allocation.getId()) : null;
        Quantities amounts =
                before == null ? meter.of(allocation.getClaim(), entry.node().getSpec()) : before.amounts();
        if (sign > 0) {
            counted.put(allocation.getId(), new Counted(allocation, amounts));
        }
        if (rules.hasAccounts() && allocation.hasTask()) {
            charges.count(usage, allocation, amounts, sign, this::accountsOf);
        } else {
            usage.add(allocation.getTenant(), amounts.times(sign));
        }
    }

    private Optional<QuotaAccounts> accountsOf(String jobUid) {
        return following.job(jobUid).map(entry -> rules.accounts(entry.job()));
    }

    public static boolean counts(Allocation allocation) {
        return allocation.getState() != AllocationState.ALLOCATION_STATE_RELEASING;
    }

    /** Returns the allocations that count towards usage, oldest first on each node. */
    public Stream<Allocation> allocations() {
        return inOrder.stream().flatMap(entry -> entry.allocations().stream()).filter(UsageTracker::counts);
    }

    /** Returns the allocations that count towards usage, oldest first. */
    public Collection<Counted> counted() {
        return counted.values();
    }

    public Quantities measure(Allocation allocation) {
        Counted known = counted.get(allocation.getId());
        if (known != null && known.allocation().getClaim().equals(allocation.getClaim())) {
            return known.amounts();
        }
        return meter.of(allocation.getClaim(), spec(allocation.getNode()));
    }

    public Quantities measure(GangPlacement gang) {
        return gang.getPlacementsList().stream()
                .map(placement -> meter.of(placement.getClaim(), spec(placement.getNode())))
                .reduce(Quantities.ZERO, Quantities::plus);
    }

    public TenantUsage.Held held(GangPlacement gang) {
        return new TenantUsage.Held(
                measure(gang),
                gang.getPlacementsList().stream().map(Placement::getNode).toList());
    }

    public TenantUsage.Held held(List<Allocation> allocations) {
        return new TenantUsage.Held(
                allocations.stream().map(this::measure).reduce(Quantities.ZERO, Quantities::plus),
                allocations.stream().map(Allocation::getNode).toList());
    }

    /** Returns the node's spec, or the default instance if the node is gone. */
    public NodeSpec spec(String node) {
        NodeEntry entry = nodes.get(node);
        return entry == null ? NodeSpec.getDefaultInstance() : entry.node().getSpec();
    }
}
