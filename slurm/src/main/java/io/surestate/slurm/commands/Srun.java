package io.surestate.slurm.commands;

import io.surestate.api.JobNumbers;
import io.surestate.api.Names;
import io.surestate.api.StepProtocol;
import io.surestate.api.node.ContainerSteps;
import io.surestate.api.v1.ExecStart;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.StandardInput;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.exec.InteractiveCommand;
import io.surestate.command.exec.RemoteCommand;
import io.surestate.command.follow.OutputFollower;
import io.surestate.command.input.Submitter;
import io.surestate.command.script.Script;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.batch.Components;
import io.surestate.slurm.batch.ContainerOptions;
import io.surestate.slurm.batch.Distribution;
import io.surestate.slurm.batch.ExportedEnvironment;
import io.surestate.slurm.batch.MultiProgram;
import io.surestate.slurm.batch.SbatchJob;
import io.surestate.slurm.batch.SbatchOptions;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.Option;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.slurm.step.ExitGuard;
import io.surestate.slurm.step.Immediate;
import io.surestate.slurm.step.JobAllocation;
import io.surestate.slurm.step.JobComponents;
import io.surestate.slurm.step.SrunSignals;
import io.surestate.slurm.step.Step;
import io.surestate.slurm.submit.AttachedJob;
import io.surestate.slurm.submit.InteractiveJob;
import io.surestate.slurm.submit.JobInput;
import io.surestate.slurm.submit.JoinedJob;
import io.surestate.slurm.submit.SlurmErrors;
import io.surestate.slurm.submit.SlurmSubmission;
import io.surestate.slurm.submit.Verbosity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Starts a step in the surrounding sbatch job, or else in a job of its own. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {"Start tasks on the nodes of the surrounding sbatch job, or else as a new job."},
        footer = {"", "Examples:", "  ssctl slurm srun -N 2 -l hostname", "  ssctl slurm srun --gres=gpu:1 --pty bash"})
final class Srun extends SlurmCommand {

    /** The new job's own srun needs these options, beyond the job's variables. */
    private static final List<Option> STEP_OPTIONS = List.of(
            JobOption.LABEL,
            JobOption.KILL_ON_BAD_EXIT,
            JobOption.OUTPUT,
            JobOption.ERROR,
            JobOption.OPEN_MODE,
            JobOption.MPI,
            JobOption.GPU_BIND,
            JobOption.INPUT,
            JobOption.WAIT_SECONDS,
            JobOption.PROPAGATE,
            JobOption.UNBUFFERED,
            JobOption.TASK_PROLOG,
            JobOption.TASK_EPILOG,
            JobOption.MULTI_PROG,
            JobOption.DISTRIBUTION,
            JobOption.OVERCOMMIT,
            JobOption.JOB_NAME,
            JobOption.AS_TASKS);

    Srun(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    List<String> describeOptions() {
        return List.of(
                "Options: those of sbatch, and "
                        + String.join(", ", SbatchOptions.SRUN.mainOptions(option -> !option.isOfContainers()))
                        + ". A colon before options such as -n and another command separates components.",
                "Containers: " + String.join(", ", SbatchOptions.SRUN.mainOptions(Option::isOfContainers)) + ".");
    }

    @Override
    int run(List<String> words) {
        return SlurmErrors.withExitCode(context.environment(), () -> launch(words));
    }

    private int launch(List<String> words) {
        SlurmOptions options = Components.parseStep(words, context.environment().containsKey("SLURM_HET_SIZE"));
        if (options.has(JobOption.LIST_COMPONENTS)) {
            context.caller().requireOwnProcess();
            JobAllocation.find(context.environment())
                    .ifPresent(job ->
                            JobComponents.read(job, connection).describe().forEach(context.out()::println));
            return ExitCode.DONE;
        }
        if (options.get(JobOption.MPI).equals(Optional.of("list"))) {
            context.out().print("MPI plugin types are...\n\tnone\n\tpmi2\n\tpmix\n");
            return ExitCode.DONE;
        }
        if (options.components().stream()
                .anyMatch(component -> component.operands().isEmpty())) {
            throw CliException.usage("COMMAND: missing (expected: a program and its arguments)");
        }
        Submitter submitter = Submitter.of(context, "srun");
        SbatchOptions.completeForSrun(options, submitter);
        Optional<JobAllocation> allocation = JobAllocation.find(context.environment(), context.caller())
                .filter(own -> options.has(JobOption.JOINED)
                        || options.get(JobOption.JOBID).stream()
                                .allMatch(id -> own.uidIfNamed(id).isPresent()))
                .map(own -> options.has(JobOption.JOBID) ? own.withSlurmVariables() : own);
        boolean thinStep = allocation.isPresent() && context.caller().thinSrun().isPresent();
        if (thinStep ? options.has(JobOption.PTY) : needsOwnProcess(options)) {
            context.caller().requireOwnProcess();
        }
        if (!context.environment().containsKey(StepProtocol.SRUN_JOB_VARIABLE)) {
            log(options).listOptions();
        }
        if (allocation.isPresent() || options.has(JobOption.JOBID)) {
            options.refuse(JobOption.IMAGE_PULL_SECRET, "none within a job; give it to sbatch or salloc");
        }
        if (allocation.isPresent()) {
            return new Step(context, connection, allocation.get(), options).run();
        }
        if (options.has(JobOption.JOBID)) {
            return join(words, options, submitter);
        }
        if (context.environment().containsKey("SURESTATE_JOB_UID")) {
            throw CliException.usage(
                    "srun: called in a job whose tasks already run (expected: a job of sbatch; otherwise remove srun)");
        }
        options.components().forEach(component -> component.refuse(JobOption.HET_GROUP, "none outside a job"));
        if (options.has(JobOption.PTY) && options.count(JobOption.NTASKS).orElse(1) > 1) {
            submitter.warn("--pty runs the command once; start the other tasks with srun from there");
        }
        try (Session session = connection.open()) {
            SlurmSubmission submission = new SlurmSubmission(context, session);
            return submission.needsContainerTasks(options, submitter)
                    ? runInContainers(session, submission, options, submitter)
                    : runAsJob(session, submission, options, submitter);
        }
    }

    /** Returns whether srun needs the caller's terminal, its files, or its place in a job. */
    private boolean needsOwnProcess(SlurmOptions options) {
        return options.has(JobOption.PTY)
                || options.has(JobOption.JOBID)
                || options.get(JobOption.INPUT).filter(JobInput::isLocalFile).isPresent()
                || context.environment().containsKey("SURESTATE_HOSTFILE");
    }

    /** Returns the options that one command in the job's own environment cannot follow. */
    private static List<Option> beyondOneCommand(SlurmOptions options) {
        List<Option> beyond = new ArrayList<>();
        Stream.of(JobOption.NTASKS, JobOption.NODES, JobOption.NTASKS_PER_NODE)
                .filter(option -> options.has(option) && !options.list(option).equals(List.of("1")))
                .forEach(beyond::add);
        Stream.of(
                        JobOption.INPUT,
                        JobOption.OUTPUT,
                        JobOption.ERROR,
                        JobOption.CHDIR,
                        JobOption.MULTI_PROG,
                        JobOption.TASK_PROLOG,
                        JobOption.TASK_EPILOG)
                .filter(options::has)
                .forEach(beyond::add);
        if (ExportedEnvironment.items(options).stream().anyMatch(item -> !item.matches("(?i)ALL|NONE"))) {
            beyond.add(JobOption.EXPORT);
        }
        return beyond;
    }

    /** Runs a step in the job of {@code --jobid}, or in a job without steps the command once, as {@code job exec} does. */
    private int join(List<String> words, SlurmOptions options, Submitter submitter) {
        String id = options.get(JobOption.JOBID).orElseThrow();
        try (Session session = connection.open()) {
            ClusterQueries cluster = new ClusterQueries(session, context);
            Job job = cluster.jobs()
                    .find(id)
                    .orElseThrow(() ->
                            cluster.unknownJob(id).inSlurm("Unable to confirm allocation for job " + Names.shown(id)))
                    .getJob();
            JoinedJob.requireRunning(job, id);
            if (JoinedJob.hasSteps(job)) {
                return new JoinedJob(context, session, job).run(words, options, submitter);
            }
            beyondOneCommand(options)
                    .forEach(option -> options.refuse(option, "one command, because this job has no steps"));
            Stream.of(
                            JobOption.LABEL,
                            JobOption.CPUS_PER_TASK,
                            JobOption.GRES,
                            JobOption.GPUS,
                            JobOption.GPUS_PER_TASK,
                            JobOption.GPUS_PER_NODE,
                            JobOption.TIME)
                    .filter(options::has)
                    .forEach(option -> submitter.warn("--" + option + " is ignored, because the command is no step"));
            if (options.has(JobOption.TEST_ONLY)) {
                return ExitCode.DONE;
            }
            ExecStart task = RemoteCommand.task(
                    job.getTenant(),
                    job.getUid(),
                    options.get(JobOption.NODELIST).orElse(""));
            List<String> command = oneCommand(StepProtocol.CONTAINER_PROGRAM + " srun", options, submitter);
            return new RemoteCommand(context, session).run(task, command, true, options.has(JobOption.PTY));
        }
    }

    private int runAsJob(Session session, SlurmSubmission submission, SlurmOptions options, Submitter submitter) {
        if (new ContainerOptions(options, submitter).describeTasks()) {
            options.put(JobOption.AS_TASKS, "");
        }
        MultiProgram.of(options, context.caller()).ifPresent(file -> {
            file.addTasksTo(options);
            options.count(JobOption.NTASKS).ifPresent(file::requireTasks);
        });
        if (options.has(JobOption.PTY)) {
            Stream.of(JobOption.MULTI_PROG, JobOption.TASK_PROLOG, JobOption.TASK_EPILOG)
                    .forEach(option -> options.refuse(option, "none with --pty outside a job"));
        } else {
            options.put(JobOption.SRUN_JOB, "");
        }
        List<String> onTerminal = options.has(JobOption.PTY) ? oneCommand("srun", options, submitter) : List.of();
        Script script = Script.of(
                options.operands().get(0), options.has(JobOption.PTY) ? InteractiveJob.SCRIPT : SbatchJob.SRUN_SCRIPT);
        Optional<JobInput> input = JobInput.open(context, options);
        if (options.get(JobOption.INPUT).filter(JobInput::isLocalFile).isPresent()) {
            options.remove(JobOption.INPUT);
        }
        List<String> arguments = commands(options.components(), submitter);
        options.remove(JobOption.INPUT);
        input.ifPresent(forwarded -> options.put(JobOption.STREAMED_INPUT, ""));
        Job job = submission.send(
                submission.translateAttached(script, options, arguments, submitter),
                log(options),
                !options.has(JobOption.PTY));
        if (options.has(JobOption.TEST_ONLY)) {
            return ExitCode.DONE;
        }
        AttachedJob attached = new AttachedJob(context, session, log(options), job);
        return ExitGuard.run(context, () -> revoke(submission, job, attached), () -> {
            if (options.has(JobOption.PTY)) {
                return enterOnceRunning(session, job, attached, onTerminal);
            }
            input.ifPresent(forwarded -> forwarded.forward(session, job, submission));
            if (attached.awaitStart().isEmpty()) {
                return giveUp(submission, job);
            }
            SrunSignals signals = new SrunSignals(
                    context,
                    options,
                    JobNumbers.of(job.getUid()) + ".0",
                    number -> submission.signal(job, number),
                    () -> submission.cancel(job, "srun was interrupted"));
            signals.trap();
            OutputFollower output;
            try {
                output = OutputFollower.followForSrun(context, session, job.getUid() + "/main/0");
            } finally {
                // It is the cause if the job was cancelled before it had any output.
                input.ifPresent(JobInput::rethrowFailure);
            }
            return signals.exitCode(output.exitCode(attached.awaitEnd()));
        });
    }

    private int runInContainers(
            Session session, SlurmSubmission submission, SlurmOptions options, Submitter submitter) {
        Job.Builder request = submission.translateContainerTasks(
                Script.of(options.operands().get(0), "#!/bin/sh\n"),
                options,
                options.has(JobOption.PTY) ? InteractiveCommand.CONTAINER_HOLDER : options.operands(),
                submitter);
        if (context.caller().input() != StandardInput.TERMINAL
                && JobInput.open(context, options).isPresent()) {
            throw CliException.usage("srun: the input cannot reach the containers, because a node has the label "
                    + ContainerSteps.LABEL + "=false (expected: </dev/null, and a mounted file for the data)");
        }
        TaskGroup.Builder group = request.getSpecBuilder().getGroupsBuilder(0);
        SbatchJob.keepRequest(group.setLeader(options.has(JobOption.PTY) && group.getCount() > 1));
        if (!options.has(JobOption.OUTPUT)) {
            group.clearOutput();
            OutputFollower.requireFollowable(group.getCount(), "more need --output");
        }
        Job job = submission.send(request, log(options), !options.has(JobOption.OUTPUT) && !options.has(JobOption.PTY));
        if (options.has(JobOption.TEST_ONLY)) {
            return ExitCode.DONE;
        }
        AttachedJob attached = new AttachedJob(context, session, log(options), job);
        return ExitGuard.run(context, () -> revoke(submission, job, attached), () -> {
            if (options.has(JobOption.PTY)) {
                return enterOnceRunning(session, job, attached, options.operands());
            }
            if (attached.awaitStart().isEmpty()) {
                return giveUp(submission, job);
            }
            return options.has(JobOption.OUTPUT)
                    ? attached.awaitEnd()
                    : OutputFollower.followForSrun(context, session, job.getUid())
                            .exitCode(attached.awaitEnd());
        });
    }

    private int enterOnceRunning(Session session, Job job, AttachedJob attached, List<String> command) {
        InteractiveJob interactive = new InteractiveJob(context, session, job);
        return interactive.awaitStart(connection, attached)
                ? interactive.run(command, true)
                : giveUp(new SlurmSubmission(context, session), job);
    }

    private int giveUp(SlurmSubmission submission, Job job) {
        submission.cancel(job, "--immediate has passed");
        return Immediate.refuse(context, "srun", "Unable to allocate resources");
    }

    private static void revoke(SlurmSubmission submission, Job job, AttachedJob attached) {
        submission.cancel(job, "srun ended");
        attached.announceRevocation();
    }

    private Verbosity log(SlurmOptions options) {
        return new Verbosity("srun", options, context.err());
    }

    /** Returns the command as one task of a job: itself, or for a container a step that {@code srun} starts there. */
    private static List<String> oneCommand(String srun, SlurmOptions options, Submitter submitter) {
        if (!ContainerOptions.areGiven(options)) {
            return options.operands();
        }
        List<String> words = new ArrayList<>(List.of(srun.split(" ", -1)));
        words.addAll(List.of("--overlap", "--nodes=1", "--ntasks=1", "--gpu-bind=none"));
        Stream.of(JobOption.PTY, JobOption.AS_TASKS).filter(options::has).forEach(option -> words.add("--" + option));
        words.addAll(new ContainerOptions(options, submitter).removeForSrun());
        words.add("--");
        words.addAll(options.operands());
        return words;
    }

    /** Returns what the new job's own srun is to run. */
    private static List<String> commands(List<SlurmOptions> components, Submitter submitter) {
        List<String> words = new ArrayList<>();
        for (int at = 0; at < components.size(); at++) {
            SlurmOptions component = components.get(at);
            if (components.size() > 1) {
                words.add("--het-group=" + at);
            }
            (at == 0
                            ? STEP_OPTIONS
                            : List.of(
                                    JobOption.GPU_BIND,
                                    JobOption.OUTPUT,
                                    JobOption.ERROR,
                                    JobOption.OPEN_MODE,
                                    JobOption.DISTRIBUTION,
                                    JobOption.OVERCOMMIT,
                                    JobOption.TASK_PROLOG,
                                    JobOption.TASK_EPILOG))
                    .forEach(option -> component
                            .get(option)
                            .ifPresent(value -> words.add("--" + option + (value.isEmpty() ? "" : "=" + value))));
            if (component.has(JobOption.VERBOSE)) {
                words.add("--verbose");
            }
            if (Distribution.of(component).isArbitrary()) {
                words.add("--nodelist=" + String.join(",", component.hostsInOrder(JobOption.NODELIST)));
                component.get(JobOption.NTASKS).ifPresent(count -> words.add("--ntasks=" + count));
            }
            component.get(JobOption.CPUS_PER_TASK).ifPresent(count -> words.add("--cpus-per-task=" + count));
            if (ContainerOptions.areGiven(component)) {
                words.add("--" + JobOption.OWN_JOB);
                words.addAll(new ContainerOptions(component, submitter).removeForSrun());
            }
            boolean last = at == components.size() - 1;
            if (last) {
                words.add("--");
            }
            words.addAll(component.operands());
            if (!last) {
                words.add(Components.SEPARATOR);
            }
        }
        return words;
    }
}
