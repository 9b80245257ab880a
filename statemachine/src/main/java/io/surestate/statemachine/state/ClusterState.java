package io.surestate.statemachine.state;

import io.surestate.api.JobClasses;
import io.surestate.api.node.ShortNames;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Token;
import io.surestate.statemachine.state.value.Accelerators;
import io.surestate.statemachine.state.value.Backlog;
import io.surestate.statemachine.state.value.Counts;
import io.surestate.statemachine.state.value.HeapSize;
import io.surestate.statemachine.state.value.Invariants;
import io.surestate.statemachine.state.value.JobTerm;
import io.surestate.statemachine.state.value.PendingJob;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Predicate;

/**
 * Holds the live state of a cluster at one revision, which is the index of the last applied log entry. That is its jobs
 * with their tasks, its nodes with their allocations, the holds, the configured objects and the outcomes of recent
 * requests. Finished jobs are history, which {@code StateView} reads from the store.
 *
 * <p>These rules always hold:
 *
 * <ul>
 *   <li>A state is immutable, so any thread may read it without a lock. The next state shares all that did not change.
 *   <li>Entities change only through a {@code Change}. Stored rows, the digest and watch events derive from the same
 *       changes.
 *   <li>No core, byte or device is allocated twice. {@code NodeEntry} asserts that for each allocation, and {@code
 *       Conservation} recounts the touched nodes after each entry.
 *   <li>Indexes and sums, such as {@link #pending} and {@link #quotas}, are derived. {@code StateLoader} rebuilds them
 *       from the stored entities.
 * </ul>
 *
 * <p>When a job is placed, its handler reads the free amounts of each {@link #node}, and puts allocations, tasks and
 * the job into a transaction. Each put is one call of {@link #apply(Change)}, in which {@code StateChange} updates the
 * table and its indexes. A refused placement is undone by dropping those states. Otherwise the last of them is
 * published, and readers see the whole gang at once.
 */
public final class ClusterState {
    private static final ClusterState EMPTY = new ClusterState(
            0,
            0,
            ClusterMeta.getDefaultInstance(),
            JobTable.EMPTY,
            NodeTable.EMPTY,
            HoldTable.EMPTY,
            RequestTable.EMPTY,
            ResourceTable.EMPTY,
            DomainTable.EMPTY,
            QuotaTable.DISABLED,
            FootprintTable.EMPTY);

    private final long revision;
    private final long term;
    private final ClusterMeta meta;
    private final JobTable jobs;
    private final NodeTable nodes;
    private final HoldTable holds;
    private final RequestTable requests;
    private final ResourceTable resources;
    private final DomainTable domains;
    private final QuotaTable quotas;
    private final FootprintTable footprints;

    ClusterState(
            long revision,
            long term,
            ClusterMeta meta,
            JobTable jobs,
            NodeTable nodes,
            HoldTable holds,
            RequestTable requests,
            ResourceTable resources,
            DomainTable domains,
            QuotaTable quotas,
            FootprintTable footprints) {
        this.revision = revision;
        this.term = term;
        this.meta = meta;
        this.jobs = jobs;
        this.nodes = nodes;
        this.holds = holds;
        this.requests = requests;
        this.resources = resources;
        this.domains = domains;
        this.quotas = quotas;
        this.footprints = footprints;
    }

    /** Returns the state before the first entry. */
    public static ClusterState empty() {
        return EMPTY;
    }

    /** Returns the log index of the last applied entry, or 0 if there is none. */
    public long revision() {
        return revision;
    }

    /** Returns the term of the last applied entry. */
    public long term() {
        return term;
    }

    public ClusterMeta meta() {
        return meta;
    }

    /** Returns the accelerator performance table. */
    public Accelerators accelerators() {
        return new Accelerators(meta.getAcceleratorsList());
    }

    /** Returns the totals and usage of cluster-wide consumable resources. */
    public ConsumableTable consumables() {
        return nodes.ofCluster();
    }

    /** Returns the power budgets and fabric pools, with their use. */
    public DomainTable domains() {
        return domains;
    }

    /** Returns the usage that counts towards quotas and class limits. */
    public QuotaTable quotas() {
        return quotas;
    }

    /** Returns the live allocations that use cluster-wide resources, by node, then by id. */
    public List<Allocation> takersOfCluster() {
        return owned(AllocationIndex.OF_CLUSTER);
    }

    /** Returns the nominations that use cluster-wide resources. */
    public List<Allocation> nominatedOfCluster() {
        return owned(AllocationIndex.NOMINATED_OF_CLUSTER);
    }

    /** Returns whether the cluster's first command was applied. */
    public boolean initialised() {
        return !meta.getClusterId().isEmpty();
    }

    public Optional<JobEntry> job(String uid) {
        return jobs.job(uid);
    }

    public Optional<JobEntry> liveJob(String tenant, String name) {
        return jobs.named(tenant, name);
    }

    /** Returns the first tenants that have live jobs. */
    public List<String> tenantsWithJobs(int limit) {
        return jobs.tenants(limit);
    }

    /** Returns the live jobs by uid, which is by age. */
    public Collection<JobEntry> jobs() {
        return jobs.byUid().values();
    }

    /** Returns the live jobs with a greater uid than the given one, by uid. */
    public Collection<JobEntry> jobsAfter(String uid) {
        return jobs.byUid().tailMap(uid, false).values();
    }

    /** Returns the uids of all live jobs. */
    public NavigableSet<String> jobUids() {
        return jobs.byUid().navigableKeySet();
    }

    /** Returns the uids of the live jobs that have a term. The terms of nodes have none. */
    public NavigableSet<String> jobUids(JobTerm term) {
        return jobs.index().uids(term);
    }

    /** Returns the live elements of a live array, by name. */
    public List<JobEntry> elements(Job array) {
        return jobs.elements(array);
    }

    /** Returns the schedulable jobs by priority, then age. */
    public SortedSet<PendingJob> pending() {
        return jobs.pending();
    }

    /** Returns the backlog of each tenant that has pending jobs. */
    public SortedMap<String, Backlog> backlogs() {
        return jobs.backlogs();
    }

    /** Returns how many jobs wait or run for a {@link JobClasses.Scope#holder}. Each element of an array counts. */
    public long classJobs(String holder) {
        return jobs.classJobs().getOrDefault(holder, 0L);
    }

    /** Returns the running jobs below their desired tasks or spares, in queue order. */
    public SortedSet<PendingJob> growing() {
        return jobs.growing();
    }

    /** Returns the jobs that copy the results of others, by uid. */
    public List<JobEntry> jobsWithInputs() {
        return jobs.withInputs().stream().map(uid -> job(uid).orElseThrow()).toList();
    }

    public Optional<NodeEntry> node(String name) {
        return nodes.node(name);
    }

    /** Returns the node that last registered with this id. */
    public Optional<NodeEntry> nodeWithId(String id) {
        return nodes.withId(id);
    }

    /** Returns the nodes by name. */
    public Collection<NodeEntry> nodes() {
        return nodes.byName().values();
    }

    /** Returns the names under which people see the topology domains. They are for display, so apply must not read them. */
    public ShortNames shortNames() {
        return nodes.inventory().shortNames().of(nodes());
    }

    /** Returns the identity of the nodes' hardware. It differs between servers, so apply must not read it. */
    public Inventory inventory() {
        return nodes.inventory();
    }

    /** Returns the cordoned nodes by name. */
    public List<NodeEntry> cordonedNodes() {
        return nodes.cordoned().stream().map(name -> node(name).orElseThrow()).toList();
    }

    /** Returns the nodes that have devices on probation, by name. */
    public List<NodeEntry> nodesOnProbation() {
        return nodes.probation().stream().map(name -> node(name).orElseThrow()).toList();
    }

    /** Returns the names of the nodes that have quarantined devices. */
    public SortedSet<String> nodesWithQuarantines() {
        return nodes.quarantines();
    }

    /** Returns the nodes that have conditions, by name. */
    public List<NodeEntry> nodesWithConditions() {
        return nodes.conditions().stream().map(name -> node(name).orElseThrow()).toList();
    }

    /** Returns the nodes with a greater name than the given one, by name. */
    public Collection<NodeEntry> nodesAfter(String name) {
        return nodes.byName().tailMap(name, false).values();
    }

    /** Returns a live allocation. */
    public Optional<Allocation> allocation(String node, String id) {
        return node(node).flatMap(entry -> entry.allocation(id));
    }

    /** Returns the allocations that a hold keeps, by node, then by id. */
    public List<Allocation> heldBy(String hold) {
        return owned(AllocationIndex.ofHold(hold));
    }

    /** Returns the live allocations of a name, by node, then by id. */
    public List<Allocation> named(String tenant, String name) {
        return owned(AllocationIndex.ofName(tenant, name));
    }

    /** Returns a job's nominations, by node, then by id. */
    public List<Allocation> nominatedFor(String jobUid) {
        return owned(AllocationIndex.ofNominatedJob(jobUid));
    }

    /** Returns whether a node with a nomination of the job passes the test. It begins with the names next to this node's. */
    public boolean anyNominatedNode(String jobUid, String near, Predicate<String> test) {
        return nodes.byOwner().anyNodeAround(AllocationIndex.ofNominatedJob(jobUid), near, test);
    }

    /** Returns the uids of the jobs that have nominations, in whichever phase, the oldest first. */
    public List<String> nominatedJobs() {
        return nodes.byOwner().nominatedJobs();
    }

    /** Returns the spares of a running job, by node, then by id. */
    public List<Allocation> sparesOf(String jobUid) {
        return owned(AllocationIndex.ofSpares(jobUid));
    }

    /** Returns the live allocations with an IMEX channel in this NVLink domain's cluster UUID, by node, then by id. */
    public List<Allocation> imexHolders(String domain) {
        return owned(AllocationIndex.ofImexCluster(domain));
    }

    /** Returns the number of {@link #imexHolders} without reading them. */
    public int imexHolderCount(String domain) {
        return nodes.byOwner().of(AllocationIndex.ofImexCluster(domain)).size();
    }

    /** Returns the live allocations that hold the tenant's IMEX channel of this name, by node, then by id. */
    public List<Allocation> imexMembers(String tenant, String name) {
        return owned(AllocationIndex.ofImexName(tenant, name));
    }

    private List<Allocation> owned(String owner) {
        List<Allocation> owned = new ArrayList<>();
        NodeEntry node = null;
        for (AllocationIndex.Entry entry : nodes.byOwner().of(owner)) {
            if (node == null || !node.node().getName().equals(entry.node())) {
                node = node(entry.node()).orElseThrow();
            }
            owned.add(node.allocation(entry.id()).orElseThrow());
        }
        return Collections.unmodifiableList(owned);
    }

    /** Returns an active or recently ended hold. */
    public Optional<Hold> hold(String id) {
        return holds.hold(id);
    }

    /** Returns the holds by id, which is by age. */
    public Collection<Hold> holds() {
        return holds.byId().values();
    }

    /** Returns the holds with their counts and due times. */
    public HoldTable holdTable() {
        return holds;
    }

    /** Returns the outcomes of recent requests. */
    public RequestTable requests() {
        return requests;
    }

    /** Returns what the live jobs of each principal take. */
    public FootprintTable footprints() {
        return footprints;
    }

    /** Returns the objects of all resource kinds. */
    public ResourceTable resources() {
        return resources;
    }

    /** Returns a stored token, or the revocation of another credential. */
    public Optional<Token> token(String id) {
        return Optional.ofNullable(resources.of(KindCase.TOKEN, Token.class).get(id));
    }

    /** Returns the stored tokens and revocations by id. */
    public Collection<Token> tokens() {
        return resources.of(KindCase.TOKEN, Token.class).values();
    }

    /** Returns the tenants and advance reservations. */
    public SchedulingPolicy policy() {
        return new SchedulingPolicy(resources);
    }

    /** Returns true only if no node and no allocation differs. The test is cheap, and suits states that derive from one another. */
    @SuppressWarnings("ReferenceEquality")
    public boolean sharesNodesWith(ClusterState other) {
        return nodes.byName() == other.nodes.byName();
    }

    public Counts counts() {
        return new Counts(
                jobs.waiting(),
                jobs.running(),
                jobs.stopping(),
                jobs.nominated(),
                jobs.tasks(),
                nodes.byName().size(),
                nodes.allocations(),
                requests.byKey().size());
    }

    /** Returns the estimated heap of this state, with the allocations that pending tasks will get. */
    public long heapBytes() {
        long tasks = (long) jobs.tasks() * HeapSize.TASK_BYTES;
        long allocations = HeapSize.ofAllocations(Math.max(jobs.tasks(), nodes.allocations()));
        return jobs.bytes()
                + tasks
                + allocations
                + nodes.bytes()
                + nodes.byOwner().labelBytes()
                + holds.bytes()
                + requests.bytes()
                + quotas.heapBytes()
                + resources.heapBytes();
    }

    /** Returns the same state at a later revision. */
    public ClusterState at(long newRevision, long newTerm) {
        Invariants.check(newRevision > revision, "revisions grow: %d after %d", newRevision, revision);
        return new ClusterState(
                newRevision, newTerm, meta, jobs, nodes, holds, requests, resources, domains, quotas, footprints);
    }

    public ClusterState apply(Change change) {
        ClusterState after = change.accept(new StateChange(this));
        after = domains.follows(change) ? after.with(domains.after(change, this, after)) : after;
        return quotas.follows(after) ? after.with(quotas.after(change, this, after)) : after;
    }

    public ClusterState apply(List<Change> changes) {
        ClusterState state = this;
        for (Change change : changes) {
            state = state.apply(change);
        }
        return state;
    }

    JobTable jobTable() {
        return jobs;
    }

    NodeTable nodeTable() {
        return nodes;
    }

    ClusterState with(ClusterMeta changed) {
        NodeTable counting = nodes.counting(changed.getCountablesList());
        return new ClusterState(
                revision, term, changed, jobs, counting, holds, requests, resources, domains, quotas, footprints);
    }

    private ClusterState with(DomainTable changed) {
        return new ClusterState(
                revision, term, meta, jobs, nodes, holds, requests, resources, changed, quotas, footprints);
    }

    ClusterState with(QuotaTable changed) {
        return new ClusterState(
                revision, term, meta, jobs, nodes, holds, requests, resources, domains, changed, footprints);
    }

    ClusterState with(JobTable changed, FootprintTable changedFootprints) {
        return new ClusterState(
                revision, term, meta, changed, nodes, holds, requests, resources, domains, quotas, changedFootprints);
    }

    ClusterState with(JobTable changed) {
        return new ClusterState(
                revision, term, meta, changed, nodes, holds, requests, resources, domains, quotas, footprints);
    }

    ClusterState with(NodeTable changed) {
        return new ClusterState(
                revision, term, meta, jobs, changed, holds, requests, resources, domains, quotas, footprints);
    }

    ClusterState with(HoldTable changed) {
        return new ClusterState(
                revision, term, meta, jobs, nodes, changed, requests, resources, domains, quotas, footprints);
    }

    ClusterState with(RequestTable changed) {
        return new ClusterState(
                revision, term, meta, jobs, nodes, holds, changed, resources, domains, quotas, footprints);
    }

    ClusterState with(ResourceTable changed) {
        return new ClusterState(
                revision, term, meta, jobs, nodes, holds, requests, changed, domains, quotas, footprints);
    }
}
