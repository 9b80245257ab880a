package io.surestate.slurm.job.steps;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.StepLogFile;
import io.surestate.api.StepProtocol;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStep;
import io.surestate.api.v1.JobSteps;
import io.surestate.api.v1.StepState;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.CliContext;
import io.surestate.command.connect.Session;
import io.surestate.command.job.LiveUsages;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.format.SlurmText;
import io.surestate.slurm.format.Tres;
import io.surestate.slurm.job.JobRecord;
import io.surestate.slurm.job.JobSelection;
import io.surestate.slurm.job.SlurmState;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.slurm.step.JobAllocation;
import io.surestate.slurm.submit.InteractiveJob;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the steps of jobs: those of ended tasks in the ledger, and those of running ones in their agents' last samples. */
public final class StepLookup {
    private static final List<JobPhase> WITH_STEPS =
            List.of(JobPhase.JOB_PHASE_RUNNING, JobPhase.JOB_PHASE_FAILING, JobPhase.JOB_PHASE_CANCELLING);

    private final CliContext context;
    private final Session session;
    private final ClusterQueries cluster;

    public StepLookup(CliContext context, Session session, ClusterQueries cluster) {
        this.context = context;
        this.session = session;
        this.cluster = cluster;
    }

    /** A command calls this before any request. Inside a job, its own steps are read from its files, which are never behind. */
    public static void prepare(CliContext context) {
        if (context.environment().containsKey("SURESTATE_HOSTFILE")) {
            context.caller().requireOwnProcess();
        }
    }

    /** Returns the running steps of the jobs that these ids name or, without any ids, of all jobs that pass the filters. */
    public List<StepRow> running(List<StepId> ids, SlurmOptions filters) {
        JobSelection selection = new JobSelection(cluster, filters);
        List<Job> jobs = ids.isEmpty()
                ? cluster.jobs().list(selection.filter().forServer().addAllPhases(WITH_STEPS), false)
                : selection.byId(ids.stream().map(StepId::job).distinct().toList(), false);
        return selection.records(jobs, false).stream()
                .filter(job -> job.state() == SlurmState.RUNNING || job.state() == SlurmState.COMPLETING)
                .flatMap(job -> of(job).stream())
                .filter(row -> row.isRunning() && (ids.isEmpty() || ids.stream().anyMatch(id -> id.names(row))))
                .toList();
    }

    /** Returns the script and the recorded steps of a job's last run. Warns if it had more. */
    public List<StepRow> of(JobRecord job) {
        if (job.state() == SlurmState.PENDING
                || !job.run().isLast()
                || job.run().startMillis() == 0
                || job.component().orElse(0) > 0) {
            return List.of();
        }
        List<Task> tasks = cluster.jobs().tasks(job.job());
        Map<String, JobSteps> live = live(
                GetJobResponse.newBuilder().setJob(job.job()).addAllTasks(tasks).build());
        List<StepRow> rows = new ArrayList<>();
        long total = 0;
        for (Task task : tasks) {
            JobSteps steps = own(job, task).orElseGet(() -> live.getOrDefault(task.getAllocationId(), task.getSteps()));
            total += steps.getTotal();
            steps.getStepsList().forEach(step -> rows.add(new StepRow(job, step, false, task.getNode())));
        }
        if (total > rows.size()) {
            context.err()
                    .println("warning: job " + job.id() + " has started " + total + " steps, of which " + rows.size()
                            + " are recorded");
        }
        rows.sort(Comparator.comparingInt(row -> row.step().getId()));
        tasks.stream()
                .filter(task -> task.getIndex() == 0
                        && task.getGroup().equals(job.group().getName())
                        && hasScript(job))
                .forEach(task -> rows.add(0, script(job, task)));
        return Collections.unmodifiableList(rows);
    }

    /** Returns the steps of the job's running tasks, by allocation. */
    private Map<String, JobSteps> live(GetJobResponse reply) {
        Map<String, JobSteps> steps = new HashMap<>();
        LiveUsages.of(session, reply)
                .ifPresent(usage -> usage.getTasksList()
                        .forEach(task -> steps.put(
                                task.getUsage().getAllocationId(),
                                task.getUsage().getSteps())));
        reply.getTasksList().stream().filter(Task::hasSteps).forEach(task -> steps.remove(task.getAllocationId()));
        return steps;
    }

    private Optional<JobSteps> own(JobRecord job, Task task) {
        return JobAllocation.find(context.environment())
                .filter(own -> own.hasId(job.job().getUid())
                        && task.getNode().equals(context.environment().get("SURESTATE_NODE")))
                .filter(own -> task.getGroup().equals(context.environment().get("SURESTATE_GROUP")))
                .map(own -> new StepLogFile(own.state().resolve("..").normalize()).records());
    }

    /** Returns whether the job runs a batch script. Those of srun and salloc have none, and no output file. */
    private boolean hasScript(JobRecord job) {
        if (!BatchSupervisor.runs(job.group()) || !job.group().getOutput().isEmpty()) {
            return BatchSupervisor.runs(job.group());
        }
        // A summary has neither the script nor the variable that tell.
        return cluster.jobs()
                .find(job.job().getTenant(), job.job().getUid())
                .filter(whole -> hasScript(whole.getJob().getSpec().getGroups(0)))
                .isPresent();
    }

    private static boolean hasScript(TaskGroup group) {
        return BatchSupervisor.runs(group)
                && !(group.getWithheld() && BatchSupervisor.isAttached(group))
                && !group.getCommandList().contains(InteractiveJob.SCRIPT)
                && group.getEnvList().stream()
                        .noneMatch(variable -> variable.getName().equals(StepProtocol.SRUN_JOB_VARIABLE));
    }

    private static StepRow script(JobRecord job, Task task) {
        StepState state = switch (job.state()) {
            case RUNNING, COMPLETING -> StepState.STEP_STATE_RUNNING;
            case COMPLETED -> StepState.STEP_STATE_COMPLETED;
            case FAILED, OUT_OF_MEMORY -> StepState.STEP_STATE_FAILED;
            default -> StepState.STEP_STATE_CANCELLED;
        };
        JobStep step = JobStep.newBuilder()
                .setName("batch")
                .setNodes(task.getNode())
                .setNodeCount(1)
                .setTasks(1)
                .setCpus((int)
                        SlurmText.cpus(Optional.ofNullable(job.allocatedByNode().get(task.getNode()))
                                .map(Tres::millicores)
                                .orElse(0L)))
                .setState(state)
                .setStartedMillis(job.run().startMillis())
                .build();
        return new StepRow(job, step, true, task.getNode());
    }
}
