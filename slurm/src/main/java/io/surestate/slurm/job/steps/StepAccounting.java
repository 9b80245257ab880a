package io.surestate.slurm.job.steps;

import io.surestate.slurm.format.Columns;
import io.surestate.slurm.format.SlurmTimes;
import io.surestate.slurm.job.JobRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Builds the lines of sacct with those of steps. */
public final class StepAccounting {
    /** Other fields of the job are empty on the line of a step. */
    private static final Set<String> OF_JOB = Set.of("account", "cluster");

    /** Usage is measured for the job as a whole, and shown on the line of the step that stands for it too. */
    private static final Set<String> OF_SCRIPT = Set.of(
            "maxrss",
            "maxrssnode",
            "totalcpu",
            "consumedenergy",
            "consumedenergyraw",
            "tresusageinave",
            "tresusageinmax",
            "tresusageinmin",
            "tresusageintot");

    /**
     * One line shows a job or one of its steps.
     *
     * @param step is empty on the job's own line
     * @param hasJobsUsage whether the step has used what the job has
     */
    public record Line(JobRecord job, Optional<StepRow> step, boolean hasJobsUsage) {
        public Line(JobRecord job, Optional<StepRow> step) {
            this(job, step, step.filter(StepRow::isBatch).isPresent());
        }
    }

    private StepAccounting() {}

    public static Columns<Line> columns(Columns<JobRecord> ofJobs, SlurmTimes times, long nowMillis) {
        Columns<StepRow> ofSteps = StepRow.columns(times, () -> nowMillis, true);
        return ofJobs.derive((column, line) -> {
            String name = column.name().toLowerCase(Locale.ROOT);
            if (line.step().isEmpty() || OF_JOB.contains(name) || (line.hasJobsUsage() && OF_SCRIPT.contains(name))) {
                return column.value().apply(line.job());
            }
            return ofSteps.has(column.name())
                    ? ofSteps.get(column.name()).value().apply(line.step().get())
                    : "";
        });
    }

    /**
     * Returns the lines of these jobs and of their steps.
     *
     * @param allSteps whether a job that is named without a step gets the lines of all
     */
    public static List<Line> lines(List<JobRecord> jobs, List<StepId> ids, boolean allSteps, StepLookup lookup) {
        List<Line> lines = new ArrayList<>();
        boolean anyNamed = ids.stream().anyMatch(StepId::isNumbered);
        for (JobRecord job : jobs) {
            List<StepRow> steps = allSteps || anyNamed ? lookup.of(job) : List.of();
            boolean whole = ids.isEmpty()
                    || ids.stream()
                            .anyMatch(id ->
                                    id.namesJobOf(job) && (id.step().isEmpty() || (!allSteps && !id.isNumbered())));
            if (whole) {
                lines.add(new Line(job, Optional.empty()));
            }
            steps.stream()
                    .filter(step -> (whole && allSteps)
                            || ids.stream().anyMatch(id -> !id.step().isEmpty() && id.names(step)))
                    .forEach(step -> lines.add(new Line(job, Optional.of(step), isWholeJob(step, steps))));
        }
        return lines;
    }

    /** Usage is measured by node, and Slurm's is by task. So a step without a script needs to be alone, with one task on each node. */
    private static boolean isWholeJob(StepRow row, List<StepRow> steps) {
        return row.isBatch()
                || (steps.size() == 1
                        && row.step().getTasks() == row.job().nodeCount()
                        && row.step().getNodeCount() == row.job().nodeCount());
    }
}
