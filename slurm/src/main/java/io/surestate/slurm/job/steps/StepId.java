package io.surestate.slurm.job.steps;

import io.surestate.api.JobNumbers;
import io.surestate.slurm.job.JobRecord;
import io.surestate.slurm.job.JobSelection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Holds a job's id with an optional step, such as {@code 17}, {@code 17.0} or {@code 17_3.batch}.
 *
 * @param step is empty if the id names the whole job
 */
public record StepId(String job, String step) {
    private static final Pattern FORM = Pattern.compile("([0-9]+(?:_[0-9]+)?)\\.(?:0*([0-9]{1,10})|(batch))");

    static StepId of(String id) {
        Matcher form = FORM.matcher(id);
        if (!form.matches()) {
            return new StepId(id, "");
        }
        return new StepId(form.group(1), form.group(2) == null ? form.group(3) : form.group(2));
    }

    /** Splits lists, and expands ranges of array elements. */
    public static List<StepId> all(List<String> words) {
        return JobSelection.idsWithSteps(words).stream().map(StepId::of).toList();
    }

    public boolean isNumbered() {
        return !step.isEmpty() && !step.equals("batch");
    }

    /** Returns whether it names this step, or all of its job's. */
    public boolean names(StepRow row) {
        return namesJobOf(row.job()) && (step.isEmpty() || step.equals(row.number()));
    }

    /** Returns whether the id names this line's job. A name or uid is assumed to, since the job was found by it. */
    public boolean namesJobOf(JobRecord row) {
        String id = JobNumbers.unpadded(job).replaceFirst("^0+", "");
        return !id.matches("[0-9_]+")
                || List.of(row.id(), row.arrayId(), JobNumbers.of(row.job().getUid()))
                        .contains(id)
                || (row.index().startsWith("[") && id.startsWith(row.arrayId() + "_"));
    }

    @Override
    public String toString() {
        return step.isEmpty() ? job : job + "." + step;
    }
}
