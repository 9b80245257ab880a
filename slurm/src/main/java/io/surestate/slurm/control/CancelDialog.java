package io.surestate.slurm.control;

import io.surestate.api.JobNumbers;
import io.surestate.api.Names;
import io.surestate.command.CliContext;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.format.Prompt;
import io.surestate.slurm.job.JobColumns;
import io.surestate.slurm.job.JobRecord;
import io.surestate.slurm.job.steps.StepId;
import io.surestate.slurm.options.Option;
import io.surestate.slurm.options.ScancelOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Asks the questions of {@code scancel --interactive}, and prints the messages of {@code --verbose}. Not thread-safe. */
public final class CancelDialog {
    private final CliContext context;
    private final SlurmOptions options;
    private final Optional<Prompt> prompt;

    public CancelDialog(CliContext context, SlurmOptions options) {
        this.context = context;
        this.options = options;
        this.prompt = options.has(ScancelOption.INTERACTIVE) ? Optional.of(new Prompt(context)) : Optional.empty();
    }

    /** Returns whether the job is to be cancelled. */
    public boolean cancels(JobRecord row) {
        if (row.state().isFinal()) {
            killError(id(row), "Job/step already completing or completed");
            return false;
        }
        return isConfirmed("Cancel", row, "Terminating job ");
    }

    /** Returns whether the job is to get the signal. */
    public boolean signals(JobRecord row, int number) {
        String target = options.has(ScancelOption.FULL) ? "full " : "";
        return isConfirmed(
                "Signal",
                row,
                "Signal " + number + " to " + (target.isEmpty() && options.has(ScancelOption.BATCH) ? "batch " : target)
                        + "job ");
    }

    /** Returns whether the step is to get the signal, or without one to be cancelled. */
    public boolean signals(StepId step, Optional<Integer> signal) {
        boolean confirmed = prompt.map(
                        user -> user.confirms((signal.isEmpty() ? "Cancel" : "Signal") + " step_id=" + step))
                .orElse(true);
        if (confirmed && options.has(ScancelOption.VERBOSE)) {
            say(signal.map(number -> "Signal " + number + " to step ").orElse("Terminating step ") + step);
        }
        return confirmed;
    }

    /** As in Slurm, it is no failure to cancel a step of a job that has ended. */
    public void ended(StepId step) {
        if (options.has(ScancelOption.VERBOSE)) {
            say("error: Kill job error on job step id " + step + ": Job/step already completing or completed");
        }
    }

    public void unknown(String id) {
        killError(id, "Invalid job id specified");
    }

    public void nothingMatches(List<Option> filters) {
        if (options.has(ScancelOption.VERBOSE)) {
            say("error: No active jobs match ALL job filters, including: "
                    + filters.stream()
                            .map(option -> option + "=" + options.get(option).orElse(""))
                            .collect(Collectors.joining(" ")));
        }
    }

    private boolean isConfirmed(String verb, JobRecord row, String action) {
        String question = verb + " job_id=" + id(row) + " name=" + ClusterQueries.nameOf(row.job()) + " partition="
                + JobColumns.partition(row);
        boolean confirmed =
                prompt.map(user -> user.confirms(Names.printable(question))).orElse(true);
        if (confirmed && options.has(ScancelOption.VERBOSE)) {
            say(action + id(row));
        }
        return confirmed;
    }

    private static String id(JobRecord row) {
        return row.job().hasElement() ? row.id() : JobNumbers.of(row.job().getUid());
    }

    private void killError(String id, String why) {
        if (options.has(ScancelOption.VERBOSE) || prompt.isPresent()) {
            say("error: Kill job error on job id " + id + ": " + why);
        }
    }

    private void say(String text) {
        if (!options.has(ScancelOption.QUIET)) {
            context.err().println("scancel: " + text);
        }
    }
}
