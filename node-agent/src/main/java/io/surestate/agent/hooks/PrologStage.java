package io.surestate.agent.hooks;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.TaskStates;
import io.surestate.agent.hooks.JobRun.Phase;
import io.surestate.agent.host.Futures;
import io.surestate.agent.stage.Peers;
import io.surestate.agent.stage.Preparation;
import io.surestate.agent.stage.RecoveredTask;
import io.surestate.agent.stage.Release;
import io.surestate.agent.stage.TaskStage;
import io.surestate.api.HookFailures;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The stage that runs a job's prolog before its first task on this node, and its epilog after the last. */
final class PrologStage implements TaskStage {
    private static final Logger LOG = LoggerFactory.getLogger(PrologStage.class);
    private static final String EPILOG = "the epilog";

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
    }

    PrologStage(JobScripts scripts, Node node) {
        this.scripts = scripts;
        this.node = node;
    }

    @Override
    public String name() {
        return "prolog";
    }

    @Override
    public String nameWhile(String awaited) {
        return awaited.equals(EPILOG) ? "epilog" : name();
    }

    @Override
    public EndCode failureCode() {
        return EndCode.END_CODE_PROLOG_FAILED;
    }

    /** A hook whose end was not recorded runs again. */
    @Override
    public List<RecoveredTask> recover(List<KnownTask> launched) throws IOException {
        List<RecoveredTask> found = new ArrayList<>();
        for (JobRun run : scripts.recover()) {
            runs.add(run);
            run.tasks.forEach((id, task) -> {
                runOfTask.put(id, run);
                found.add(new RecoveredTask(
                        task, Optional.of(TaskStates.neverStarted(task)).filter(end -> run.phase == Phase.EPILOG)));
            });
        }
        // The journal lacks tasks that joined after the prolog had begun.
        for (KnownTask task : launched) {
            if (!runOfTask.containsKey(task.allocationId())) {
                newest(task.desired()).ifPresent(run -> join(run, task.desired()));
            }
        }
        return found;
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
    public Preparation prepare(DesiredTask task) {
        JobRun run = runOfTask.get(task.getAllocation().getId());
        if (run == null) {
            run = newest(task).filter(JobRun::takesTasks).orElseGet(() -> open(task));
            join(run, task);
        }
        return switch (run.phase) {
            case WAITING -> new Preparation.Waiting(beforeProlog(run.jobUid));
            case PROLOG -> new Preparation.Waiting("the prolog");
            case OPEN -> run.prologError.isEmpty() ? Preparation.READY : new Preparation.Waiting(EPILOG);
            case EPILOG -> new Preparation.Waiting(EPILOG);
            case DONE -> new Preparation.Failed(run.failedCheck.orElse(HookFailures.ofProlog(run.prologError)));
        };
    }

    /** A prolog begins only after the epilog of the job's earlier tasks. */
    private String beforeProlog(String jobUid) {
        if (runs.stream().anyMatch(earlier -> earlier.jobUid.equals(jobUid) && earlier.phase == Phase.EPILOG)) {
            return EPILOG;
        }
        return node.isChecked() ? "the prolog" : "the health checks";
    }

    private JobRun open(DesiredTask task) {
        JobRun run = new JobRun(
                task.getAllocation().getId(), task.getAllocation().getTask().getJobUid());
        runs.add(run);
        return run;
    }

    @Override
    public void poll(long nowMillis) {
        Set<String> busyJobs = new HashSet<>();
        for (JobRun run : runs) {
            if (run.phase == Phase.WAITING && !busyJobs.contains(run.jobUid)) {
                begin(run);
            }
            advance(run);
            if (run.phase != Phase.DONE) {
                busyJobs.add(run.jobUid);
            }
        }
    }

    private void begin(JobRun run) {
        if (run.allEnded()) {
            run.phase = Phase.DONE;
        } else if (node.isChecked()) {
            run.failedCheck = node.failure().filter(any -> !run.ignoresCordons());
            if (run.failedCheck.isPresent()) {
                run.phase = Phase.DONE;
            } else {
                run.hook = scripts.prolog(run);
                run.phase = Phase.PROLOG;
            }
        }
    }

    private void advance(JobRun run) {
        if (run.phase == Phase.PROLOG && run.hook.isDone()) {
            prologEnded(run, Futures.resultNow(run.hook).failure());
        }
        if (run.phase == Phase.OPEN && (!run.prologError.isEmpty() || run.allEnded())) {
            run.hook = scripts.epilog(run);
            run.phase = Phase.EPILOG;
        }
        if (run.phase == Phase.EPILOG && run.hook.isDone()) {
            epilogEnded(run, Futures.resultNow(run.hook).failure());
        }
    }

    private void prologEnded(JobRun run, String error) {
        if (!error.isEmpty()) {
            LOG.warn("Prolog of job {} failed: {}", run.jobUid, error);
        }
        scripts.setProlog(run, error);
        run.phase = Phase.OPEN;
    }

    private void epilogEnded(JobRun run, String error) {
        if (!error.isEmpty()) {
            LOG.warn("Epilog of job {} failed: {}", run.jobUid, error);
            failedEpilog = run.id;
            epilogError = error;
        }
        run.phase = Phase.DONE;
    }

    @Override
    public Release release(KnownTask ended, Peers peers) {
        JobRun run = runOfTask.get(ended.allocationId());
        if (run == null) {
            return Release.done(ended);
        }
        run.ended.add(ended.allocationId());
        if (run.phase == Phase.OPEN && scripts.hasEpilog()) {
            run.leave(ended, peers);
        }
        advance(run);
        boolean prologPassed = run.phase != Phase.PROLOG && run.prologError.isEmpty();
        if (run.phase != Phase.DONE
                && !run.left.contains(ended.allocationId())
                && (scripts.hasEpilog() || !prologPassed)) {
            return new Release.Waiting(run.phase == Phase.PROLOG ? "the prolog" : EPILOG);
        }
        return new Release.Done(
                finalReport(run, ended).toBuilder().setProlog(run.prolog).build());
    }

    /** A task that a hook has kept from starting is lost, so it uses no attempt. */
    private TaskReport finalReport(JobRun run, KnownTask ended) {
        if (run.failedCheck.isPresent() && ended.endedItself()) {
            return TaskStates.lost(ended.desired(), run.failedCheck.get());
        }
        if (run.prologError.isEmpty() || ended.report().getPid() > 0) {
            return ended.report();
        }
        return TaskStates.report(ended.desired(), TaskState.TASK_STATE_LOST)
                .setEndCode(failureCode())
                .setReason(run.prologError)
                .build();
    }

    @Override
    public void forget(String allocationId) {
        JobRun run = runOfTask.remove(allocationId);
        if (run == null) {
            return;
        }
        run.forget(allocationId);
        if (run.tasks.isEmpty()) {
            runs.remove(run);
            scripts.forget(run);
        } else if (run.phase != Phase.DONE) {
            scripts.left(run, allocationId);
        }
    }

    void addTo(HealthReport.Builder report) {
        report.setEpilogId(failedEpilog).setEpilogError(epilogError);
    }
}
