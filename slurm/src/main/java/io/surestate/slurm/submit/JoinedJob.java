package io.surestate.slurm.submit;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.Names;
import io.surestate.api.StepProtocol;
import io.surestate.api.v1.ExecStart;
import io.surestate.api.v1.Job;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.connect.Session;
import io.surestate.command.exec.RemoteCommand;
import io.surestate.command.input.Submitter;
import io.surestate.command.script.CallerLimits;
import io.surestate.slurm.batch.ExportedEnvironment;
import io.surestate.slurm.batch.SbatchJob;
import io.surestate.slurm.job.JobSelection;
import io.surestate.slurm.job.SlurmState;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/** Starts a step in a job from outside it, by running {@code srun} in the job's first task through the agent's {@code surestate-join}. */
public final class JoinedJob {

    private final CliContext context;
    private final Session session;
    private final Job job;

    public JoinedJob(CliContext context, Session session, Job job) {
        this.context = context;
        this.session = session;
        this.job = job;
    }

    /** Returns whether the job has steps, which those of {@code ssctl job run} and those in one container have not. */
    public static boolean hasSteps(Job job) {
        return BatchSupervisor.runs(job.getSpec().getGroups(0));
    }

    /** Throws in Slurm's words unless the job, which the caller has named by this id, has tasks to run a command in. */
    public static void requireRunning(Job job, String id) {
        SlurmState state = SlurmState.of(job);
        if (JobSelection.isArray(job)) {
            throw CliException.refused(
                    "ILLEGAL_STATE: " + Names.message("job", id, "an element of this array that runs"));
        }
        if (state.isFinal() || state == SlurmState.PENDING) {
            throw CliException.refused("ILLEGAL_STATE: job " + Names.shown(id) + " is " + state)
                    .inSlurm(
                            state.isFinal()
                                    ? "Slurm job " + Names.shown(id) + " has expired"
                                    : "Job is pending execution");
        }
    }

    /** Returns the exit code of an srun with these arguments. */
    public int run(List<String> arguments, SlurmOptions options, Submitter submitter) {
        ExecStart task = RemoteCommand.task(
                job.getTenant(), job.getUid() + "/" + job.getSpec().getGroups(0).getName() + "/0", "");
        String id = UUID.randomUUID().toString();
        RemoteCommand remote = new RemoteCommand(context, session);
        int code = remote.run(task, List.of(StepProtocol.JOIN_PROGRAM, "prepare", id), describe(options, submitter));
        if (code != 0) {
            return code;
        }
        List<String> words = new ArrayList<>(List.of(StepProtocol.JOIN_PROGRAM, "srun", id));
        words.addAll(withoutExportedValues(arguments, options));
        return remote.run(task, words, true, options.has(JobOption.PTY));
    }

    /** Other accounts of the node can read arguments, and srun finds the values among its variables. */
    static List<String> withoutExportedValues(List<String> arguments, SlurmOptions options) {
        String names = ExportedEnvironment.items(options).stream()
                .map(item -> item.split("=", 2)[0])
                .collect(Collectors.joining(","));
        List<String> words = new ArrayList<>(arguments);
        for (int at = 0; at < words.size() - options.operands().size(); at++) {
            String[] parts = words.get(at).split("=", 2);
            // The option may be abbreviated or repeated, and only the last one counts.
            if (options.has(JobOption.EXPORT) && parts[0].startsWith("--exp") && "--export".startsWith(parts[0])) {
                if (parts.length == 2) {
                    words.set(at, parts[0] + "=" + names);
                } else if (at + 1 < words.size() - options.operands().size()) {
                    words.set(at + 1, names);
                }
            }
        }
        return words;
    }

    private byte[] describe(SlurmOptions options, Submitter submitter) {
        List<String> fields = new ArrayList<>(List.of("folder " + submitter.directory()));
        CallerLimits.read(submitter.caller(), submitter.environment())
                .umask()
                .ifPresent(mask -> fields.add("umask " + mask));
        boolean own = SbatchJob.annotation(job, SbatchJob.USER)
                .equals(Optional.of(submitter.caller().account().userName(submitter.environment())));
        ExportedEnvironment.forStep(options, submitter, own)
                .forEach((name, value) -> fields.add("variable " + name + "=" + value));
        return (String.join("\0", fields) + "\0").getBytes(StandardCharsets.UTF_8);
    }
}
