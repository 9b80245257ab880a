package io.surestate.client.scheduler;

import io.surestate.api.GroupSize;
import io.surestate.api.Names;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.PlaceGangRequest;
import io.surestate.api.v1.PlaceGangResponse;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.TaskGroup;
import io.surestate.client.SurestateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What a scheduler sees, and where it places tasks. Nothing is sent before its function returns. Not thread-safe. */
public final class Round {
    private static final long TIMER_MILLIS_MAX = Duration.ofDays(366).toMillis();

    private final Cache cache;
    private final List<PendingJob> jobs;
    private final Set<PendingJob> offered;
    private final Map<String, Node> byName;
    private final List<Node> nodes;
    private final long nowMillis;
    private final Offer offer;
    private final PlacerSession placer;
    private final Set<PendingJob> claimed = new HashSet<>();

    /** Holds the jobs that were last given to the built-in placer with all nodes, in the order of the calls. */
    private final Set<PendingJob> delegated = new LinkedHashSet<>();

    private final Map<PendingJob, Map<Slot, Placement>> placed = new LinkedHashMap<>();
    private final Map<PendingJob, String> reasons = new HashMap<>();
    private final Victims victims;
    private Optional<Set<RunningJob>> own = Optional.empty();
    private List<TopologyDomain> domains = List.of();

    /** The placer's reasons by request, until resources are given back. */
    private final Map<Object, String> misfits = new HashMap<>();

    /** Holds the nodes that may still fit a shape of tasks, until resources are given back. */
    private final Map<Object, List<Node>> fitting = new HashMap<>();

    /** Why the placer is not asked again in this round. */
    private String failure = "";

    /** Counts the placements and evictions that are not committed. */
    private int uncommitted;

    private boolean over;

    private record Slot(String group, int index) {}

    /** A complete gang or the evictions of a victim, with its job. */
    record Decision(PendingJob job, String tenant, GangPlacement gang) {
        boolean preempts() {
            return gang.getPlacementsCount() == 0;
        }
    }

    Round(Cache cache, Offer offer, long nowMillis, Function<PlaceGangRequest, PlaceGangResponse> placer) {
        this.cache = cache;
        this.offer = offer;
        this.jobs = offer.jobs().stream()
                .sorted(Comparator.comparingInt(PendingJob::priority).reversed().thenComparing(PendingJob::uid))
                .toList();
        this.offered = new HashSet<>(jobs);
        this.byName = offer.nodes();
        this.nodes = List.copyOf(byName.values());
        this.nowMillis = nowMillis;
        this.placer = new PlacerSession(
                cache.session(),
                placer,
                this::assumed,
                job -> Optional.ofNullable(placed.get(job))
                        .map(placements -> gang(job, placements).build()));
        this.uncommitted = cache.assumed().values().stream()
                .mapToInt(gang -> Math.max(gang.getPlacementsCount(), gang.getEvictionsCount()))
                .sum();
        this.victims = new Victims(cache, byName);
        NamedChannels.restrict(
                cache, jobs, job -> placed.getOrDefault(job, Map.of()).values());
    }

    /** Those that can be placed now, by priority and then by age. */
    public List<PendingJob> jobs() {
        return jobs;
    }

    /** Those that take tasks, by name. */
    public List<Node> nodes() {
        return nodes;
    }

    /** Returns the nodes that the task fits now. With many jobs, this is much faster than asking each node. */
    public List<Node> nodesFor(Task task) {
        List<Node> found = fitting.getOrDefault(task.shape(), nodes).stream()
                .filter(node -> node.fits(task))
                .toList();
        if (task.job().excluded.isEmpty()
                && task.job().message().getSpec().getImexChannel().isEmpty()) {
            fitting.put(task.shape(), found);
        }
        return found;
    }

    /** Returns the whole cluster and the domains of its nodes, each before those inside it. */
    public List<TopologyDomain> domains() {
        if (domains.isEmpty()) {
            domains = TopologyDomain.buildTree(nodes).walk().toList();
        }
        return domains;
    }

    /** Returns the node's domains from the outermost level down, without the whole cluster. */
    public List<TopologyDomain> domainsOf(Node node) {
        if (!node.equals(byName.get(node.name()))) {
            throw new IllegalArgumentException(Names.message("node", node.name(), "one of this round"));
        }
        return domains().get(0).descend(node);
    }

    /** Cluster time. */
    public long nowMillis() {
        return nowMillis;
    }

    /** The running jobs of all schedulers. */
    public List<Job> running() {
        return cache.jobs().stream()
                .filter(job -> job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                        && !job.getStatus().hasArray())
                .toList();
    }

    /** Returns the jobs of all schedulers that ran when the round began, by age. */
    public List<RunningJob> runningJobs() {
        return cache.running();
    }

    /** Returns those of them that are this scheduler's. A round in which jobs move or have their turn has none. */
    public List<RunningJob> preemptible() {
        return List.copyOf(own());
    }

    private Set<RunningJob> own() {
        if (own.isEmpty()) {
            own = Optional.of(runningJobs().stream()
                    .filter(job -> offer.isGeneral() && cache.isOwn(job.message()))
                    .collect(Collectors.toCollection(LinkedHashSet::new)));
        }
        return own.get();
    }

    /** Stops the job, which then waits again, and frees its resources for the rest of this round. */
    public void preempt(RunningJob job) {
        preempt(job, "");
    }

    /** Preempts the job, and tells its owner why. */
    public void preempt(RunningJob job, String reason) {
        requirePreemptible(job);
        if (victims.add(job, reason)) {
            placer.evicted(Victims.gang(job, ""));
            uncommitted += job.allocations().size();
        }
        forgetMisfits();
    }

    /** Takes back {@link #preempt}, unless this round has placed tasks on the job's resources. Returns whether it runs on. */
    public boolean reprieve(RunningJob job) {
        requirePreemptible(job);
        if (victims.has(job) && victims.remove(job)) {
            placer.reprieved(Victims.gang(job, ""));
            uncommitted -= job.allocations().size();
        }
        return !victims.has(job);
    }

    /**
     * Lets the job wait in the built-in queue, by its priority and its tenant's share, and returns whether its turn has come. In that
     * round, what the queue has held for it is free. The claim ends with the first round that does not repeat it.
     */
    public boolean claimTurn(PendingJob job) {
        requireOffered(job);
        claimed.add(job);
        return offer.kind() != Offer.Kind.WAITING;
    }

    /** Asks for a round in so many milliseconds. The earliest request counts, and the next round cancels it. */
    public void wakeAfter(long millis) {
        requireOpen();
        if (millis < 0 || millis > TIMER_MILLIS_MAX) {
            throw new IllegalArgumentException(Names.message("millis", Long.toString(millis), "0 to a year"));
        }
        Clock clock = cache.clock();
        long at = nowMillis + Math.max(1, millis);
        clock.wakeMillis = clock.wakeMillis == 0 ? at : Math.min(at, clock.wakeMillis);
    }

    /** Gives the task cores, memory and devices of a node that it fits, the fullest first, and deducts them. */
    public void place(Task task, Node node) {
        placeAmong(task, node, ordinal -> true);
    }

    /** Places the task, and chooses its devices from those with these ordinals. */
    public void place(Task task, Node node, Collection<Integer> devices) {
        placeAmong(task, node, devices::contains);
    }

    private void placeAmong(Task task, Node node, IntPredicate among) {
        requireOffered(task.job());
        Slot slot = new Slot(task.group().getName(), task.index());
        String which = "task " + slot.group() + "/" + slot.index() + " of job "
                + task.job().name();
        if (placed.getOrDefault(task.job(), Map.of()).containsKey(slot)) {
            throw new IllegalArgumentException(which + ": placed twice (expected: once)");
        }
        boolean current = node.equals(byName.get(node.name()));
        Claim.Builder claim = current ? node.claim(task, among).orElse(null) : null;
        if (claim == null) {
            String problem = current && node.fits(task)
                    ? "the given devices of " + node.name() + " (expected: ordinals with room)"
                    : node.name() + " (expected: a node of this round for which fits holds)";
            throw new IllegalArgumentException(which + ": does not fit " + problem);
        }
        placer.changed(task.job());
        take(
                task.job(),
                Placement.newBuilder()
                        .setGroup(slot.group())
                        .setIndex(slot.index())
                        .setNode(node.name())
                        .setNodeEpoch(node.message().getStatus().getEpoch())
                        .setClaim(claim)
                        .build());
    }

    /** Gives back what the task has got in this round, if anything. */
    public void unplace(Task task) {
        requireOffered(task.job());
        placed.computeIfPresent(task.job(), (job, placements) -> {
            Placement undone = placements.remove(new Slot(task.group().getName(), task.index()));
            if (undone != null) {
                placer.changed(job);
                add(undone, 1);
                forgetMisfits();
            }
            return placements.isEmpty() ? null : placements;
        });
    }

    /**
     * Has the built-in placer place the whole job, or leaves it pending with the placer's reason. If all jobs that a round leaves pending
     * were passed here in the order of {@link #jobs()}, they claim their turn beside the jobs of the built-in scheduler.
     */
    public boolean placeBuiltin(PendingJob job) {
        boolean fits = placeBuiltinOn(job, List.of());
        delegated.add(job);
        return fits;
    }

    /** Has the built-in placer place the whole job on some of these nodes. */
    public boolean placeBuiltin(PendingJob job, Collection<Node> among) {
        if (among.isEmpty()) {
            leavePending(job, "its scheduler offers it no node");
            return false;
        }
        return placeBuiltinOn(job, among.stream().map(Node::name).distinct().toList());
    }

    private boolean placeBuiltinOn(PendingJob job, List<String> names) {
        leavePending(job, "");
        if (offer.kind() == Offer.Kind.TURN && placeAsHeld(job, names)) {
            return true;
        }
        Object request = List.of(job.requirements(), names);
        String reason = failure.isEmpty() ? misfits.getOrDefault(request, "") : failure;
        reason = reason.isEmpty() ? askPlacer(job, names) : reason;
        if (!reason.isEmpty()) {
            reasons.put(job, reason);
            misfits.put(request, reason);
        }
        return reason.isEmpty();
    }

    /** Takes the placements that the queue has chosen, unless this round has given them to another job. */
    private boolean placeAsHeld(PendingJob job, List<String> names) {
        Collection<Allocation> held = cache.heldFor(job.uid());
        Set<String> allowed = names.isEmpty() ? byName.keySet() : new HashSet<>(names);
        for (Allocation allocation : held) {
            Node node = byName.get(allocation.getNode());
            if (node != null && allowed.contains(node.name())) {
                placer.changed(job);
                take(
                        job,
                        Placement.newBuilder()
                                .setGroup(allocation.getTask().getGroup())
                                .setIndex(allocation.getTask().getIndex())
                                .setNode(node.name())
                                .setNodeEpoch(node.message().getStatus().getEpoch())
                                .setClaim(allocation.getClaim())
                                .build());
            }
            if (node == null || !allowed.contains(node.name()) || node.lacks(allocation.getClaim())) {
                leavePending(job, "");
                return false;
            }
        }
        return !held.isEmpty();
    }

    /** Gives back what the job's tasks have got in this round, and tells its owner why it waits. */
    public void leavePending(PendingJob job, String reason) {
        requireOffered(job);
        Map<Slot, Placement> undone = placed.remove(job);
        delegated.remove(job);
        if (undone != null) {
            placer.changed(job);
            undone.values().forEach(placement -> add(placement, 1));
            forgetMisfits();
        }
        reasons.put(job, reason);
    }

    private void forgetMisfits() {
        misfits.clear();
        fitting.clear();
    }

    private void requireOpen() {
        if (over) {
            throw new IllegalStateException("round: over (expected: the round with which the function was called)");
        }
    }

    private void requirePreemptible(RunningJob job) {
        requireOpen();
        if (!own().contains(job)) {
            throw new IllegalArgumentException(Names.message("job", job.name(), "one of round.preemptible()"));
        }
    }

    private void requireOffered(PendingJob job) {
        requireOpen();
        if (!offered.contains(job)) {
            throw new IllegalArgumentException(Names.message("job", job.name(), "one of this round"));
        }
    }

    private void take(PendingJob job, Placement placement) {
        placed.computeIfAbsent(job, none -> new LinkedHashMap<>())
                .put(new Slot(placement.getGroup(), placement.getIndex()), placement);
        add(placement, -1);
    }

    private void add(Placement placement, int sign) {
        uncommitted -= sign;
        Node node = byName.get(placement.getNode());
        if (node != null) {
            node.add(placement.getClaim(), sign);
            cache.touch(node.name());
        }
    }

    /** Returns why it does not fit. */
    private String askPlacer(PendingJob job, List<String> names) {
        if (uncommitted > LedgerLimits.PLACEMENTS_PER_PLAN_MAX) {
            failure = "its scheduler first commits the jobs before it";
            return failure;
        }
        PlaceGangResponse response;
        try {
            response = placer.place(job, names);
        } catch (SurestateException failed) {
            failure = "the built-in placer did not answer: " + failed.getMessage();
            return failure;
        }
        if (!response.hasGang()) {
            return response.getReason().isEmpty() ? "it does not fit" : response.getReason();
        }
        response.getGang().getPlacementsList().forEach(placement -> take(job, placement));
        return "";
    }

    private List<GangPlacement> assumed() {
        List<GangPlacement> all = new ArrayList<>(cache.assumed().values());
        victims.evictions().forEach(eviction -> all.add(eviction.gang()));
        placed.forEach((job, placements) -> all.add(gang(job, placements).build()));
        return all;
    }

    private static GangPlacement.Builder gang(PendingJob job, Map<Slot, Placement> placements) {
        return GangPlacement.newBuilder()
                .setJobUid(job.uid())
                .setGeneration(job.message().getGeneration())
                .setAttempt(job.message().getStatus().getAttempt())
                .addAllPlacements(placements.values());
    }

    /** Calls the function. Returns the evictions and the complete gangs, and assumes them. */
    List<Decision> run(Consumer<Round> function) {
        cache.clock().nowMillis = nowMillis;
        if (offer.isGeneral()) {
            cache.clock().wakeMillis = 0;
        }
        List<PendingJob> narrowed = offer.kind() == Offer.Kind.TURN ? jobs : List.of();
        narrowed.forEach(job -> job.narrowTo(cache.heldFor(job.uid())));
        try {
            function.accept(this);
        } finally {
            over = true;
            narrowed.forEach(PendingJob::widen);
        }
        List<Decision> decisions = new ArrayList<>(victims.evictions());
        Set<String> freed = victims.nodeNames();
        placed.forEach((job, placements) -> {
            if (job.message().getSpec().getGroupsList().stream().allMatch(group -> isComplete(group, placements))) {
                boolean waits = placements.values().stream().anyMatch(placement -> freed.contains(placement.getNode()));
                decisions.add(new Decision(
                        job, job.tenant(), withMove(gang(job, placements).setNominate(waits))));
            }
        });
        decisions.forEach(decision -> cache.assume(decision.job().uid(), decision.gang()));
        if (leavesTheOrderToTheQueue()) {
            claimed.addAll(delegated);
        }
        for (PendingJob job : jobs) {
            job.claims = Optional.of(!job.moving() && claimed.contains(job));
            // A conflict stays the reason while it keeps the job off some nodes.
            if (!cache.assumed().containsKey(job.uid()) && job.excluded.isEmpty()) {
                job.reason = reason(job);
            }
        }
        return decisions;
    }

    /** Turns would overrule a function that has an order of its own, and are of no use unless the built-in scheduler has jobs. */
    private boolean leavesTheOrderToTheQueue() {
        return !delegated.isEmpty() && pending(delegated).equals(pending(jobs)) && cache.hasBuiltinJobs();
    }

    private List<PendingJob> pending(Collection<PendingJob> some) {
        return some.stream().filter(job -> !placed.containsKey(job)).toList();
    }

    /** An elastic group may lack its last tasks. */
    private static boolean isComplete(TaskGroup group, Map<Slot, Placement> placements) {
        int[] tasks = IntStream.range(0, group.getCount())
                .filter(index -> placements.containsKey(new Slot(group.getName(), index)))
                .toArray();
        return tasks.length >= GroupSize.min(group) && tasks[tasks.length - 1] < tasks.length;
    }

    private GangPlacement withMove(GangPlacement.Builder gang) {
        for (Allocation allocation : offer.leaving()) {
            gang.setMove("node " + offer.leaving().get(0).getNode() + " is draining")
                    .addEvictions(Victims.eviction(allocation));
        }
        return gang.build();
    }

    private String reason(PendingJob job) {
        if (placed.containsKey(job)) {
            return "its scheduler has placed only some of its tasks";
        }
        String reason = reasons.getOrDefault(job, "");
        boolean misleads = !reason.isEmpty()
                && job.message().getSpec().getGroupsList().stream().anyMatch(Task::isBuiltinOnly)
                && !misfits.containsValue(reason);
        return misleads ? reason + "; it has requests that only the built-in placer assigns" : reason;
    }
}
