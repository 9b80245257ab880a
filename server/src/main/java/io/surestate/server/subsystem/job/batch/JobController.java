package io.surestate.server.subsystem.job.batch;

import io.surestate.api.GroupSize;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.Job;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.JobReconciliation;
import io.surestate.log.v1.ReconcileJobs;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.controller.Planner;
import io.surestate.server.replication.apply.ChangedJobs;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.decision.Reserves;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.Counts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;

/**
 * Enforces time limits and deadlines, resolves dependencies and expands arrays, one batch of jobs per log command. It
 * runs on the leader because apply cannot read history, and so that a long chain of dependents never stalls apply.
 */
public final class JobController implements Controller {
    private static final int BATCH_JOBS_MAX = 128;
    private static final long RETRY_MILLIS = 1_000;

    /** Bounds the run time that time limits lose when all servers of an otherwise idle cluster restart. */
    private static final long TIME_MARK_MILLIS = 60_000;

    private final ControllerContext context;
    private final ChangedJobs changes;
    private final Planner planner;
    private final long stateBytesMax;
    private ReconcileQueue queue = new ReconcileQueue();

    /** The wall-clock offset with which the queue's timers were computed; empty before the first scan. */
    private OptionalLong scannedWith = OptionalLong.empty();

    private long pausedUntilMillis;

    /** @param reader runs what may wait for the disk */
    public JobController(ControllerContext context, ChangedJobs changes, Executor reader, long stateBytesMax) {
        this.context = context;
        this.changes = changes;
        this.planner = new Planner(name(), context, reader);
        this.stateBytesMax = stateBytesMax;
    }

    @Override
    public Optional<Planner> planner() {
        return Optional.of(planner);
    }

    @Override
    public void begin(long term) {
        changes.enable(true);
    }

    @Override
    public void end() {
        changes.enable(false);
        queue = new ReconcileQueue();
        scannedWith = OptionalLong.empty();
        pausedUntilMillis = 0;
    }

    @Override
    public void poll() {
        StateView view = context.views().newest();
        ClusterMeta meta = view.state().meta();
        List<Job> changed = changes.takeUpTo(view.revision());
        changed.forEach(job -> queue.changed(job, meta));
        if (!scannedWith.equals(OptionalLong.of(meta.getWallOffsetMillis()))) {
            scannedWith = OptionalLong.of(meta.getWallOffsetMillis());
            view.state().jobs().forEach(entry -> queue.changed(entry.job(), meta));
        }
        long now = context.clock().millis();
        if (now < pausedUntilMillis || !planner.isReady()) {
            return;
        }
        List<Job> batch = nextBatch(view, now);
        if (!batch.isEmpty()) {
            reconcile(batch, new JobReconciler(view, now, stateBytesMax));
        } else if (queue.hasTimers() && now - meta.getTimeMillis() >= TIME_MARK_MILLIS) {
            propose(batch, List.of());
        }
    }

    private List<Job> nextBatch(StateView view, long now) {
        List<Job> batch = new ArrayList<>();
        int tasks = 0;
        while (batch.size() < BATCH_JOBS_MAX && tasks < JobLimits.TASKS_PER_JOB_MAX) {
            Optional<String> uid = queue.next(now);
            if (uid.isEmpty()) {
                break;
            }
            Optional<Job> job = view.state().job(uid.get()).map(JobEntry::job);
            job.ifPresent(batch::add);
            tasks += job.map(live -> GroupSize.places(live.getSpec())).orElse(0);
        }
        return batch;
    }

    private void reconcile(List<Job> batch, JobReconciler reconciler) {
        planner.plan(
                () -> batch.stream()
                        .flatMap(job -> reconciler.reconcile(job).stream())
                        .toList(),
                found -> {
                    reconciler.wakeUps().forEach(queue::wakeAt);
                    if (found.isEmpty()) {
                        resume();
                    } else {
                        propose(batch, found);
                    }
                },
                defect -> retry(batch));
    }

    private void propose(List<Job> batch, List<JobReconciliation> found) {
        pausedUntilMillis = Long.MAX_VALUE;
        context.proposals()
                .propose(
                        Envelope.newBuilder()
                                .setReconcileJobs(ReconcileJobs.newBuilder().addAllJobs(found)),
                        (done, failure) -> {
                            if (done == null
                                    || done.outcome().hasRejected()
                                    || isFull(context.views().newest().state())) {
                                retry(batch);
                            } else {
                                resume();
                            }
                        });
    }

    /** Apply may have skipped elements; trying again at once would fill the log. */
    private static boolean isFull(ClusterState state) {
        Counts counts = state.counts();
        return counts.liveJobs() >= Reserves.limit(state.meta(), JobLimits.LIVE_JOBS_MAX)
                || counts.liveTasks()
                        > Reserves.limit(state.meta(), JobLimits.LIVE_TASKS_MAX) - JobLimits.TASKS_PER_JOB_MAX;
    }

    private void resume() {
        pausedUntilMillis = 0;
        poll();
    }

    private void retry(List<Job> batch) {
        batch.forEach(job -> queue.retry(job.getUid()));
        pausedUntilMillis = context.clock().millis() + RETRY_MILLIS;
    }
}
