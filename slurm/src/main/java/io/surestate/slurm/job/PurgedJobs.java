package io.surestate.slurm.job;

import io.surestate.api.NameLists;
import io.surestate.api.Purges;
import io.surestate.api.v1.HistoryMarks;
import io.surestate.slurm.format.SlurmText;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;

/** Says when an answer of sacct may lack jobs because they have left the history. */
public record PurgedJobs(HistoryMarks marks, ZoneId zone) {
    /** Returns the warning for ids that were not found. A number that is too high for a purged job gets none. */
    public Optional<String> amongIds(List<String> unknown) {
        List<String> ids =
                unknown.stream().filter(id -> Purges.mayInclude(marks, id)).toList();
        return ids.isEmpty()
                ? Optional.empty()
                : Optional.of((ids.size() == 1 ? "job " + ids.get(0) + " was" : "jobs " + NameLists.of(ids) + " were")
                        + " purged or never existed; " + extent());
    }

    public Optional<String> inWindow(TimeWindow window) {
        return window.startMillis() < marks.getPurgedMillis() && window.endMillis() >= marks.getPurgedFromMillis()
                ? Optional.of("jobs of this period were purged; " + extent())
                : Optional.empty();
    }

    private String extent() {
        return "the history is complete from " + SlurmText.time(marks.getPurgedMillis(), zone, "");
    }
}
