package io.surestate.slurm.batch;

import io.surestate.api.Names;
import io.surestate.api.PortNames;
import io.surestate.api.limits.JobLimits;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Values;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.ArrayList;
import java.util.List;

/** Translates {@code --ports} and {@code --resv-ports} to the names in a job's {@code ports}. */
final class PortOptions {
    private PortOptions() {}

    static List<String> names(SlurmOptions options, NodeShare share, Submitter submitter) {
        List<String> names = new ArrayList<>(options.list(JobOption.PORTS));
        if (!options.has(JobOption.RESV_PORTS)) {
            return names;
        }
        int most = Math.max(0, JobLimits.PORTS_MAX - names.size());
        // Slurm's default is one more than the tasks of a node.
        int usual = Math.min(most, Values.divideUp(share.tasks(), share.nodes()) + 1);
        String text = options.get(JobOption.RESV_PORTS).orElseThrow();
        int count = text.isEmpty() ? usual : text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : -1;
        if (count < 0 || count > most) {
            submitter.warn("ignored: " + Names.message("--resv-ports", text, "a number up to " + most));
        } else if (count > 0) {
            names.addAll(PortNames.numbered(count));
        }
        return names;
    }
}
