package io.surestate.slurm.job.steps;

import io.surestate.api.JobNumbers;
import io.surestate.api.StepProtocol;
import io.surestate.api.v1.JobStep;
import io.surestate.api.v1.StepState;
import io.surestate.manifest.dialect.EnumNames;
import io.surestate.slurm.format.Columns;
import io.surestate.slurm.format.SlurmJson;
import io.surestate.slurm.format.SlurmText;
import io.surestate.slurm.format.SlurmTimes;
import io.surestate.slurm.job.JobColumns;
import io.surestate.slurm.job.JobRecord;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Describes one line about a step.
 *
 * @param isBatch whether it stands for the job's script
 * @param origin the node whose srun has started it
 */
public record StepRow(JobRecord job, JobStep step, boolean isBatch, String origin) {
    /** Returns the id, such as {@code 17.0} or {@code 17_3.batch}. */
    String id() {
        return job.id() + "." + number();
    }

    String number() {
        return isBatch ? "batch" : Integer.toString(step.getId());
    }

    public boolean isRunning() {
        return step.getState() == StepState.STEP_STATE_RUNNING;
    }

    private long endMillis() {
        return step.getFinishedMillis() != 0 || isRunning()
                ? step.getFinishedMillis()
                : job.run().endMillis();
    }

    private long elapsedMillis(long nowMillis) {
        return isBatch
                ? job.elapsedMillis(nowMillis)
                : Math.max(0, (endMillis() == 0 ? nowMillis : endMillis()) - step.getStartedMillis());
    }

    private String exitCode() {
        if (isBatch) {
            return job.exitCode();
        }
        int code = step.getExitCode();
        boolean signalled = code > StepProtocol.SIGNAL_BASE && step.getState() != StepState.STEP_STATE_FAILED;
        return signalled ? "0:" + (code - StepProtocol.SIGNAL_BASE) : code + ":0";
    }

    /** Returns the record of {@code scontrol show step --json}. */
    public SlurmJson json(long nowMillis) {
        return new SlurmJson()
                .put("id", JobNumbers.of(job.job().getUid()) + "." + number())
                .put("name", step.getName())
                .put("user", job.user())
                .put("partition", JobColumns.partition(job))
                .put("nodes", step.getNodes())
                .put("number_cpus", step.getCpus())
                .put("number_tasks", step.getTasks())
                .number("time/start", step.getStartedMillis() / 1_000)
                .number("time/running", elapsedMillis(nowMillis) / 1_000)
                .limit("time/limit", step.getTimeLimitMillis());
    }

    /** Returns the fields in which a step differs from its job, under the names of squeue, sacct and scontrol. */
    public static Columns<StepRow> columns(SlurmTimes times, LongSupplier now, boolean accounting) {
        Columns<StepRow> columns = new Columns<>();
        LongFunction<String> duration = accounting ? SlurmText::duration : SlurmText::shortDuration;
        columns.add("i StepId JobID", "STEPID", StepRow::id);
        columns.add("JobIDRaw", "JOBID", row -> JobNumbers.of(row.job().job().getUid()) + "." + row.number());
        columns.add("j Name JobName StepName", "NAME", row -> row.step().getName());
        columns.add("N NodeList", "NODELIST", row -> row.step().getNodes());
        columns.add(
                "D Nodes NNodes NumNodes AllocNodes", "NODES", row -> row.step().getNodeCount());
        columns.add("A NTasks NumTasks Tasks", "TASKS", row -> row.step().getTasks());
        columns.add("C CPUs NCPUS NumCPUs AllocCPUS", "CPUS", row -> row.step().getCpus());
        columns.add(
                "State StepState",
                "STATE",
                row -> EnumNames.shortName(row.step().getState().getValueDescriptor()));
        columns.add("ExitCode", "EXIT_CODE", StepRow::exitCode);
        columns.add(
                "S Start StartTime Submit Eligible",
                "START_TIME",
                row -> times.at(row.step().getStartedMillis(), "Unknown"));
        columns.add("End", "END_TIME", row -> times.at(row.endMillis(), "Unknown"));
        columns.add("M Elapsed TimeUsed", "TIME", row -> duration.apply(row.elapsedMillis(now.getAsLong())));
        columns.add("ElapsedRaw", "TIME", row -> row.elapsedMillis(now.getAsLong()) / 1_000);
        columns.add(
                "CPUTime",
                "",
                row -> duration.apply(
                        row.elapsedMillis(now.getAsLong()) * row.step().getCpus()));
        columns.add(
                "CPUTimeRAW",
                "",
                row -> row.elapsedMillis(now.getAsLong()) / 1_000 * row.step().getCpus());
        if (!accounting) {
            columns.add(
                    "l TimeLimit",
                    "TIME_LIMIT",
                    row -> Optional.of(row.step().getTimeLimitMillis())
                            .filter(limit -> limit > 0)
                            .map(SlurmText::duration)
                            .orElse("UNLIMITED"));
            columns.add("P Partition", "PARTITION", row -> JobColumns.partition(row.job()));
            columns.add("u User UserName UserId", "USER", row -> row.job().user());
        }
        return columns;
    }
}
