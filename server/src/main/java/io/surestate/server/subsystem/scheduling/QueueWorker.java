package io.surestate.server.subsystem.scheduling;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Plan;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.GuardedQueue;
import io.surestate.scheduler.cluster.PassStatistics;
import io.surestate.scheduler.cluster.PublishedQueue;
import io.surestate.scheduler.cluster.job.JobFailure;
import io.surestate.scheduler.cluster.job.SetAsideJobs;
import io.surestate.scheduler.recurring.RecurringJobs;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.server.controller.ControllerContext;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Holds the queue of one term, and works on it on the scheduler's thread. The leader loop leaves its news here, and each run takes all
 * that has come since the last one. Other threads read only what is {@link #published}.
 */
final class QueueWorker {
    private final ControllerContext at;
    private final SchedulerCounters counters;
    private final GuardedQueue queue;
    private final SummedPast sums;
    private volatile PublishedQueue published;

    /** The lock of this object guards these three, which are the news. */
    private ClusterState newest;

    private final Map<String, Job> changedJobs = new TreeMap<>();
    private final List<Consumer<ClusterQueue>> results = new ArrayList<>();

    /**
     * What a run hands back.
     *
     * @param nextRunMillis the cluster time at which there is work even without news
     */
    record Run(Optional<Plan> plan, long nextRunMillis) {}

    /** @param onSetAside receives each error for which a job is set aside */
    QueueWorker(
            ControllerContext at, SchedulerCounters counters, SetAsideJobs setAside, Consumer<JobFailure> onSetAside) {
        this.at = at;
        this.counters = counters;
        ClusterQueue empty = new ClusterQueue(new SplittableRandom(1), at.monotonicNanos()).emptied(setAside);
        this.published = empty.published();
        this.queue = new GuardedQueue(empty, onSetAside);
        this.sums = new SummedPast(at);
        this.newest = at.views().newest().state();
    }

    /** Leaves a state and the jobs that have changed up to it. Any thread may call this. */
    synchronized void offer(ClusterState state, List<Job> changed) {
        newest = state.revision() >= newest.revision() ? state : newest;
        changed.forEach(job -> changedJobs.put(job.getUid(), job));
    }

    /** Leaves a result that the queue takes after the newest state. Any thread may call this. */
    synchronized void offer(Consumer<ClusterQueue> result) {
        results.add(result);
    }

    /** Any thread may call this. */
    PublishedQueue published() {
        return published;
    }

    /** Any thread may call this. */
    OptionalLong predict(Job job) {
        return queue.predict(job);
    }

    /** Any thread may call this. */
    RecurringJobs recurringJobs() {
        return queue.recurringJobs();
    }

    /** Takes the news, and runs a pass if one is due. */
    Run run(Function<ClusterState, NodeSignals> signals) {
        if (!queue.isLoaded()) {
            // Loading takes long, and the jobs that come meanwhile should not miss the first pass.
            takeNews();
        }
        ClusterState state = takeNews();
        Optional<Plan> plan = queue.loaded().nextPlanMillis() <= queue.clusterMillis()
                ? pass(signals.apply(state))
                : Optional.empty();
        if (plan.isEmpty()) {
            published = queue.loaded().published();
        }
        return new Run(plan, queue.loaded().nextPlanMillis());
    }

    /** Takes the news, and reads the queue. */
    <T> T read(Function<ClusterQueue, T> reader) {
        takeNews();
        return reader.apply(queue.loaded());
    }

    private ClusterState takeNews() {
        sums.readIfDue().ifPresent(reading -> {
            offer(reading.state(), List.of());
            queue.follow(reading.state(), at.clock().millis(), List.of());
            queue.run(present -> present.setReleasedUsage(reading.usage()));
        });
        ClusterState state;
        List<Job> changed;
        List<Consumer<ClusterQueue>> taken;
        synchronized (this) {
            state = newest;
            changed = List.copyOf(changedJobs.values());
            taken = List.copyOf(results);
            changedJobs.clear();
            results.clear();
        }
        queue.follow(state, at.clock().millis(), changed);
        taken.forEach(queue::run);
        if (!taken.isEmpty()) {
            // While every pass makes a plan, this is the only moment at which the state has all that was placed.
            published = queue.loaded().published();
        }
        return state;
    }

    private Optional<Plan> pass(NodeSignals signals) {
        long began = at.monotonicNanos().getAsLong();
        counters.passBegan(began);
        try {
            return queue.plan(signals);
        } finally {
            PassStatistics pass = queue.lastPass();
            counters.addPass(
                    at.monotonicNanos().getAsLong() - began, pass.jobsExamined(), pass.searches(), pass.cutShort());
        }
    }
}
