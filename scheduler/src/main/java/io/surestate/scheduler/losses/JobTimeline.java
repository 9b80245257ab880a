package io.surestate.scheduler.losses;

import io.surestate.api.v1.EndedRun;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.LossCause;
import io.surestate.api.v1.NodeWait;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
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
     */
    public static JobTimeline of(Job job, List<JobEvent> events, long eligibleMillis, Present present) {
        Runs runs = new Runs(job.getSpec());
        events.forEach(runs::add);
        runs.addCurrent(job.getStatus(), present);
        return new JobTimeline(runs.causes, waits(job, events, eligibleMillis, present.nowMillis()));
    }

    /**
     * What is true of a job now, and in no record.
     *
     * @param stalledMillis the duration of a stall that lasts until now, or 0
     * @param silentSinceMillis since when a node of its tasks does not answer, or 0
     */
    public record Present(long nowMillis, long stalledMillis, long silentSinceMillis) {}

    /** Returns the start of the run that goes on at a time. The causes within a run may change until it ends. */
    public OptionalLong runStartAt(long millis) {
        OptionalLong start = OptionalLong.empty();
        for (Map.Entry<Long, LossCause> period :
                causes.headMap(millis, true).descendingMap().entrySet()) {
            if (period.getValue() == LossCause.LOSS_CAUSE_START_UP) {
                break;
            }
            start = OptionalLong.of(period.getKey());
        }
        return start;
    }

    /** Returns the causes in which the whole run that goes on at a time is work. */
    public NavigableMap<Long, LossCause> provisionalAt(long millis) {
        OptionalLong start = runStartAt(millis);
        if (start.isEmpty()) {
            return causes;
        }
        NavigableMap<Long, LossCause> provisional = new TreeMap<>(causes.headMap(start.getAsLong(), false));
        provisional.put(start.getAsLong(), LossCause.LOSS_CAUSE_WORK);
        return provisional;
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
                case JOB_EVENT_KIND_FAILED, JOB_EVENT_KIND_CANCELLED ->
                    end(event, spec.hasCheckpoint() || failed || stalledMillis != NONE);
                default -> {}
            }
        }

        /** Tasks that join later begin no new run. */
        private void start(long time) {
            if (startedMillis == NONE) {
                startedMillis = time;
            }
        }

        /** Replaces what follows this time within the present run. */
        private void from(long time, LossCause cause) {
            long within = Math.max(time, startedMillis);
            causes.tailMap(within, true).clear();
            causes.put(within, cause);
        }

        /** Replaces the causes during these waits, within the present run. */
        private void overlay(List<NodeWait> waits) {
            for (NodeWait wait : waits) {
                long since = Math.max(startedMillis, wait.getSinceMillis());
                long until = wait.getUntilMillis();
                if (until == 0) {
                    from(since, LossCause.LOSS_CAUSE_LOST_NODE);
                } else if (until > since) {
                    causes.put(
                            until,
                            Objects.requireNonNull(causes.floorEntry(until)).getValue());
                    causes.subMap(since, until).clear();
                    causes.put(since, LossCause.LOSS_CAUSE_LOST_NODE);
                }
            }
        }

        /** @param losesWork for a run that has no record, as in the history of an earlier release */
        private void end(JobEvent event, boolean losesWork) {
            if (event.hasRun()) {
                addEnded(event.getRun());
            } else if (startedMillis != NONE) {
                long saved = Math.max(savedMillis, event.getCheckpointMillis());
                long lostFrom = stalledMillis == NONE ? saved : Math.min(saved, stalledMillis);
                addEnded(EndedRun.newBuilder()
                        .setStartedMillis(startedMillis)
                        .setKeptMillis(losesWork ? lostFrom : event.getTimeMillis())
                        .setEndedMillis(event.getTimeMillis())
                        .build());
            }
            startedMillis = NONE;
            stalledMillis = NONE;
            failed = false;
        }

        private void addEnded(EndedRun run) {
            startedMillis = run.getStartedMillis();
            from(startedMillis, LossCause.LOSS_CAUSE_WORK);
            if (spec.getType() != JobType.JOB_TYPE_SERVICE) {
                from(run.getKeptMillis(), LossCause.LOSS_CAUSE_LOST_WORK);
            }
            if (stalledMillis != NONE) {
                from(Math.max(run.getKeptMillis(), stalledMillis), LossCause.LOSS_CAUSE_STALL);
            }
            overlay(run.getNodeWaitsList());
            from(run.getEndedMillis(), LossCause.LOSS_CAUSE_START_UP);
        }

        /** The run that goes on is work so far, unless it is stalled or waits for a node. */
        void addCurrent(JobStatus status, Present present) {
            if (status.getRunStartedMillis() != 0) {
                startedMillis = status.getRunStartedMillis();
            } else if (startedMillis == NONE) {
                return;
            }
            from(startedMillis, LossCause.LOSS_CAUSE_WORK);
            if (present.stalledMillis() > 0) {
                from(present.nowMillis() - present.stalledMillis(), LossCause.LOSS_CAUSE_STALL);
            }
            overlay(status.getNodeWaitsList());
            if (present.silentSinceMillis() != 0) {
                from(present.silentSinceMillis(), LossCause.LOSS_CAUSE_LOST_NODE);
            }
        }
    }
}
