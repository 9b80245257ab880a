package io.surestate.testkit.check;

import io.surestate.api.EffectiveTime;
import io.surestate.api.JobGates;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.LossCause;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.scheduler.losses.JobTimeline;
import io.surestate.server.subsystem.job.UnresponsiveNodes;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The work of a job in the statement of losses is its productive time in {@code ssctl job get}, while it runs and afterwards, plus what rollbacks gave up of earlier runs. A
 * moment at which it had a task on a lost node remains a wait for that node, however the run ends. Not thread-safe.
 */
public final class LossRules {
    private final Map<String, List<JobEvent>> events = new TreeMap<>();

    /** By job, timestamps at which it was seen to run with a task on a lost node. */
    private final Map<String, Set<Long>> waited = new TreeMap<>();

    /** Jobs that lived while the timestamps stepped back, so that their times overlap. */
    private final Set<String> unordered = new TreeSet<>();

    private long offsetMillis;
    private long clusterMillis;
    private int waitsChecked;

    /** Takes the next entry, and returns what is wrong with the jobs that it finishes. */
    public Optional<String> add(AppliedEntry entry) {
        clusterMillis = entry.timeMillis();
        List<Job> finished = new ArrayList<>();
        for (Change change : entry.changes()) {
            if (change instanceof Change.MetaPut put) {
                if (put.meta().getWallOffsetMillis() < offsetMillis) {
                    unordered.addAll(events.keySet());
                }
                offsetMillis = put.meta().getWallOffsetMillis();
            } else if (change instanceof Change.JobEventAppended line) {
                events.computeIfAbsent(line.event().getJobUid(), first -> new ArrayList<>())
                        .add(line.event());
            } else if (change instanceof Change.JobFinished done) {
                finished.add(done.job());
            }
        }
        return finished.stream().flatMap(job -> problem(job, 0).stream()).findFirst();
    }

    /** Takes the state after the newest entry, and returns what is wrong with its live jobs. */
    public Optional<String> check(ClusterState state) {
        for (JobEntry entry : state.jobs()) {
            long started = entry.job().getStatus().getRunStartedMillis();
            if (started != 0
                    && started < nowMillis()
                    && entry.tasks().stream().anyMatch(task -> runsOnLostNode(state, task))) {
                waited.computeIfAbsent(entry.job().getUid(), first -> new TreeSet<>())
                        .add(nowMillis() - 1);
            }
            Optional<String> problem =
                    problem(entry.job(), UnresponsiveNodes.of(state, entry).sinceMillis());
            if (problem.isPresent()) {
                return problem;
            }
        }
        return Optional.empty();
    }

    /** Returns whether any job was checked after a wait for a lost node. */
    public boolean sawWaits() {
        return waitsChecked > 0;
    }

    private static boolean runsOnLostNode(ClusterState state, Task task) {
        return task.getState() == TaskState.TASK_STATE_RUNNING
                && state.node(task.getNode())
                        .filter(entry -> entry.node().getStatus().getState() == NodeState.NODE_STATE_LOST)
                        .isPresent();
    }

    private long nowMillis() {
        return clusterMillis + offsetMillis;
    }

    private Optional<String> problem(Job job, long silentSinceMillis) {
        JobStatus status = job.getStatus();
        if (status.getStartedMillis() == 0
                || status.hasArray()
                || JobGates.isRemote(job)
                || job.getSpec().getType() == JobType.JOB_TYPE_SERVICE
                || status.getEvents() >= JobLimits.JOB_EVENTS_MAX
                || unordered.contains(job.getUid())) {
            return Optional.empty();
        }
        NavigableMap<Long, LossCause> causes = JobTimeline.of(
                        job,
                        events.getOrDefault(job.getUid(), List.of()),
                        job.getCreatedMillis(),
                        new JobTimeline.Present(nowMillis(), 0, silentSinceMillis))
                .causes();
        long work = work(causes, status.getStartedMillis());
        long productive =
                EffectiveTime.of(status, nowMillis(), silentSinceMillis).productiveMillis();
        if (work != productive + status.getCheckpointHistory().getGivenUpMillis()) {
            return Optional.of("job " + job.getName() + " has " + work + " ms of work in " + causes + ", but "
                    + productive + " ms were productive at " + nowMillis() + ": " + status);
        }
        for (long moment : waited.getOrDefault(job.getUid(), Set.of())) {
            waitsChecked++;
            if (Objects.requireNonNull(causes.floorEntry(moment)).getValue() != LossCause.LOSS_CAUSE_LOST_NODE) {
                return Optional.of("job " + job.getName() + " had a lost node at " + moment + ", but " + causes);
            }
        }
        return Optional.empty();
    }

    /** A job that was requeued after its end counts from its new start. */
    private long work(NavigableMap<Long, LossCause> causes, long sinceMillis) {
        long work = 0;
        for (Map.Entry<Long, LossCause> period : causes.tailMap(sinceMillis).entrySet()) {
            if (period.getValue() == LossCause.LOSS_CAUSE_WORK) {
                work += Objects.requireNonNullElse(causes.higherKey(period.getKey()), nowMillis()) - period.getKey();
            }
        }
        return work;
    }
}
