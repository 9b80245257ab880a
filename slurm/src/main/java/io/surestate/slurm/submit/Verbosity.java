package io.surestate.slurm.submit;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.input.Times;
import io.surestate.manifest.Quantity;
import io.surestate.slurm.format.SlurmText;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.Option;
import io.surestate.slurm.options.SlurmOptions;
import java.io.PrintStream;
import java.util.Comparator;
import java.util.Locale;

/** Prints what sbatch, srun and salloc say beside their results: nothing with {@code -Q}, and more with each {@code -v}. */
public record Verbosity(String command, SlurmOptions options, PrintStream err) {
    private boolean reaches(int level) {
        return options.count(JobOption.VERBOSE).orElse(0) >= level;
    }

    public void info(String text) {
        if (!options.has(JobOption.QUIET)) {
            err.println(command + ": " + text);
        }
    }

    void verbose(String text) {
        if (reaches(1)) {
            err.println(command + ": " + text);
        }
    }

    /** Prints the options in effect, wherever they were given. */
    public void listOptions() {
        if (!reaches(1)) {
            return;
        }
        verbose("defined options");
        options.given().stream()
                .sorted(Comparator.comparing(Option::name))
                .forEach(option -> verbose(String.format(Locale.ROOT, "%-20s: %s", option, value(option))));
        verbose("end of defined options");
    }

    private String value(Option option) {
        if (option == JobOption.TIME) {
            long millis = options.get(option, Times::limitMillis).orElseThrow();
            return millis == 0 ? "UNLIMITED" : SlurmText.duration(millis);
        }
        // Its values may be secrets.
        String value = options.get(option)
                .map(text -> option == JobOption.EXPORT ? text.replaceAll("=.*", "=...") : text)
                .orElse("");
        return value.isEmpty() ? "set" : value;
    }

    /** Prints what the options were translated to. */
    void describeRequest(Job.Builder job) {
        if (!reaches(2)) {
            return;
        }
        for (TaskGroup group : job.getSpec().getGroupsList()) {
            verbose("debug: " + job.getName() + "/" + group.getName() + " requests " + group.getCount() + " x ("
                    + SlurmText.cpus(group.getResources().getCpuMillicores()) + " CPUs, "
                    + Quantity.formatBytes(group.getResources().getMemoryBytes()) + ")"
                    + (group.getExclusive() ? ", exclusive" : "")
                    + (group.getNodeSelectorCount() == 0
                            ? ""
                            : " on " + String.join(" & ", group.getNodeSelectorList())));
        }
    }
}
