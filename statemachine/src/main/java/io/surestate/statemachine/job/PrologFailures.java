package io.surestate.statemachine.job;

import io.surestate.api.HookFailures;
import io.surestate.api.Roles;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.PrologResult;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskReport;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.health.HealthEdit;
import io.surestate.statemachine.state.JobEntry;

/**
 * Decides whether a node or a job is the cause of a failed prolog. The node is cordoned at once. If the job's prolog fails on
 * several nodes and passes on none, the job is held and those nodes are reopened, so that one job cannot close the cluster. Stateless.
 */
final class PrologFailures {
    private PrologFailures() {}

    /** Records the prolog of a task whose end its agent has just reported, before the task is written. */
    static void reported(StateTransaction txn, JobEntry entry, Task.Builder task, TaskReport report) {
        task.setProlog(report.getProlog());
        Node node = txn.state().node(task.getNode()).orElseThrow().node();
        if (report.getProlog() == PrologResult.PROLOG_RESULT_PASSED
                && node.getStatus().hasHealth()) {
            HealthEdit.apply(txn, node, HealthEdit::prologPassed);
        } else if (report.getProlog() == PrologResult.PROLOG_RESULT_FAILED) {
            task.setReason(Tasks.cut(HookFailures.ofProlog(report.getReason())));
            HealthEdit.apply(txn, node, health -> health.prologFailed(source(entry.job()), report.getReason()));
            // A job that is sent to suspect nodes must not reopen them by failing there.
            if (!txn.hasLevel(FeatureLevels.IGNORED_CORDONS)
                    || !entry.job().getSpec().getIgnoreCordons()) {
                count(txn, entry, task.getNode());
            }
        }
    }

    private static void count(StateTransaction txn, JobEntry entry, String node) {
        int failures = entry.job().getStatus().getPrologFailures();
        if (failures < NodeLimits.PROLOG_FAILURES_MAX
                && entry.tasks().stream()
                        .noneMatch(other -> other.getProlog() == PrologResult.PROLOG_RESULT_FAILED
                                && other.getNode().equals(node))) {
            JobEdit edit = new JobEdit(txn, entry.job());
            edit.status().setPrologFailures(failures + 1);
            edit.commit();
        }
    }

    /** Judges an attempt whose tasks have all ended. */
    static void attemptEnded(StateTransaction txn, JobEntry entry) {
        Job job = entry.job();
        int failures = job.getStatus().getPrologFailures();
        if (failures == 0) {
            return;
        }
        // A node without a prolog proves nothing.
        boolean passed = entry.tasks().stream().anyMatch(task -> task.getProlog() == PrologResult.PROLOG_RESULT_PASSED);
        // Two failures must do where there is no third node.
        int enough = txn.state().counts().nodes() == 2 ? 2 : NodeLimits.PROLOG_FAILURES_MAX;
        if (!passed && failures < enough) {
            return;
        }
        JobEdit edit = new JobEdit(txn, job);
        edit.status().clearPrologFailures();
        if (!passed) {
            txn.state()
                    .cordonedNodes()
                    .forEach(node -> HealthEdit.apply(txn, node.node(), health -> health.excuse(source(job))));
            if (job.getStatus().getPhase() == JobPhase.JOB_PHASE_RESTARTING) {
                hold(edit);
            }
        }
        edit.commit();
    }

    private static void hold(JobEdit edit) {
        String reason = Tasks.cut("its prolog failed on every node that was tried; "
                + edit.status().getReason());
        edit.status().setReason(reason);
        edit.job()
                .setGeneration(edit.job().getGeneration() + 1)
                .getSpecBuilder()
                .setHeld(true);
        edit.event(JobEventKind.JOB_EVENT_KIND_HELD, reason);
    }

    /** What fails for one job of a user, such as a missing account, tends to fail for all of them. Never 0. */
    private static int source(Job job) {
        boolean anonymous = job.getPrincipal().isEmpty() || job.getPrincipal().equals(Roles.ANONYMOUS);
        String uid = job.hasElement() ? job.getElement().getArrayUid() : job.getUid();
        int hash = (anonymous ? uid : job.getTenant() + "/" + job.getPrincipal()).hashCode();
        return hash == 0 ? 1 : hash;
    }
}
