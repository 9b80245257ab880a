package io.surestate.agent.hooks;

import io.surestate.agent.driver.DownloadService;
import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.TaskDriver;
import io.surestate.agent.hooks.JobRun.Phase;
import io.surestate.api.HookFailures;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.Segment;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a job's prolog before its first task on this node, and its epilog after the last. The servers free resources on a final report,
 * so those wait for the epilog. Agent thread only.
 */
final class JobHooks implements TaskDriver {
    private static final Logger LOG = LoggerFactory.getLogger(JobHooks.class);

    private final TaskDriver driver;
    private final JobScripts scripts;
    private final Node node;
    private final List<JobRun> runs = new ArrayList<>();
    private final Map<String, JobRun> runOfTask = new HashMap<>();
    private String failedEpilog = "";
    private String epilogError = "";

    /** What decides whether a job may begin here. */
    interface Node {
        /** Whether the checks have results, and no repair is under way. */
        boolean isChecked();

        /** A check that fails. */
        Optional<String> failure();

        /** Whether the servers cordon this node for a failed hook; empty = not known yet. */
        Optional<Boolean> cordons();
    }

    /** Takes up the jobs of the previous agent process. A hook whose end was not recorded runs again. */
    JobHooks(TaskDriver driver, JobScripts scripts, Node node) throws IOException {
        this.driver = driver;
        this.scripts = scripts;
        this.node = node;
        for (JobRun run : scripts.recover()) {
            runs.add(run);
            run.tasks.keySet().forEach(task -> runOfTask.put(task, run));
        }
        // The journal lacks tasks that joined after the prolog had begun.
        for (KnownTask task : driver.tasks()) {
            if (!runOfTask.containsKey(task.allocationId())) {
                newest(task.desired()).ifPresent(run -> join(run, task.desired()));
            }
        }
    }

    private Optional<JobRun> newest(DesiredTask task) {
        String job = task.getAllocation().getTask().getJobUid();
        return runs.stream().filter(run -> run.jobUid.equals(job)).reduce((older, newer) -> newer);
    }

    private void join(JobRun run, DesiredTask task) {
        run.add(task);
        runOfTask.put(task.getAllocation().getId(), run);
    }

    @Override
    public void start(DesiredTask task) {
        String id = task.getAllocation().getId();
        JobRun known = runOfTask.get(id);
        if (known == null) {
            join(newest(task).filter(JobRun::takesTasks).orElseGet(() -> open(task)), task);
        } else if (known.phase == Phase.OPEN && known.takesTasks() && !known.unlaunched.containsKey(id)) {
            driver.start(task);
        }
    }

    private JobRun open(DesiredTask task) {
        JobRun run = new JobRun(
                task.getAllocation().getId(), task.getAllocation().getTask().getJobUid());
        runs.add(run);
        return run;
    }

    @Override
    public void poll(long nowMillis) {
        driver.poll(nowMillis);
        Map<String, KnownTask> launched = launched();
        Set<String> busyJobs = new HashSet<>();
        for (JobRun run : runs) {
            if (run.phase == Phase.WAITING && !busyJobs.contains(run.jobUid)) {
                begin(run);
            }
            if (run.phase == Phase.PROLOG && run.hook.isDone()) {
                prologEnded(run, run.hook.join().failure());
            }
            if (run.phase == Phase.OPEN) {
                follow(run, launched);
            }
            if (run.phase == Phase.EPILOG && run.hook.isDone()) {
                epilogEnded(run, run.hook.join().failure(), launched);
            }
            if (run.phase != Phase.DONE) {
                busyJobs.add(run.jobUid);
            }
        }
    }

    private void begin(JobRun run) {
        if (run.unlaunched.keySet().containsAll(run.tasks.keySet())) {
            run.phase = Phase.DONE;
        } else if (node.isChecked() && node.cordons().isPresent()) {
            Optional<String> failure =
                    node.failure().filter(any -> node.cordons().orElseThrow());
            if (failure.isPresent()) {
                run.tasks.keySet().forEach(task -> run.endUnlaunched(task, TaskState.TASK_STATE_LOST, failure.get()));
                run.phase = Phase.DONE;
            } else {
                run.hook = scripts.prolog(run);
                run.phase = Phase.PROLOG;
            }
        }
    }

    private void prologEnded(JobRun run, String error) {
        if (!error.isEmpty()) {
            LOG.warn("Prolog of job {} failed: {}", run.jobUid, error);
        }
        scripts.setProlog(run, error);
        run.phase = Phase.OPEN;
    }

    private void follow(JobRun run, Map<String, KnownTask> launched) {
        List<KnownTask> tasks = run.actual(launched);
        if (!run.prologError.isEmpty() || tasks.stream().allMatch(KnownTask::ended)) {
            run.hook = scripts.epilog(run);
            run.phase = Phase.EPILOG;
        } else if (scripts.hasEpilog() && tasks.stream().anyMatch(task -> endsAttempt(run, task))) {
            // The servers would stop the others, but hear of this only after the epilog.
            tasks.stream()
                    .filter(task -> stays(run, task))
                    .forEach(task -> stop(task.allocationId(), driver.graceMillis(task.desired())));
        } else if (tasks.stream().anyMatch(task -> stays(run, task))) {
            tasks.stream()
                    .filter(task -> task.ended() && (run.stopped.contains(task.allocationId()) || !endedItself(task)))
                    .forEach(task -> run.left.add(task.allocationId()));
        }
    }

    private static boolean stays(JobRun run, KnownTask task) {
        return !task.ended()
                && !run.stopped.contains(task.allocationId())
                && task.report().getState() != TaskState.TASK_STATE_STOPPING;
    }

    private static boolean endedItself(KnownTask task) {
        return task.report().getState() == TaskState.TASK_STATE_SUCCEEDED
                || task.report().getState() == TaskState.TASK_STATE_FAILED;
    }

    private static boolean endsAttempt(JobRun run, KnownTask task) {
        boolean leader =
                task.desired().getGroup().getLeader() && task.report().getTask().getIndex() == 0;
        return endedItself(task)
                && !run.stopped.contains(task.allocationId())
                && (leader || task.report().getState() == TaskState.TASK_STATE_FAILED);
    }

    private void epilogEnded(JobRun run, String error, Map<String, KnownTask> launched) {
        if (!run.prologError.isEmpty() && node.cordons().isEmpty()) {
            return;
        }
        if (!error.isEmpty()) {
            LOG.warn("Epilog of job {} failed: {}", run.jobUid, error);
            failedEpilog = run.id;
            epilogError = error;
        }
        for (String task : run.tasks.keySet()) {
            if (!run.prologError.isEmpty()) {
                run.unlaunched.put(task, afterFailedProlog(run, task));
            } else if (!launched.containsKey(task)) {
                run.endUnlaunched(task, TaskState.TASK_STATE_CANCELLED, "stopped before it started");
            }
        }
        run.phase = Phase.DONE;
    }

    /** Servers that leave the node open would place a lost task here again and again, so with those it uses an attempt. */
    private TaskReport afterFailedProlog(JobRun run, String task) {
        return node.cordons().orElseThrow()
                ? run.report(task, TaskState.TASK_STATE_LOST)
                        .setReason(run.prologError)
                        .build()
                : run.report(task, TaskState.TASK_STATE_FAILED)
                        .setReason("cannot be started: " + HookFailures.ofProlog(run.prologError))
                        .build();
    }

    /** Cancelled tasks come last: the servers count one as a node loss, unless they have heard of its cause first. */
    @Override
    public List<KnownTask> tasks() {
        Map<String, KnownTask> launched = launched();
        Map<String, KnownTask> shown = new TreeMap<>(launched);
        runs.forEach(run -> run.actual(launched).forEach(task -> shown.put(task.allocationId(), shown(run, task))));
        return shown.values().stream()
                .sorted(Comparator.comparing(task -> task.report().getState() == TaskState.TASK_STATE_CANCELLED))
                .toList();
    }

    private KnownTask shown(JobRun run, KnownTask task) {
        if (!task.ended()) {
            return task;
        }
        return isHeld(run, task.allocationId())
                ? task.unfinished()
                : new KnownTask(
                        task.desired(),
                        task.report().toBuilder().setProlog(run.prolog).build());
    }

    private boolean isHeld(JobRun run, String task) {
        boolean prologPassed = run.phase != Phase.PROLOG && run.prologError.isEmpty();
        return run.phase != Phase.DONE && !run.left.contains(task) && (scripts.hasEpilog() || !prologPassed);
    }

    private Map<String, KnownTask> launched() {
        Map<String, KnownTask> launched = new HashMap<>();
        driver.tasks().forEach(task -> launched.put(task.allocationId(), task));
        return launched;
    }

    @Override
    public void stop(String allocationId, long graceMillis) {
        end(allocationId, TaskState.TASK_STATE_CANCELLED, "stopped before it started");
        driver.stop(allocationId, graceMillis);
    }

    @Override
    public void update(DesiredTask task) {
        driver.update(task);
    }

    @Override
    public void retire(String allocationId, long graceMillis) {
        end(allocationId, TaskState.TASK_STATE_CANCELLED, "stopped before it started");
        driver.retire(allocationId, graceMillis);
    }

    @Override
    public void fence(String allocationId) {
        end(allocationId, TaskState.TASK_STATE_LOST, "the node lost track of it before it started");
        driver.fence(allocationId);
    }

    /** The report counts only if the driver has not launched the task. */
    private void end(String allocationId, TaskState state, String reason) {
        JobRun run = runOfTask.get(allocationId);
        if (run != null && run.stopped.add(allocationId)) {
            run.endUnlaunched(allocationId, state, reason);
        }
    }

    @Override
    public void forget(String allocationId) {
        JobRun run = runOfTask.get(allocationId);
        if (run != null && isHeld(run, allocationId)) {
            return;
        }
        driver.forget(allocationId);
        if (run == null
                || driver.tasks().stream().anyMatch(task -> task.allocationId().equals(allocationId))) {
            return;
        }
        runOfTask.remove(allocationId);
        run.forget(allocationId);
        if (run.tasks.isEmpty()) {
            runs.remove(run);
            scripts.forget(run);
        } else if (run.phase != Phase.DONE) {
            scripts.left(run, allocationId);
        }
    }

    @Override
    public DownloadService downloads() {
        return driver.downloads();
    }

    @Override
    public void setSegments(List<Segment> segments) {
        driver.setSegments(segments);
    }

    @Override
    public boolean acceptsStarts() {
        return driver.acceptsStarts();
    }

    @Override
    public long graceMillis(DesiredTask task) {
        return driver.graceMillis(task);
    }

    void addTo(HealthReport.Builder report) {
        report.setEpilogId(failedEpilog).setEpilogError(epilogError);
    }
}
