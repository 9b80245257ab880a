package io.surestate.scheduler.virtual;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Plan;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.view.NodeSignals;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Drives a queue on a virtual cluster as a leader would. Preempted gangs stop, and turns are taken, at once. Not thread-safe. */
public final class VirtualScheduler {
    private final VirtualCluster cluster;
    private final ClusterQueue queue;
    private final Map<String, Job> changed = new TreeMap<>();
    private final Set<String> slow = new TreeSet<>();
    private NodeSignals signals = NodeSignals.NONE;

    /** Connects the queue to the cluster, so that it gets every job that changes from now on. */
    public VirtualScheduler(VirtualCluster cluster, ClusterQueue queue) {
        this.cluster = cluster;
        this.queue = queue;
        cluster.onJobChange(job -> changed.put(job.getUid(), job));
        sync();
    }

    /** Lets the queue see what nodes report, which is nothing otherwise. */
    public void observe(NodeSignals reported) {
        signals = reported;
    }

    /** Leaves it to the caller to stop the tasks of this job when it is preempted. */
    public void leaveStopping(String uid) {
        slow.add(uid);
    }

    /** Shows the queue the present state and time. */
    public void sync() {
        queue.follow(cluster.state(), cluster.timeMillis());
        changed.values().forEach(queue::update);
        changed.clear();
    }

    /**
     * Commits plans until nothing more can happen at this time.
     *
     * @param committing sees each plan before it is committed
     */
    public void settle(Consumer<Plan> committing) {
        settle(committing, () -> true);
    }

    /** Works like {@link #settle(Consumer)}, but asks before each plan whether to go on. */
    public void settle(Consumer<Plan> committing, BooleanSupplier goOn) {
        sync();
        while (queue.nextPlanMillis() <= cluster.timeMillis() && goOn.getAsBoolean()) {
            queue.plan(signals).ifPresent(plan -> {
                committing.accept(plan);
                Collection<Job> victims = victims(plan);
                cluster.commit(plan);
                victims.stream()
                        .map(Job::getUid)
                        .filter(uid -> !slow.contains(uid))
                        .forEach(cluster::stop);
                plan.getGangsList().forEach(gang -> cluster.takeTurn(gang.getJobUid()));
                sync();
                queue.planned(plan, Collections.emptyMap());
            });
        }
    }

    /** Returns whether a plan stops a victim whole, before it is committed. Otherwise the victim only shrinks. */
    public boolean stops(Plan plan, Job victim) {
        Set<String> evicted = plan.getGangsList().stream()
                .flatMap(gang -> gang.getEvictionsList().stream())
                .map(eviction -> eviction.getAllocation().getId())
                .collect(Collectors.toCollection(TreeSet::new));
        return JobFacts.allocations(
                        cluster.state(), cluster.state().job(victim.getUid()).orElseThrow())
                .stream()
                .allMatch(held -> evicted.contains(held.getId()));
    }

    /** Returns the jobs that a plan evicts, before it is committed. */
    public Collection<Job> victims(Plan plan) {
        return cluster.victims(plan.getGangsList()).stream()
                .flatMap(uid -> cluster.state().job(uid).stream())
                .map(entry -> entry.job())
                .toList();
    }
}
