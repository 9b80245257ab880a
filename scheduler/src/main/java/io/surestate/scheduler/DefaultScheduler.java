package io.surestate.scheduler;

import io.surestate.api.Names;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanMode;
import io.surestate.scheduler.capacity.Claims;
import io.surestate.scheduler.capacity.ClusterConsumables;
import io.surestate.scheduler.capacity.DeviceClass;
import io.surestate.scheduler.capacity.DomainAccount;
import io.surestate.scheduler.capacity.Fit;
import io.surestate.scheduler.capacity.GpuVendors;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.gang.GangRequest;
import io.surestate.scheduler.gang.TaskPlacement;
import io.surestate.scheduler.policy.Policies;
import io.surestate.scheduler.policy.PolicyFactory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The default scheduler: places gangs in the given order by policy and topology, each with at least its minimum size or
 * not at all, and grows running gangs. Caches rows between views and refreshes only changed nodes. Not thread-safe.
 */
public final class DefaultScheduler {
    private final String name;
    private final CapacityCache rows;
    private final RecentRequests recent = new RecentRequests();
    private List<TaskPlacement> lastTasks = List.of();
    private int lastDomains;
    private ClusterConsumables consumablesBeforeLast = ClusterConsumables.NONE;

    /**
     * @param name the scheduler name that jobs ask for
     * @param random the source for randomized policies; the same random numbers give the same plans
     */
    public DefaultScheduler(String name, PolicyFactory policy, RandomGenerator random) {
        this.name = name;
        this.rows = new CapacityCache(policy, random);
    }

    /** Returns a scheduler that places jobs, and whose policy learns from them. */
    public static DefaultScheduler placing(RandomGenerator random) {
        return new DefaultScheduler(
                Names.SCHEDULER_DEFAULT, new Policies().named("surestate").orElseThrow(), random);
    }

    /** Returns a scheduler that only tests whether jobs would fit. It does not learn, and uses no random numbers. */
    public static DefaultScheduler probing() {
        return new DefaultScheduler(
                Names.SCHEDULER_DEFAULT, new Policies().named("bestfit").orElseThrow(), () -> 0);
    }

    /** Makes a whole plan, in which each gang is placed whole or not at all. */
    public Schedule place(PlacementView view, List<PendingGang> gangs) {
        show(view);
        Plan.Builder plan = Plan.newBuilder()
                .setScheduler(name)
                .setSeenRevision(view.revision())
                .setMode(PlanMode.PLAN_MODE_PER_GROUP);

        Map<String, String> reasons = new LinkedHashMap<>();
        for (PendingGang gang : gangs) {
            Optional<GangPlacement> placed = take(gang, NodeScope.ALL);
            placed.ifPresent(plan::addGangs);
            if (placed.isEmpty() && gang.joined().isEmpty()) {
                reasons.put(gang.jobUid(), reason(gang, NodeScope.ALL));
            }
        }
        return new Schedule(plan.build(), reasons);
    }

    /** Begins a plan that is built gang by gang, and discards the one before. */
    public DefaultScheduler show(PlacementView view) {
        rows.keepLast();
        rows.show(view);
        recent.follow(view, rows.rules());
        lastTasks = List.of();
        consumablesBeforeLast = rows.consumables();
        return this;
    }

    /** Places or grows a gang with the first alternative that fits. Later gangs of the plan cannot have its resources. */
    public Optional<GangPlacement> take(PendingGang gang, NodeScope scope) {
        return takeVariant(gang, scope).map(variant -> placement(gang, variant, lastTasks));
    }

    /** Returns the nodes that {@link #take} would give the gang; empty if it does not fit. It takes nothing. */
    public Set<String> probe(PendingGang gang, NodeScope scope) {
        takeVariant(gang, scope);
        Set<String> nodes = new TreeSet<>();
        lastTasks.forEach(task -> nodes.add(rows.row(task.place().node()).name()));
        undo();
        return nodes;
    }

    private Optional<JobSpec> takeVariant(PendingGang gang, NodeScope scope) {
        rows.keepLast();
        if (gang.joined().isEmpty()) {
            for (NodeScope preferred : gang.avoided().preferred(scope)) {
                Optional<JobSpec> placed = takeIn(gang, preferred);
                // An elastic gang that started smaller would only grow onto the avoided nodes.
                if (lastTasks.size() >= gang.fullSize()) {
                    return placed;
                }
                undo();
            }
        }
        return takeIn(gang, gang.avoided().allowed(scope));
    }

    private Optional<JobSpec> takeIn(PendingGang gang, NodeScope scope) {
        consumablesBeforeLast = rows.consumables();
        lastTasks = List.of();
        for (JobSpec variant : gang.variants()) {
            lastTasks = onOneVendor(gang, variant, scope);
            if (!lastTasks.isEmpty()) {
                return Optional.of(variant);
            }
        }
        return Optional.empty();
    }

    /** A gang keeps its vendor. One that has none takes the policy's choice, unless that is mixed. */
    private List<TaskPlacement> onOneVendor(PendingGang gang, JobSpec variant, NodeScope scope) {
        Map<String, JobSpec> byVendor = OneVendor.alternatives(variant, rows.vendors());
        if (byVendor.isEmpty()) {
            return tasks(gang, variant, scope);
        }
        Set<String> held = new TreeSet<>();
        gang.joined().stream()
                .filter(task -> OneVendor.binds(variant, task.group(), rows.vendors()))
                .forEach(task -> held.addAll(task.vendors()));
        held.remove("");
        if (!held.isEmpty()) {
            return best(gang, held.stream().filter(byVendor::containsKey).map(byVendor::get), scope);
        }
        List<TaskPlacement> tasks = tasks(gang, variant, scope);
        Set<String> chosen = vendors(variant, tasks);
        // GPUs of an unknown vendor suit only a job that lists none.
        boolean oneVendor = chosen.size() == 1 || (chosen.isEmpty() && !OneVendor.listsVendors(variant));
        if (tasks.isEmpty() || (oneVendor && byVendor.keySet().containsAll(chosen))) {
            return tasks;
        }
        rows.undo(tasks, consumablesBeforeLast);
        chosen.addAll(byVendor.keySet());
        return best(gang, chosen.stream().filter(byVendor::containsKey).map(byVendor::get), scope);
    }

    /** Returns the vendors of the GPUs that must be of one, in the order of the tasks. */
    private Set<String> vendors(JobSpec variant, List<TaskPlacement> tasks) {
        Set<String> vendors = new LinkedHashSet<>();
        for (TaskPlacement task : tasks) {
            Fit fit = task.place().fit();
            for (int at = 0; at < fit.deviceCount() && OneVendor.binds(variant, task.group(), rows.vendors()); at++) {
                DeviceClass device = rows.row(task.place().node()).deviceClass(fit.devicePosition(at));
                if (GpuVendors.counts(device)) {
                    vendors.add(device.vendor());
                }
            }
        }
        return vendors;
    }

    /** Takes the first of the requests that get the most tasks, on the fewest domains. */
    private List<TaskPlacement> best(PendingGang gang, Stream<JobSpec> alternatives, NodeScope scope) {
        record Trial(JobSpec request, int tasks, int domains) {}
        List<JobSpec> requests = alternatives.toList();
        if (requests.size() == 1) {
            return tasks(gang, requests.getFirst(), scope);
        }
        List<Trial> trials = new ArrayList<>();
        for (JobSpec request : requests) {
            List<TaskPlacement> tasks = tasks(gang, request, scope);
            trials.add(new Trial(request, tasks.size(), gang.joined().isEmpty() ? lastDomains : 0));
            rows.undo(tasks, consumablesBeforeLast);
        }
        return trials.stream()
                .filter(trial -> trial.tasks() > 0)
                .min(Comparator.comparingInt((Trial trial) -> -trial.tasks()).thenComparingInt(Trial::domains))
                .map(trial -> tasks(gang, trial.request(), scope))
                .orElse(List.of());
    }

    private List<TaskPlacement> tasks(PendingGang gang, JobSpec variant, NodeScope scope) {
        return gang.joined().isEmpty() ? start(variant, gang.domainsMax(), scope) : grow(gang, variant, scope);
    }

    /** Counts the innermost domains of the gang that was last started or probed, or returns 0 if its tasks need not be close. */
    public int lastDomains() {
        return lastDomains;
    }

    /** Returns whether any tasks of the gang are placed close together. */
    public boolean keepsClose(PendingGang gang) {
        return gang.variants().stream()
                .flatMap(variant -> requests(variant).stream())
                .anyMatch(request -> request.groups().stream().anyMatch(request::packs));
    }

    /** Counts the searches for a start that have run. A search that has failed sleeps until a node could help it, and does not count. */
    public long searches() {
        return rows.searches();
    }

    /** Says whether a search that has failed sleeps, which it does unless this is called. The plans are the same. */
    public DefaultScheduler sleeping(boolean sleeps) {
        rows.setSleeps(sleeps);
        return this;
    }

    /** Undoes the last {@link #take}. */
    public void undo() {
        rows.undo(lastTasks, consumablesBeforeLast);
        lastTasks = List.of();
    }

    /** Explains why the first alternative of a pending gang does not fit. */
    public String reason(PendingGang gang, NodeScope scope) {
        return reason(gang, scope, shortage(gang, scope));
    }

    /** Explains why the gang does not fit, for a caller that already has its {@link #shortage}. */
    public String reason(PendingGang gang, NodeScope scope, Optional<DomainAccount.Shortage> shortage) {
        if (shortage.isPresent()) {
            return shortage.get().reason();
        }
        if (gang.variants().isEmpty()) {
            return "no accelerator model satisfies the request";
        }
        JobSpec variant = gang.variants().get(0);
        NodeScope allowed = gang.avoided().allowed(scope);
        Map<String, JobSpec> byVendor = OneVendor.alternatives(variant, rows.vendors());
        if (byVendor.isEmpty() || !fitsAsItIs(variant, allowed) || fits(variant, allowed)) {
            return rows.misfit(requests(variant).getLast(), allowed);
        }
        return byVendor.entrySet().stream()
                .map(one -> "; with " + one.getKey() + ", "
                        + rows.misfit(requests(one.getValue()).getLast(), allowed))
                .collect(Collectors.joining(
                        "",
                        OneVendor.listsVendors(variant)
                                ? "its GPUs must be of one of its vendors"
                                : "its GPUs must be of one vendor, unless its topology has mixedVendors",
                        ""));
    }

    /** Returns the budget or fabric pool that alone keeps the first alternative of a pending gang from fitting. */
    public Optional<DomainAccount.Shortage> shortage(PendingGang gang, NodeScope scope) {
        if (gang.variants().isEmpty()) {
            return Optional.empty();
        }
        List<GangRequest> requests = requests(gang.variants().get(0));
        return rows.shortage(requests.getLast(), gang.avoided().allowed(scope));
    }

    /** Returns whether a request fits at its minimum size. */
    public boolean fits(JobSpec variant, NodeScope scope) {
        Map<String, JobSpec> byVendor = OneVendor.alternatives(variant, rows.vendors());
        return byVendor.isEmpty()
                ? fitsAsItIs(variant, scope)
                : byVendor.values().stream().anyMatch(request -> fitsAsItIs(request, scope));
    }

    private boolean fitsAsItIs(JobSpec request, NodeScope scope) {
        return rows.fits(requests(request).getLast().smallest(), scope);
    }

    /** Returns how much of a budget or fabric pool the plan has left. */
    public long left(String label) {
        return rows.left(label);
    }

    private List<GangRequest> requests(JobSpec variant) {
        return recent.of(variant, rows.consumables());
    }

    private List<TaskPlacement> start(JobSpec variant, int domainsMax, NodeScope scope) {
        List<GangRequest> requests = requests(variant);
        for (int at = 0; at < requests.size(); at++) {
            GangRequest request =
                    domainsMax == 0 ? requests.get(at) : requests.get(at).near(domainsMax);
            List<TaskPlacement> tasks = start(request, scope);
            if (lastDomains > 1
                    && at + 1 < requests.size()
                    && !requests.get(at + 1).greedy()) {
                // The next request gives up a preference such as NUMA alignment, which is worth no further domain.
                rows.undo(tasks, consumablesBeforeLast);
                List<TaskPlacement> closer = start(requests.get(at + 1).near(lastDomains - 1), scope);
                if (closer.size() >= tasks.size()) {
                    return closer;
                }
                rows.undo(closer, consumablesBeforeLast);
                tasks = start(request, scope);
            }
            if (!tasks.isEmpty()) {
                return tasks;
            }
        }
        return List.of();
    }

    private List<TaskPlacement> start(GangRequest request, NodeScope scope) {
        List<TaskPlacement> tasks = rows.place(request, scope);
        lastDomains = tasks.isEmpty() ? 0 : rows.span(request, tasks);
        return tasks;
    }

    private List<TaskPlacement> grow(PendingGang gang, JobSpec variant, NodeScope scope) {
        rows.locate(gang.joined());
        GrowthRequests requests = new GrowthRequests(
                variant,
                requested -> GangRequests.shape(requested, rows.consumables(), rows.weights(variant)),
                gang.joined(),
                rows::indexOf);
        return requests.all().stream()
                .flatMap(request -> rows.grow(request, scope).stream())
                .toList();
    }

    private GangPlacement placement(PendingGang gang, JobSpec variant, List<TaskPlacement> tasks) {
        GangPlacement.Builder placed = GangPlacement.newBuilder()
                .setJobUid(gang.jobUid())
                .setGeneration(gang.generation())
                .setAttempt(gang.attempt());
        for (TaskPlacement task : tasks) {
            NodeRow row = rows.row(task.place().node());
            Claim claim = GangRequests.claim(
                    variant, task, Claims.of(row, task.place().fit()));
            Placement.Builder placement = placed.addPlacementsBuilder()
                    .setGroup(task.group())
                    .setIndex(gang.joined().isEmpty() ? GangRequests.index(variant, task) : task.index())
                    .setNode(row.name())
                    .setNodeEpoch(row.epoch())
                    .setClaim(claim);
            rows.telemetry(row.name()).ifPresent(placement::setTelemetry);
        }
        return placed.build();
    }
}
