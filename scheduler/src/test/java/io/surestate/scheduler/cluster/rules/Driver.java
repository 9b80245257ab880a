package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Plan;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.scheduler.cluster.memory.Memory;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs the real queue on the real ledger, as a leader does. */
final class Driver {
    /** Each event is followed by this much time, in which the queue comes to rest. */
    static final long PAUSE_MILLIS = 2_000;

    /** No delay with which the queue reacts to an event is longer than this. */
    private static final long DELAY_MILLIS_MAX = 1_000;

    private static final int ROUNDS_MAX = 500;

    final List<Host> hosts;
    final VirtualCluster cluster;
    final History history;
    final Mode mode;

    /** Holds each plan with its time. */
    final List<Map.Entry<Long, Plan>> plans = new ArrayList<>();

    /** Holds the uids of the jobs whose tasks never stop. */
    final Set<String> hanging = new TreeSet<>();

    private final Controllers controllers = new Controllers(this);
    private final Observer observer;
    private final NodeSignals signals;
    private final Map<String, Job> changed = new TreeMap<>();

    private ClusterQueue queue;
    private boolean passesEverySecond;
    private Supplier<Memory> memory = Memory::new;

    /**
     * Says how a cluster is run.
     *
     * @param slowStops lets the queue go on planning while tasks are still stopping
     * @param learns selects the packing policy of the servers. Otherwise the queue packs by best fit
     * @param localCheckpoints makes each job of one task write a checkpoint to its node's own disk when it starts
     */
    record Mode(boolean slowStops, boolean learns, boolean localCheckpoints, Defect defect) {
        @Override
        public String toString() {
            return "slowStops: " + slowStops + " learns: " + learns;
        }
    }

    Driver(List<Host> hosts, VirtualCluster cluster, Mode mode, Observer observer) {
        this.hosts = hosts;
        this.cluster = cluster;
        this.history = new History(cluster);
        this.mode = mode;
        this.observer = observer;
        this.queue = newQueue();
        this.signals = new DataSignals(hosts);
        cluster.onJobChange(job -> changed.put(job.getUid(), job));
        connect();
    }

    private ClusterQueue newQueue() {
        return (mode.learns ? new ClusterQueue(new SplittableRandom(1)) : ClusterQueue.packingByBestFit())
                .withMemory(memory);
    }

    private void connect() {
        changed.clear();
        state().jobs().forEach(entry -> changed.put(entry.job().getUid(), entry.job()));
        sync();
    }

    /** Makes the times of the passes independent of what happens. */
    void passEverySecond() {
        passesEverySecond = true;
    }

    /** Call this before the first event. */
    void switchMemoryOff() {
        memory = Memory::off;
        queue = newQueue();
        connect();
    }

    void newLeader() {
        queue = newQueue();
        connect();
        history.newLeader();
    }

    /** Returns a ledger that goes on from the present state and time. */
    VirtualCluster copy() {
        VirtualCluster copy = VirtualCluster.of(state());
        copy.advance(now());
        return copy;
    }

    ClusterState state() {
        return cluster.state();
    }

    long now() {
        return cluster.timeMillis();
    }

    ClusterQueue queue() {
        return queue;
    }

    List<BackfillReservation> reservations() {
        return queue.reservations().all();
    }

    /** Shows the queue the present state and time. */
    void sync() {
        queue.follow(mode.defect.seen(state()), now());
        changed.values().forEach(job -> queue.update(mode.defect.seen(job)));
        changed.clear();
    }

    void fail(Consumer<VirtualCluster> fault) {
        observer.failing(this, fault);
        fault.accept(cluster);
    }

    /** Lets time pass, from timer to timer. */
    void pass(long millis) {
        long until = now() + millis;
        settle();
        while (now() < until) {
            long forced = passesEverySecond ? (now() / 1_000 + 1) * 1_000 : Long.MAX_VALUE;
            cluster.advance(
                    Math.min(Math.min(until, forced), Math.min(queue.nextPlanMillis(), controllers.nextMillis())));
            if (now() == forced) {
                queue.planned(Plan.getDefaultInstance(), Map.of());
            }
            settle();
        }
    }

    /** Lets the queue come to rest. */
    void pause() {
        pass(PAUSE_MILLIS);
        if (queue.nextPlanMillis() > now() + DELAY_MILLIS_MAX) {
            observer.atRest(this);
        }
    }

    private void settle() {
        for (int round = 0; round < ROUNDS_MAX; round++) {
            long revision = cluster.revision();
            if (!mode.slowStops) {
                controllers.stopTasks();
            }
            controllers.run();
            sync();

            if (queue.nextPlanMillis() <= now()) {
                plan();
            } else {
                controllers.stopTasks();
                if (cluster.revision() == revision) {
                    return;
                }
            }
        }
        throw new IllegalStateException("the queue does not come to rest");
    }

    private void plan() {
        List<BackfillReservation> before = reservations();
        mode.defect.prepare(queue, state());
        queue.plan(signals).map(plan -> mode.defect.committed(plan, state())).ifPresent(plan -> {
            observer.planned(this, plan, before);
            plans.add(Map.entry(now(), plan));
            cluster.commit(plan);
            sync();
            queue.planned(plan, Map.of());
        });
        if (!holders(before).equals(holders(reservations()))) {
            history.note("  reserved: " + holders(reservations()));
        }
    }

    private static List<String> holders(List<BackfillReservation> reservations) {
        return reservations.stream()
                .map(one -> one.job().getName() + one.reserved().nodes())
                .toList();
    }
}
