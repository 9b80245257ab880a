package io.surestate.server.job;

import io.surestate.api.Words;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Placement;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.PlacementView.Kept;
import io.surestate.scheduler.Scheduler;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.ClusterCountables;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.PendingJob;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Collectors;

/**
 * Room for the first job that has waited long: nodes on which it would fit if they were empty, those first on which least is held, and what it asks for of
 * the whole cluster. Nothing that
 * stands behind it in the line is placed there until it starts, so that what runs there makes room for it sooner or later. One job at a time.
 * Soft: a new leader chooses again. Leader loop only.
 */
final class KeptRoom {
    private static final int TRIED_MAX = 8;
    /** At one look, while somebody has a room: there is no hurry. */
    private static final int TRIED_BEFORE_OWNER_MAX = 1;

    private final Scheduler scheduler;
    private Optional<PendingJob> owner = Optional.empty();
    private Kept what = Kept.NOTHING;
    private Optional<PendingJob> tried = Optional.empty();

    /** The scheduler is used for this alone. */
    KeptRoom(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    void forget() {
        owner = Optional.empty();
        what = Kept.NOTHING;
        tried = Optional.empty();
    }

    Kept what() {
        return what;
    }

    /** For people: {@code 2 nodes and licenses/ansys}. */
    String words() {
        String names = String.join(", ", what.countables());
        if (what.nodes().isEmpty()) {
            return names;
        }
        return Words.counted(what.nodes().size(), "node") + (names.isEmpty() ? "" : " and " + names);
    }

    /** Whose the room is. */
    Optional<String> ownerUid() {
        return owner.map(PendingJob::uid);
    }

    /** Whether a job stands before or is the one that the room is kept for. */
    boolean isOpenTo(PendingJob job) {
        return owner.map(kept -> job.compareTo(kept) <= 0).orElse(true);
    }

    /** Gives up what nobody waits for any more, and looks for the first job in the line that could have a room. */
    void look(StateView view, long nowMillis) {
        boolean stands = owner.flatMap(kept -> view.state().job(kept.uid()))
                        .filter(entry -> entry.job().getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING)
                        .isPresent()
                && !what.nodes().isEmpty()
                && what.nodes().stream().allMatch(name -> usable(view, name));
        if (!stands) {
            owner = Optional.empty();
            what = Kept.NOTHING;
        }
        find(view, nowMillis, stands ? TRIED_BEFORE_OWNER_MAX : TRIED_MAX);
    }

    /**
     * Goes on behind those that were tried at the last look and would not fit on empty nodes then, as far as the job that has the room: nodes that came back
     * may serve one that stands before it.
     */
    private void find(StateView view, long nowMillis, int most) {
        SortedSet<PendingJob> rest = tried.map(last -> view.state().pending().tailSet(last))
                .orElseGet(() -> view.state().pending());
        List<PendingJob> next = rest.stream()
                .takeWhile(job -> owner.map(kept -> job.compareTo(kept) < 0).orElse(true))
                .filter(job -> tried.filter(job::equals).isEmpty())
                .filter(job -> waitsLong(view, job, nowMillis))
                .limit(most)
                .toList();
        Optional<Room> found =
                next.stream().flatMap(job -> room(view, job).stream()).findFirst();
        found.ifPresent(this::keep);
        tried = found.isPresent() || next.isEmpty() ? Optional.empty() : Optional.of(next.get(next.size() - 1));
    }

    private static boolean usable(StateView view, String name) {
        return view.state().node(name).filter(NodeEntry::schedulable).isPresent();
    }

    /** Cluster time at which a pending job has waited long; an outage counts as waiting. */
    static long longAtMillis(StateView view, PendingJob next) {
        Job job = view.state().job(next.uid()).orElseThrow().job();
        ClusterMeta meta = view.state().meta();
        return job.getCreatedMillis()
                - meta.getWallOffsetMillis()
                + meta.getSettings().getKeepRoomAfterMillis();
    }

    /** Whether a job of the server's own scheduler has waited so long, and may start now. */
    static boolean waitsLong(StateView view, PendingJob next, long nowMillis) {
        Job job = view.state().job(next.uid()).orElseThrow().job();
        return job.getSpec().getScheduler().equals(SchedulingLoop.SCHEDULER)
                && longAtMillis(view, next) <= nowMillis
                && job.getStatus().getNotBeforeMillis() <= nowMillis;
    }

    private record Room(PendingJob owner, Kept what) {}

    private void keep(Room room) {
        owner = Optional.of(room.owner());
        what = room.what();
    }

    /** Nodes are kept only for who could start there: what the cluster has too little of may take long to come back. */
    private Optional<Room> room(StateView view, PendingJob next) {
        JobSpec spec = view.state().job(next.uid()).orElseThrow().job().getSpec();
        List<JobSpec> ways = view.state().accelerators().alternatives(spec);
        if (ways.isEmpty()) {
            return Optional.empty();
        }
        PendingGang gang = new PendingGang(next.uid(), 1, 1, ways, List.of(), true);
        ClusterCountables countables = view.state().countables();
        Set<String> names = ofCluster(view, spec);
        Set<String> nodes = nodes(PlacementViews.emptied(view, countables.free()), gang);
        boolean some = !nodes.isEmpty()
                || (!names.isEmpty()
                        && !nodes(PlacementViews.emptied(view, countables.capacity()), gang)
                                .isEmpty());
        return some ? Optional.of(new Room(next, new Kept(nodes, names))) : Optional.empty();
    }

    private Set<String> nodes(PlacementView emptied, PendingGang gang) {
        return scheduler.place(emptied, List.of(gang)).plan().getGangsList().stream()
                .map(GangPlacement::getPlacementsList)
                .flatMap(List::stream)
                .map(Placement::getNode)
                .collect(Collectors.toSet());
    }

    private static Set<String> ofCluster(StateView view, JobSpec spec) {
        return spec.getGroupsList().stream()
                .flatMap(group -> group.getResources().getCountablesList().stream())
                .map(Countable::getName)
                .filter(view.state().countables()::counts)
                .collect(Collectors.toSet());
    }
}
