package io.surestate.scheduler.losses;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.LossCause;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * What a job's devices were used for at each time, and when it waited for any. Immutable.
 *
 * @param causes the cause that applies from each time on
 * @param waits pairs of start and end
 */
public record JobTimeline(NavigableMap<Long, LossCause> causes, List<long[]> waits) {
    /**
     * Derives the timeline from a job's events.
     *
     * @param eligibleMillis when its dependencies and earliest start allowed it to run
     * @param stalledMillis the duration of a stall that lasts until now, or 0
     */
    public static JobTimeline of(
            Job job, List<JobEvent> events, long eligibleMillis, long stalledMillis, long nowMillis) {
        Runs runs = new Runs(job.getSpec());
        events.forEach(runs::add);
        if (stalledMillis > 0 && runs.startedMillis != Runs.NONE) {
            runs.from(nowMillis - stalledMillis, LossCause.LOSS_CAUSE_STALL);
        }
        return new JobTimeline(runs.causes, waits(job, events, eligibleMillis, nowMillis));
    }

    private static List<long[]> waits(Job job, List<JobEvent> events, long eligibleMillis, long nowMillis) {
        List<long[]> waits = new ArrayList<>();
        // A job that was submitted held has no event that says so.
        boolean held = events.stream()
                .map(JobEvent::getKind)
                .filter(kind ->
                        kind == JobEventKind.JOB_EVENT_KIND_HELD || kind == JobEventKind.JOB_EVENT_KIND_RELEASED)
                .findFirst()
                .map(kind -> kind == JobEventKind.JOB_EVENT_KIND_RELEASED)
                .orElse(job.getSpec().getHeld());
        boolean pending = true;
        long since = eligibleMillis;
        for (JobEvent event : events) {
            if (pending && !held && event.getTimeMillis() > since) {
                waits.add(new long[] {since, event.getTimeMillis()});
            }
            since = Math.max(since, event.getTimeMillis());
            switch (event.getKind()) {
                case JOB_EVENT_KIND_HELD -> held = true;
                case JOB_EVENT_KIND_RELEASED -> held = false;
                case JOB_EVENT_KIND_RESTARTING -> pending = true;
                case JOB_EVENT_KIND_ALLOCATED,
                        JOB_EVENT_KIND_STARTED,
                        JOB_EVENT_KIND_SUCCEEDED,
                        JOB_EVENT_KIND_FAILED,
                        JOB_EVENT_KIND_CANCELLED -> pending = false;
                default -> {}
            }
        }
        if (pending && !held && job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING && nowMillis > since) {
            waits.add(new long[] {since, nowMillis});
        }
        return waits;
    }

    /** Follows the runs of a job through its events. */
    private static final class Runs {
        private static final long NONE = Long.MIN_VALUE;

        private final JobSpec spec;
        private final NavigableMap<Long, LossCause> causes = new TreeMap<>();
        private long startedMillis = NONE;
        private long savedMillis = NONE;
        private long stalledMillis = NONE;
        private boolean failed;

        Runs(JobSpec spec) {
            this.spec = spec;
            causes.put(NONE, LossCause.LOSS_CAUSE_START_UP);
        }

        void add(JobEvent event) {
            long time = event.getTimeMillis();
            switch (event.getKind()) {
                case JOB_EVENT_KIND_STARTED -> start(time);
                case JOB_EVENT_KIND_CHECKPOINT_COMMITTED -> savedMillis = time;
                case JOB_EVENT_KIND_STALLED -> stalledMillis = time - event.getStalledMillis();
                case JOB_EVENT_KIND_TASK_FAILED, JOB_EVENT_KIND_NODE_LOST -> failed = true;
                case JOB_EVENT_KIND_RESTARTING -> end(event, true);
                case JOB_EVENT_KIND_SUCCEEDED -> end(event, false);
                // Without declared checkpoints, a job that was cancelled or timed out may have done all that it was
                // for.
                case JOB_EVENT_KIND_FAILED, JOB_EVENT_KIND_CANCELLED ->
                    end(event, spec.hasCheckpoint() || failed || stalledMillis != NONE);
                default -> {}
            }
        }

        /** Tasks that join later begin no new run. */
        private void start(long time) {
            if (startedMillis == NONE) {
                startedMillis = time;
                from(time, LossCause.LOSS_CAUSE_WORK);
            }
        }

        /** Replaces what follows this time within the present run. */
        void from(long time, LossCause cause) {
            long within = Math.max(time, startedMillis);
            causes.tailMap(within, true).clear();
            causes.put(within, cause);
        }

        private void end(JobEvent event, boolean losesWork) {
            if (startedMillis != NONE) {
                long saved = Math.max(savedMillis, event.getCheckpointMillis());
                if (losesWork && spec.getType() != JobType.JOB_TYPE_SERVICE) {
                    from(saved, LossCause.LOSS_CAUSE_LOST_WORK);
                }
                if (stalledMillis != NONE) {
                    from(stalledMillis, LossCause.LOSS_CAUSE_STALL);
                }
                from(event.getTimeMillis(), LossCause.LOSS_CAUSE_START_UP);
            }
            startedMillis = NONE;
            stalledMillis = NONE;
            failed = false;
        }
    }
}
