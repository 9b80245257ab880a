package io.surestate.slurm.control;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.Names;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.FileStatus;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Values;
import io.surestate.command.output.Verbatim;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.batch.SbatchJob;
import io.surestate.slurm.format.SlurmText;
import io.surestate.slurm.job.JobRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Runs the subcommands of scontrol that tell about one job: {@code pidinfo} and {@code write batch_script}. */
public record JobInspection(CliContext context, Connection connection) {
    public void pidInfo(String pid) {
        if (!pid.matches("[0-9]{1,9}")) {
            throw Values.bad("pidinfo", pid, "a process id");
        }
        String id = new LocalProcesses(context.caller())
                .find(Long.parseLong(pid))
                .orElseThrow(
                        () -> CliException.refused("NOT_FOUND: process " + pid + " belongs to no job on this node"))
                .job();
        try (Session session = connection.open()) {
            ClusterQueries cluster = new ClusterQueries(session, context);
            JobRecord row = new JobRecord(find(cluster, id), "", cluster);
            long limit = row.job().getSpec().getTimeLimitMillis();
            long now = context.time().millis();
            long left = Math.max(0, limit - row.elapsedMillis(now));
            context.out()
                    .println("Slurm JobId=" + id + " ends at "
                            + SlurmText.time(
                                    limit == 0 ? 0 : now + left,
                                    context.caller().zone(),
                                    "Unknown"));
            context.out().println("Job remaining time is " + (limit == 0 ? "UNLIMITED" : left / 1_000 + " seconds"));
        }
    }

    /**
     * Writes a job's batch script to a file.
     *
     * @param words a job, and an optional file or {@code -}
     */
    public void writeScript(List<String> words) {
        if (words.isEmpty() || words.size() > 2) {
            throw Values.bad("write batch_script", String.join(" ", words), "JOB [FILE]");
        }
        String id = words.get(0);
        String file = words.size() > 1 ? words.get(1) : "slurm-" + id + ".sh";
        if (!file.equals("-")) {
            context.caller().requireOwnProcess();
        }
        String script;
        try (Session session = connection.open()) {
            Job job = find(new ClusterQueries(session, context), id);
            if (job.getDetailsPurged()) {
                throw CliException.refused("NOT_FOUND: "
                        + Names.message("job", id, "a job with its script, but that was purged from the history"));
            }
            script = script(job)
                    .orElseThrow(() -> CliException.refused("NOT_FOUND: "
                            + Names.message("job", id, "a job of sbatch without an image, whose script you may read")));
        }
        if (file.equals("-")) {
            printScript(context, script);
            return;
        }
        try {
            Files.writeString(context.caller().directory().resolve(file), script);
        } catch (IOException | InvalidPathException unwritable) {
            throw CliException.refused(Names.message("file", file, "one that you can write"));
        }
        context.out().println("batch script for job " + id + " written to " + file);
    }

    /** Returns the script of a batch job, unless it is hidden from the caller or was purged. */
    public static Optional<String> script(Job job) {
        TaskGroup group = job.getSpec().getGroups(0);
        return BatchSupervisor.script(group)
                .filter(text -> !BatchSupervisor.isAttached(group) && !text.equals(SbatchJob.SRUN_SCRIPT));
    }

    private static Job find(ClusterQueries cluster, String id) {
        return cluster.jobs().find(id).orElseThrow(() -> cluster.unknownJob(id)).getJob();
    }

    /** A script is escaped for a terminal, and stays as it is for a file or a program. */
    public static void printScript(CliContext context, String script) {
        if (context.caller()
                .status(Path.of("/proc/self/fd/1"))
                .filter(FileStatus::isCharacterDevice)
                .isPresent()) {
            context.out().print(script);
        } else {
            Verbatim.print(context.out(), script);
        }
    }
}
