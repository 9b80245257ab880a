package io.surestate.scheduler.cluster.usage;

import io.surestate.api.node.AttachConditions;
import io.surestate.api.quota.Quantities;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.task.TaskPaths;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.TaskRef;
import io.surestate.scheduler.calendar.PreallocatedNodes;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.jobclass.ClassRules;
import io.surestate.scheduler.tenant.DecayedUsage;
import io.surestate.scheduler.tenant.FairShare;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.scheduler.tenant.TenantTree;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.PoolMembers;
import io.surestate.statemachine.state.query.ReadyReplicas;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Follows the ledger to learn what tenants hold, and when blocked jobs may have become placeable. Usage is derived from
 * the allocations of changed nodes, never from job events, so it cannot drift. An allocation that is being released no
 * longer counts. Not thread-safe.
 */
public final class UsageTracker {
    private final Map<String, NodeEntry> nodes = new LinkedHashMap<>();
    private final TreeMap<String, Counted> counted = new TreeMap<>();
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

    private long releaseCount;
    private long inventoryChangeCount;
    private long lastingChangeCount;
    private long imexAtInventory = -1;
    private FileSystems fileSystems = new FileSystems(ClusterState.empty());
    private long fileSystemsAtInventory = -1;
    private ImexShortage imex = new ImexShortage(ClusterState.empty());

    /** An allocation that counts towards usage, as it was when it began to, with its amounts. */
    public record Counted(Allocation allocation, Quantities amounts) {}

    public UsageTracker(DecayedUsage released) {
        this.past = new LedgerUsage(released);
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
            lastingChangeCount++;
            released();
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

    public CompletingJobs completing() {
        return completing;
    }

    /** Returns the capacity of the ready nodes. */
    Quantities capacity() {
        return capacity;
    }

    /**
     * Counts the events after which a job that did not fit might fit, such as the release of an allocation or a change
     * of the inventory.
     */
    public long releaseCount() {
        return releaseCount;
    }

    /** Counts the changes of nodes and settings after which a job that did not fit the empty cluster might fit it. */
    public long inventoryChangeCount() {
        return inventoryChangeCount;
    }

    /** Counts the changes of what would be free once all jobs have ended: those of the inventory, and the releases of services. */
    public long lastingChangeCount() {
        return lastingChangeCount;
    }

    public FileSystems fileSystems() {
        if (fileSystemsAtInventory != inventoryChangeCount) {
            fileSystemsAtInventory = inventoryChangeCount;
            fileSystems = new FileSystems(state());
        }
        return fileSystems;
    }

    public FewestDomains fewestDomains() {
        return fewestDomains.in(state, inventoryChangeCount);
    }

    public EligibleNodes eligibleNodes() {
        return eligibleNodes.in(state, inventoryChangeCount);
    }

    public ImexShortage imex() {
        if (imexAtInventory != inventoryChangeCount) {
            imexAtInventory = inventoryChangeCount;
            imex = new ImexShortage(state());
        }
        return imex;
    }

    public void released() {
        releaseCount++;
    }

    private void inventoryChanged() {
        inventoryChangeCount++;
        lastingChangeCount++;
        releaseCount++;
    }

    /** Returns a new order of the tenants, which takes charges without changing this tracker. */
    public FairShare fairShare(long now) {
        return new FairShare(usage.overlay(), past, capacity, now);
    }

    public void follow(ClusterState next, long now) {
        ClusterMeta meta = next.meta();
        boolean recount = !next.policy().isSameAs(state.policy())
                || !meta.getAcceleratorsList().equals(state.meta().getAcceleratorsList())
                || !rules.holdIn(next);
        following = next;
        calendars = new Calendars(next, now);
        if (recount) {
            charges = new JobCharges();
            rules = rules.holdIn(next) ? rules : new ClassRules(next);
            meter = new QuotaMeter(meta.getAcceleratorsList());
            usage = new TenantUsage(new TenantTree(next.policy().tenants()));
            capacity = Quantities.ZERO;
            nodes.clear();
            counted.clear();
        }
        if (recount
                || !meta.getCountablesList().equals(state.meta().getCountablesList())
                || !next.domains().definesSameAs(state.domains())
                || !PoolMembers.pools(next).equals(PoolMembers.pools(state))
                || !meta.getRulesList().equals(state.meta().getRulesList())
                || !meta.getSettings().equals(state.meta().getSettings())
                || !meta.getQueueSettings().equals(state.meta().getQueueSettings())
                || meta.getWallOffsetMillis() != state.meta().getWallOffsetMillis()) {
            inventoryChanged();
        }
        if (!ReadyReplicas.services(next).equals(ReadyReplicas.services(state))) {
            // A replica that has become ready may let another be preempted.
            released();
        }
        if (recount || !next.sharesNodesWith(state)) {
            followNodes(next, now);
        }
        state = next;
    }

    private void followNodes(ClusterState next, long now) {
        // Entries are immutable and in the order of their names, so most are passed over without a look at them.
        Iterator<NodeEntry> followed = nodes.isEmpty() ? Collections.emptyIterator() : inOrder.iterator();
        inOrder = List.copyOf(next.nodes());
        for (NodeEntry entry : inOrder) {
            if (followed.hasNext() && followed.next().equals(entry)) {
                continue;
            }
            NodeEntry before = nodes.put(entry.node().getName(), entry);
            if (before == null) {
                count(entry, 1);
            } else if (!before.equals(entry)) {
                changed(before, entry, now);
            }
        }
        if (nodes.size() > next.nodes().size()) {
            List<String> removed = nodes.keySet().stream()
                    .filter(name -> next.node(name).isEmpty())
                    .toList();
            removed.forEach(name -> count(Objects.requireNonNull(nodes.remove(name)), -1));
        }
    }

    private void changed(NodeEntry before, NodeEntry after, long now) {
        if (before.ready() != after.ready()
                || !before.node().getSpec().equals(after.node().getSpec())) {
            count(before, -1);
            count(after, 1);
            return;
        }
        if (before.schedulable() != after.schedulable()
                || before.attested() != after.attested()
                || !before.deviceConditions().equals(after.deviceConditions())
                || !TaskPaths.hung(before.node().getStatus())
                        .equals(TaskPaths.hung(after.node().getStatus()))
                || !AttachConditions.of(before.node().getStatus())
                        .equals(AttachConditions.of(after.node().getStatus()))
                || before.cordoned() != after.cordoned()
                || before.schedulableIgnoringCordon() != after.schedulableIgnoringCordon()
                || !PoolMembers.member(before).equals(PoolMembers.member(after))
                || !before.node()
                        .getStatus()
                        .getQuarantinedList()
                        .equals(after.node().getStatus().getQuarantinedList())) {
            inventoryChanged();
        }
        for (Allocation old : before.allocations()) {
            Optional<Allocation> current = after.allocation(old.getId());
            if (current.isPresent() && !current.get().getPowerCap().equals(old.getPowerCap())) {
                released();
            }
            if (current.isEmpty() || current.get().getState() != old.getState()) {
                released();
                lastingChangeCount += PlacementViews.ends(state, old) ? 0 : 1;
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
        inventoryChanged();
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
