package io.surestate.slurm.submit;

import io.surestate.api.SlurmMail;
import io.surestate.api.v1.CancelJobRequest;
import io.surestate.api.v1.ErrorCategory;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.SignalJobRequest;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.SubmitJobResponse;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.Termination;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.Warnings;
import io.surestate.command.connect.Session;
import io.surestate.command.follow.JobWaiter;
import io.surestate.command.input.GeneratedName;
import io.surestate.command.input.OutputPaths;
import io.surestate.command.input.Submitter;
import io.surestate.command.script.Script;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.batch.ContainerOptions;
import io.surestate.slurm.batch.SbatchJob;
import io.surestate.slurm.job.JobRecord;
import io.surestate.slurm.job.JobSelection;
import io.surestate.slurm.job.SlurmState;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.slurm.options.SqueueOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Submits, awaits and cancels the jobs of sbatch and srun. */
public final class SlurmSubmission {
    private final CliContext context;
    private final Session session;
    private final ClusterQueries cluster;

    public SlurmSubmission(CliContext context, Session session) {
        this.context = context;
        this.session = session;
        this.cluster = new ClusterQueries(session, context);
    }

    /** Submits a batch script. Unless the servers refuse the job, a plain one takes a single request. */
    public Job sendScript(Script script, List<String> arguments, Submitter submitter, Verbosity log) {
        Job.Builder job =
                translate(new SbatchJob(script, log.options(), submitter, cluster).guessingNoMinimum(), arguments);
        OutputPaths.check(job.getSpec(), submitter);
        try {
            return send(job, log);
        } catch (SurestateException refused) {
            if (refused.code() != ErrorCode.ERROR_CODE_INVALID_ARGUMENT) {
                throw refused;
            }
            JobSpec informed = new SbatchJob(script, log.options(), submitter.withoutWarnings(), cluster)
                    .spec(arguments, Map.of());
            if (informed.equals(job.getSpec())) {
                throw refused;
            }
            return send(job.setSpec(informed), log);
        }
    }

    private Job.Builder translate(SbatchJob job, List<String> arguments) {
        return Job.newBuilder()
                .setName(GeneratedName.ofMany(job.name(), context.random()))
                .setTenant(job.tenant())
                .setSpec(job.spec(arguments, Map.of()));
    }

    /** Translates a job whose caller waits for it. Such a job writes no output files, and must not run twice. */
    public Job.Builder translateAttached(
            Script script, SlurmOptions options, List<String> arguments, Submitter submitter) {
        Job.Builder job = translate(new SbatchJob(script, options, submitter, cluster), arguments);
        for (TaskGroup.Builder group : job.getSpecBuilder().getGroupsBuilderList()) {
            SbatchJob.keepRequest(group.clearOutput().clearError().clearAppendOutput());
        }
        return job;
    }

    public Job.Builder translateContainerTasks(
            Script script, SlurmOptions options, List<String> command, Submitter submitter) {
        SbatchJob job = new SbatchJob(script, options, submitter, cluster);
        return Job.newBuilder()
                .setName(GeneratedName.ofMany(job.name(), context.random()))
                .setTenant(job.tenant())
                .setSpec(job.containerTasks(command));
    }

    /** Returns whether srun must start a container for each task, because a node may be unable to start one for a step. */
    public boolean needsContainerTasks(SlurmOptions options, Submitter submitter) {
        return new ContainerOptions(options, submitter).describeTasks() && !cluster.runsContainerSteps();
    }

    public Job send(Job.Builder job, Verbosity log) {
        return send(job, log, false);
    }

    /** Submits a job. With {@code attach}, the caller will follow the output, so the tasks must wait for it. */
    public Job send(Job.Builder job, Verbosity log, boolean attach) {
        log.describeRequest(job);
        try {
            return submit(job, log, attach);
        } catch (SurestateException refused) {
            throw SlurmErrors.ofSubmission(
                    refused, log.command(), log.options(), job.getSpec().getGroups(0), cluster);
        }
    }

    private Job submit(Job.Builder job, Verbosity log, boolean attach) {
        if (job.getSpec().hasDependencies()) {
            session.requireLevelFor(job.getSpec());
        }
        boolean testOnly = log.options().has(JobOption.TEST_ONLY);
        SubmitJobResponse reply = session.call(
                JobsGrpc.getSubmitJobMethod(),
                SubmitJobRequest.newBuilder()
                        .setHeader(session.header("").toBuilder().setValidateOnly(testOnly))
                        .setJob(job)
                        .setAttach(attach)
                        .build());
        Warnings.print(context, reply.getWarningsList());
        Job admitted = reply.getJob();
        if (admitted.getSpec().getNotifyCount()
                < SlurmMail.requested(job.getSpec()).size()) {
            context.err()
                    .println("warning: the cluster sends no mail, or none to this recipient, ignored: --mail-type");
        }
        if (testOnly) {
            ExpectedStart.ask(session, job.build(), admitted, context.caller().zone())
                    .forEach(line -> context.err().println(log.command() + ": " + line));
        }
        return admitted;
    }

    /** Waits as sbatch --wait does. It returns the script's exit code, the highest for an array, or 1 if the job failed without one. */
    public int awaitScript(Job job) {
        if (succeeds(job)) {
            return ExitCode.DONE;
        }
        return new JobSelection(cluster, new SlurmOptions(SqueueOption.SYNTAX))
                .byId(List.of(job.getUid()), true).stream()
                        .filter(one -> !JobSelection.isArray(one) && SlurmState.of(one) != SlurmState.COMPLETED)
                        .map(one -> new JobRecord(one, "", cluster).exit())
                        .filter(exit -> exit.getSignal() == 0)
                        .mapToInt(Termination::getExitCode)
                        .reduce(ExitCode.REFUSED, Math::max);
    }

    private boolean succeeds(Job job) {
        boolean done = cluster.jobs()
                .find(job.getUid())
                .filter(reply -> SlurmState.of(reply.getJob()) == SlurmState.COMPLETED)
                .isPresent();
        return done || JobWaiter.terse(context, session).await(job.getUid()) == ExitCode.DONE;
    }

    /** Returns the job as it is now, or empty while the cluster does not answer. */
    Optional<Job> poll(Job job) {
        try {
            return cluster.jobs().find(job.getTenant(), job.getUid()).map(GetJobResponse::getJob);
        } catch (SurestateException failed) {
            if (failed.category() == ErrorCategory.ERROR_CATEGORY_UNAVAILABLE) {
                return Optional.empty();
            }
            throw failed;
        }
    }

    /** Sends a signal to the tasks of the job's steps. A job that does not run gets none. */
    public void signal(Job job, int number) {
        try {
            session.call(
                    JobsGrpc.getSignalJobMethod(),
                    SignalJobRequest.newBuilder()
                            .setHeader(session.header("").toBuilder().setTenant(job.getTenant()))
                            .setJob(job.getUid())
                            .setSignal(Integer.toString(number))
                            .build());
        } catch (SurestateException refused) {
            context.err()
                    .println("srun: warning: signal " + number + " was not delivered: "
                            + refused.detail().getMessage());
        }
    }

    /** Does nothing to a job that has finished. */
    public void cancel(Job job, String reason) {
        try {
            session.call(
                    JobsGrpc.getCancelJobMethod(),
                    CancelJobRequest.newBuilder()
                            .setHeader(session.header("").toBuilder().setTenant(job.getTenant()))
                            .setJob(job.getUid())
                            .setReason(reason)
                            .build());
        } catch (SurestateException refused) {
            if (cluster.jobs()
                    .find(job.getTenant(), job.getUid())
                    .filter(reply -> SlurmState.of(reply.getJob()).isFinal())
                    .isEmpty()) {
                throw refused;
            }
        }
    }
}
