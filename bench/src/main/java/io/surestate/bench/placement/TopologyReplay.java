package io.surestate.bench.placement;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Topology;
import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.DeviceRequirement;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.NodeRowBuilder;
import io.surestate.scheduler.capacity.Shape;
import io.surestate.scheduler.fabric.Fabric;
import io.surestate.scheduler.gang.Arrangement;
import io.surestate.scheduler.gang.GangRequest;
import io.surestate.scheduler.gang.GangResult;
import io.surestate.scheduler.gang.GangSearch;
import io.surestate.scheduler.gang.GroupRequest;
import io.surestate.scheduler.gang.TaskPlacement;
import io.surestate.scheduler.placer.Placer;
import io.surestate.scheduler.policy.Policies;
import io.surestate.sim.batch.JobLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.SplittableRandom;

/**
 * Replays a trace on ten supernodes of 72 GPUs (18 trays of four) in five rows. Each job is a gang of one rank per GPU,
 * scheduled first-fit in arrival order. Arrivals are compressed to reach the target load.
 */
final class TopologyReplay {
    private static final int SUPERNODES = 10;
    private static final int TRAYS = 18;
    private static final int GPUS_PER_TRAY = 4;
    /** The cluster's total GPU count. */
    static final int GPUS = SUPERNODES * TRAYS * GPUS_PER_TRAY;

    private static final Shape RANK =
            new Shape(1_000, 1, List.of(new DeviceRequirement(DeviceKind.DEVICE_KIND_GPU, List.of(), 1, 1_000)));

    private final JobLog log;
    private final double compression;
    private final boolean near;
    private final ClusterCapacity capacity;
    private final Placer placer;
    private final Fabric fabric;
    private final PriorityQueue<Running> running =
            new PriorityQueue<>((one, other) -> Double.compare(one.ends, other.ends));
    private final Deque<Integer> queue = new ArrayDeque<>();
    private long gangs;
    private long gangsInOneSupernode;
    private long gangsThatFitOne;
    private long neighbours;
    private long distance;
    private double waited;

    private record Running(double ends, List<TaskPlacement> tasks) {}

    /** @param near enables topology-aware placement */
    TopologyReplay(JobLog log, double load, boolean near) {
        this.log = log;
        this.near = near;
        double work = 0;
        for (int job = 0; job < log.size(); job++) {
            work += (double) log.run(job) * log.processors(job);
        }
        this.compression = work / (load * GPUS) / log.submit(log.size() - 1);
        List<NodeRow> rows = new ArrayList<>();
        List<List<Domain>> paths = new ArrayList<>();
        for (int node = 0; node < SUPERNODES * TRAYS; node++) {
            NodeRowBuilder row = NodeRow.builder(String.format(Locale.ROOT, "n%03d", node))
                    .flatCpu(144_000)
                    .memory(1L << 40);
            for (int gpu = 0; gpu < GPUS_PER_TRAY; gpu++) {
                row.device(gpu, DeviceKind.DEVICE_KIND_GPU, "GB200", 1_000);
            }
            rows.add(row.build());
            paths.add(List.of(domain("row", node / TRAYS / 2), domain("supernode", node / TRAYS)));
        }
        capacity = new ClusterCapacity(rows);
        placer = new Placer(
                capacity, new Policies().named("surestate").orElseThrow().create(capacity, new SplittableRandom(1)));
        fabric = Fabric.of(paths);
    }

    private static Domain domain(String level, int number) {
        return Domain.newBuilder().setLevel(level).setName(level + number).build();
    }

    /** Figures as text. */
    String run() {
        replay();
        return figures();
    }

    private void replay() {
        for (int job = 0; job < log.size(); job++) {
            double now = log.submit(job) * compression;
            while (!running.isEmpty() && running.peek().ends <= now) {
                double ended = running.peek().ends;
                release(running.remove());
                startWaiting(ended);
            }
            queue.add(job);
            startWaiting(now);
        }
        while (!running.isEmpty()) {
            double ended = running.peek().ends;
            release(running.remove());
            startWaiting(ended);
        }
    }

    private void release(Running done) {
        done.tasks.forEach(
                task -> capacity.release(task.place().node(), task.place().fit()));
    }

    private void startWaiting(double now) {
        queue.removeIf(job -> start(job, now));
    }

    private boolean start(int job, double now) {
        GroupRequest group = new GroupRequest("w", RANK, log.processors(job), Topology.getDefaultInstance());
        GangRequest gang = new GangRequest(
                List.of(group), Topology.getDefaultInstance(), near ? Arrangement.NEAR : Arrangement.ANY);
        GangResult result = new GangSearch(capacity, placer, fabric).place(gang);
        if (!(result instanceof GangResult.Placed placed)) {
            return false;
        }
        running.add(new Running(now + log.run(job), placed.tasks()));
        waited += now - log.submit(job) * compression;
        count(placed.tasks());
        return true;
    }

    private void count(List<TaskPlacement> tasks) {
        if (tasks.size() < 2) {
            return;
        }
        gangs++;
        int first = tasks.get(0).place().node();
        boolean together = tasks.stream()
                .allMatch(task ->
                        fabric.domainOf("supernode", task.place().node()) == fabric.domainOf("supernode", first));
        gangsInOneSupernode += together ? 1 : 0;
        gangsThatFitOne += tasks.size() <= TRAYS * GPUS_PER_TRAY ? 1 : 0;
        for (int rank = 1; rank < tasks.size(); rank++) {
            neighbours++;
            distance += fabric.distance(
                    tasks.get(rank - 1).place().node(), tasks.get(rank).place().node());
        }
    }

    private String figures() {
        return String.format(
                Locale.ROOT,
                "%-8s %d jobs, %d gangs (%d of them no larger than a supernode): in one supernode %.1f %%; mean distance of"
                        + " neighbours in rank %.3f; mean wait %.0f s",
                near ? "near" : "policy",
                log.size(),
                gangs,
                gangsThatFitOne,
                100.0 * gangsInOneSupernode / gangs,
                (double) distance / neighbours,
                waited / log.size());
    }
}
