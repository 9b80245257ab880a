package io.surestate.scheduler.cluster;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Plan;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFailure;
import io.surestate.scheduler.cluster.job.SetAsideJobs;
import io.surestate.scheduler.recurring.RecurringJobs;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The failure boundary around a leader's {@link ClusterQueue}. After an unexpected error nothing in that queue can be trusted, so this
 * builds another from the state, as a new leader would, and keeps only what was learned from history. If the error came from the work on
 * one job, that job is set aside and the others go on. Any other error is also thrown to the caller. Not thread-safe, except where a method says so.
 */
public final class GuardedQueue {
    private final Consumer<JobFailure> onSetAside;
    private volatile ClusterQueue queue;
    private ClusterState state = ClusterState.empty();
    private long now;
    private boolean loaded;

    /** @param onSetAside receives each error for which a job is set aside */
    public GuardedQueue(ClusterQueue empty, Consumer<JobFailure> onSetAside) {
        this.queue = empty;
        this.onSetAside = onSetAside;
    }

    /**
     * Advances to a state. The first call queues all its jobs.
     *
     * @param changed the jobs that have changed or finished since the last call
     */
    public void follow(ClusterState next, long clusterMillis, List<Job> changed) {
        state = next;
        now = clusterMillis;
        run(present -> {
            present.follow(state, now);
            changed.forEach(present::update);
        });
    }

    /** Returns the next plan, if there is one and its pass did not fail. */
    public Optional<Plan> plan(NodeSignals signals) {
        return attempt(present -> present.plan(signals)).flatMap(plan -> plan);
    }

    /** Runs work that may be left out if it fails, since a new queue starts from the state. */
    public void run(Consumer<ClusterQueue> work) {
        var _ = attempt(present -> {
            work.accept(present);
            return true;
        });
    }

    /** Returns whether the queue has the jobs of the state, which the next call otherwise loads. */
    public boolean isLoaded() {
        return loaded;
    }

    /** Returns the queue for reading, with all jobs of the state. */
    public ClusterQueue loaded() {
        while (!loaded) {
            run(present -> {});
        }
        return queue;
    }

    /** Returns the time that was last followed. */
    public long clusterMillis() {
        return now;
    }

    /** Returns what the last pass has done, which is nothing if it failed. */
    public PassStatistics lastPass() {
        return queue.lastPass();
    }

    /** Any thread may call this. */
    public OptionalLong predict(Job job) {
        return queue.predict(job);
    }

    /** Any thread may call this. */
    public RecurringJobs recurringJobs() {
        return queue.recurringJobs();
    }

    private <T> Optional<T> attempt(Function<ClusterQueue, T> work) {
        try {
            load();
            return Optional.of(work.apply(queue));
        } catch (JobFailure failure) {
            Optional<Job> job = state.job(failure.uid()).map(JobEntry::job);
            Throwable error = Objects.requireNonNullElse(failure.getCause(), failure);
            SetAsideJobs before = queue.setAside();
            discard(job.map(failed -> before.with(state, failed, error, new ClusterTime(now)))
                    .orElse(before));
            if (before.until(failure.uid()).isPresent()) {
                // Setting the job aside has not helped.
                throw failure;
            }
            onSetAside.accept(failure);
            return Optional.empty();
        } catch (RuntimeException | StackOverflowError | AssertionError defect) {
            discard(queue.setAside());
            throw defect;
        }
    }

    private void load() {
        if (!loaded) {
            queue.follow(state, now);
            state.jobs().forEach(entry -> queue.update(entry.job()));
            loaded = true;
        }
    }

    private void discard(SetAsideJobs setAside) {
        queue = queue.emptied(setAside);
        loaded = false;
    }
}
