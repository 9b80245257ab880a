package io.surestate.slurm.job;

import io.surestate.api.NameLists;
import io.surestate.api.Purges;
import io.surestate.api.v1.HistoryMarks;
import io.surestate.slurm.format.SlurmText;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Says when an answer of sacct may lack jobs because they have left the history. It reads the marks only if it needs them. */
public record PurgedJobs(Supplier<HistoryMarks> marks, ZoneId zone) {
    /**
     * Returns the warnings for an answer that has been read.
     *
     * @param window is empty if the jobs were named
     * @param vanished has the jobs that were found, but whose tasks or events were not
     */
    public List<String> warnings(JobSelection selection, Optional<TimeWindow> window, List<String> vanished) {
        return Stream.of(
                        window.filter(this::overlaps).map(any -> "jobs of this period were purged"),
                        among(selection.unknown(), "purged or never existed"),
                        among(selection.incompleteArrays(), "purged in part"),
                        among(vanished, "purged meanwhile, so some fields may be missing"))
                .flatMap(Optional::stream)
                .map(what -> what + "; the history is complete from "
                        + SlurmText.time(marks.get().getPurgedMillis(), zone, ""))
                .toList();
    }

    /** A number that is too high for a purged job gets no warning. */
    private Optional<String> among(List<String> missed, String fate) {
        List<String> ids =
                missed.stream().filter(id -> Purges.mayInclude(marks.get(), id)).toList();
        return ids.isEmpty()
                ? Optional.empty()
                : Optional.of((ids.size() == 1 ? "job " + ids.get(0) + " was " : "jobs " + NameLists.of(ids) + " were ")
                        + fate);
    }

    private boolean overlaps(TimeWindow window) {
        return window.startMillis() < marks.get().getPurgedMillis()
                && window.endMillis() >= marks.get().getPurgedFromMillis();
    }
}
