package io.surestate.scheduler.cluster.pending;

import io.surestate.api.v1.JobSpec;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.memory.Dependency;
import io.surestate.scheduler.cluster.memory.Key;
import io.surestate.scheduler.cluster.memory.Memory;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.Set;

/** Tells whether queued jobs would fit if no other job ran. Not thread-safe. */
public final class Feasibility {
    private static final int REQUESTS_MAX = 1_024;

    private static final Key<Void, DefaultScheduler> ALL_NODES = new Key<>(Dependency.HARDWARE);
    private static final Key<Request, Boolean> FITS_ALL_NODES = new Key<>(Dependency.HARDWARE, REQUESTS_MAX);
    private static final Key<RequestClass, Boolean> FEASIBLE = new Key<>(Dependency.INVENTORY);
    private static final Key<Void, DefaultScheduler> USABLE_NODES = new Key<>(Dependency.INVENTORY);
    private static final Key<Outside, Boolean> FITS_USABLE_NODES = new Key<>(Dependency.INVENTORY, 16 * REQUESTS_MAX);
    private static final Key<Outside, Boolean> FITS_BESIDE_SUSPECTS = new Key<>(Dependency.SERVICES, REQUESTS_MAX);

    /** Tenants with equal requests share an answer. */
    private record Request(List<JobSpec> variants, Set<String> excluded, Set<String> oversized) {}

    private record Outside(RequestClass requests, Set<String> excluded, List<String> windows) {}

    private final UsageTracker tracker;
    private final Memory memory;
    private final DefaultScheduler all;
    private final DefaultScheduler usable;
    private final DefaultScheduler emptied;

    public Feasibility(UsageTracker tracker) {
        this.tracker = tracker;
        this.memory = tracker.memory();
        this.all = tracker.probing();
        this.usable = tracker.probing();
        this.emptied = tracker.probing();
    }

    /** Returns whether the job would fit if all registered nodes were empty and ready. */
    public boolean isFeasible(PendingJobs.Entry job) {
        boolean feasible = memory.get(FEASIBLE, job.requests(), () -> {
            PendingGang gang = smallest(job).ignoringFileSystems().ignoringChannel();
            Request request = new Request(
                    gang.variants(), gang.avoided().excluded(), gang.avoided().oversized());
            return memory.get(FITS_ALL_NODES, request, () -> fits(allNodes(), gang, NodeScope.ALL));
        });
        job.requests().setFeasible(feasible);
        return feasible;
    }

    /** Records a placement, which proves that the class is feasible. */
    public void placed(RequestClass requests) {
        memory.put(FEASIBLE, requests, true);
        requests.setFeasible(true);
    }

    /** Returns whether the class was found not to be feasible on the present inventory. It runs no search. */
    public static boolean isKnownInfeasible(UsageTracker tracker, RequestClass requests) {
        return requests.wasInfeasible()
                && tracker.memory().find(FEASIBLE, requests).isPresent();
    }

    /** Returns whether the job would fit if the schedulable nodes were empty, and all their devices in service. */
    public boolean fitsSchedulableNodes(PendingJobs.Entry job) {
        ClusterState state = tracker.state();
        return fits(
                allNodes(),
                smallest(job),
                NodeScope.ALL.filter(
                        name -> state.node(name).filter(NodeEntry::schedulable).isPresent()));
    }

    /** Returns whether the job would fit if the schedulable nodes were empty, without their quarantined devices. */
    public boolean fitsUsableNodes(PendingJobs.Entry job) {
        return fitsOutside(job, List.of());
    }

    /** Returns the same for those outside these windows. */
    public boolean fitsOutside(PendingJobs.Entry job, List<Window> closed) {
        return memory.get(
                FITS_USABLE_NODES,
                new Outside(job.requests(), job.requests().excluded(), Window.names(closed)),
                () -> fits(usableNodes(), smallest(job), NodeScope.outside(closed)));
    }

    /** Returns whether only its named IMEX channel keeps the job from fitting the nodes in service, even if they were empty. */
    public boolean isTooLargeForChannel(PendingJobs.Entry job) {
        return !fitsUsableNodes(job) && fits(usableNodes(), smallest(job).ignoringChannel(), NodeScope.ALL);
    }

    /** Returns whether the job would fit the nodes in service if they were empty, and each had all that it needs of file systems. */
    public boolean fitsWithAllFileSystems(PendingJobs.Entry job) {
        return fitsUsableNodes(job) || fits(usableNodes(), smallest(job).ignoringFileSystems(), NodeScope.ALL);
    }

    /** Excludes the job's suspect nodes, unless it would not fit on the others outside these windows even after their jobs have ended. */
    public void excludeSuspects(PendingJobs.Entry job, List<Window> closed) {
        RequestClass requests = job.requests();
        Set<String> suspects = requests.traits.suspects();
        if (suspects.isEmpty()) {
            return;
        }
        boolean fits = memory.get(FITS_BESIDE_SUSPECTS, new Outside(requests, suspects, Window.names(closed)), () -> {
            PendingGang gang = smallest(job);
            emptied.show(PlacementViews.emptied(
                    tracker.state(), tracker.state().consumables().capacity()));
            return fits(emptied, gang.avoiding(gang.avoided().excludingOnly(suspects)), NodeScope.outside(closed));
        });
        requests.exclude(fits ? suspects : Set.of());
    }

    private PendingGang smallest(PendingJobs.Entry job) {
        return job.gangOnAnyDomains(tracker).smallest();
    }

    private DefaultScheduler allNodes() {
        return memory.get(ALL_NODES, () -> all.show(PlacementViews.empty(tracker.state())));
    }

    private DefaultScheduler usableNodes() {
        return memory.get(USABLE_NODES, () -> usable.show(PlacementViews.usable(tracker.state())));
    }

    private static boolean fits(DefaultScheduler nodes, PendingGang gang, NodeScope scope) {
        return !nodes.probe(gang, scope).isEmpty();
    }
}
