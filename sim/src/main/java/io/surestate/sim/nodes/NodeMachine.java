package io.surestate.sim.nodes;

import io.surestate.api.Names;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.Plan;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.Schedule;
import io.surestate.scheduler.policy.Policies;
import io.surestate.scheduler.queue.ProcessorCapacity;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.queue.Reservation;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.sim.batch.Machine;
import io.surestate.sim.cluster.CachedPlacementViews;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * A cluster of nodes as the machine of a replay. A job fits if the scheduler can place its gang; it is submitted and
 * committed when taken, and reported finished when released. The head's reservation counts accelerators only, so a gang
 * that requires one domain may start later. Not thread-safe.
 */
public final class NodeMachine implements Machine {
    private static final String POLICY = "surestate";
    private static final long SECOND_MILLIS = 1_000;

    private final GangCluster gangCluster;
    private final GangForm form;
    private final int mostFree;
    private final VirtualCluster cluster;
    private final CachedPlacementViews offers = new CachedPlacementViews();
    private final DefaultScheduler scheduler;
    private final ProcessorCapacity counted;
    private final GangMeasures measures;
    private final Map<Long, Running> running = new LinkedHashMap<>();
    /** Gang sizes that did not fit since the last release. */
    private final TreeSet<Integer> unplaceable = new TreeSet<>();

    /** Nodes that changed since the scheduler looked. */
    private final TreeSet<String> changed = new TreeSet<>();

    private Optional<Found> found = Optional.empty();

    private record Running(String uid, List<String> nodes) {}

    private record Found(long job, GangPlacement gang) {}

    /** @param predicting whether predicted run times tell when running jobs end, rather than requested ones */
    public NodeMachine(GangCluster gangCluster, GangForm form, boolean predicting) {
        this.gangCluster = gangCluster;
        this.form = form;
        this.mostFree = gangCluster.mostFree(form.pack());
        this.cluster = gangCluster.begin();
        this.scheduler = new DefaultScheduler(
                Names.SCHEDULER_DEFAULT, new Policies().named(POLICY).orElseThrow(), new SplittableRandom(1));
        this.counted = new ProcessorCapacity(gangCluster.total(), predicting);
        this.measures = GangMeasures.of(gangCluster, form);
    }

    @Override
    public int total() {
        return counted.total();
    }

    @Override
    public int free() {
        return counted.free();
    }

    @Override
    public boolean tryPlace(QueuedJob job) {
        if (!counted.tryPlace(job) || unplaceable.contains(job.processors())) {
            return false;
        }
        found = place(job);
        if (found.isEmpty()) {
            unplaceable.add(job.processors());
        }
        return found.isPresent();
    }

    private Optional<Found> place(QueuedJob job) {
        Job request = request(job);
        PendingGang gang = new PendingGang(request.getName(), 1, 1, request.getSpec());
        Schedule schedule = scheduler.place(offers.of(cluster.state(), changed), List.of(gang));
        changed.clear();
        return schedule.plan().getGangsList().stream().findFirst().map(placed -> new Found(job.id(), placed));
    }

    private Job request(QueuedJob job) {
        return form.job("job-" + job.id(), gangCluster.kind(), job.processors(), mostFree);
    }

    @Override
    public void take(QueuedJob job, long now) {
        GangPlacement placements = found.filter(last -> last.job == job.id())
                .or(() -> place(job))
                .orElseThrow(() -> new IllegalStateException("job " + job.id() + " does not fit"))
                .gang;
        found = Optional.empty();
        counted.take(job, now);
        cluster.advance(now * SECOND_MILLIS);
        Job submitted = cluster.submit(request(job));
        cluster.commit(Plan.newBuilder()
                .setScheduler(Names.SCHEDULER_DEFAULT)
                .setSeenRevision(cluster.state().revision())
                .addGangs(placements.toBuilder()
                        .setJobUid(submitted.getUid())
                        .setGeneration(submitted.getGeneration())
                        .setAttempt(submitted.getStatus().getAttempt()))
                .build());
        List<String> nodes =
                placements.getPlacementsList().stream().map(Placement::getNode).toList();
        running.put(job.id(), new Running(submitted.getUid(), nodes));
        changed.addAll(nodes);
        measures.started(nodes, now);
    }

    @Override
    public Optional<Reservation> reserve(QueuedJob head, long now, boolean tentative) {
        return counted.reserve(head, now, tentative);
    }

    @Override
    public void release(QueuedJob job, long now) {
        Running ended = Optional.ofNullable(running.remove(job.id()))
                .orElseThrow(() -> new IllegalStateException("job " + job.id() + " does not run"));
        counted.release(job.id());
        cluster.advance(now * SECOND_MILLIS);
        cluster.finish(ended.uid);
        changed.addAll(ended.nodes);
        measures.ended(ended.nodes, now);
        unplaceable.clear();
    }

    /** The placement metrics so far. */
    public GangOutcome outcome() {
        return measures.outcome();
    }
}
