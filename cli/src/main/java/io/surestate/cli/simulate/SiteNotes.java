package io.surestate.cli.simulate;

import io.surestate.api.Words;
import io.surestate.sim.site.Comparison;
import io.surestate.sim.site.Recording;
import io.surestate.sim.site.ReplayedJob;
import io.surestate.sim.site.SacctTrace;
import io.surestate.sim.site.Site;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Says how far a replay of sacct can be trusted. Pure.
 *
 * @param total is the line of all jobs
 * @param unexplained is the part of the recorded waiting time that the file's jobs do not explain
 */
record SiteNotes(
        Site site,
        SacctTrace trace,
        Recording recording,
        List<ReplayedJob> jobs,
        Comparison total,
        double unexplained) {

    private static final double WORTH_A_NOTE = 0.1;
    private static final double MOST = 0.5;

    /** A replay that is much better than Slurm, where Slurm seems to have left room, may only be ignorant of what filled it. */
    boolean isComparable() {
        return unexplained < MOST
                || total.replayed().meanWait() >= MOST * total.recorded().meanWait();
    }

    List<String> all() {
        List<String> notes = new ArrayList<>();
        if (unexplained >= WORTH_A_NOTE) {
            notes.add(
                    (isComparable() ? "" : "no comparison: ") + "for " + Math.round(100 * unexplained)
                            + "% of the time that jobs waited, the file's jobs left room for the first of them, so the file or the rules may"
                            + " lack what held them back: other users' jobs, GPUs, licenses, limits, reservations or failed nodes");
        }
        notes.add("each pair is Slurm / Surestate, over the jobs that ran in both");
        notes.add("the replay has no failed nodes, reservations, features or GPU types, which favours it");
        long earlier = recording.jobs().stream().filter(recording::ranBefore).count();
        if (earlier > 0) {
            notes.add("the file lacks earlier jobs, so the replay starts at "
                    + Instant.ofEpochMilli(recording.fromMillis()) + " from the recorded state, and does not count the "
                    + Words.counted(earlier, "job") + " that had started");
        }
        addGaps(notes);
        notes.addAll(ReplayText.problems(jobs.stream().filter(job -> recording.counts(job.recorded()))));
        return notes;
    }

    private void addGaps(List<String> notes) {
        if (site.rules().isEmpty()) {
            notes.add("without --rules, every job may use every node, and nothing is limited");
        }
        if (site.nodes().stream().anyMatch(node -> node.getSpec().getDevicesCount() > 0)
                && trace.jobs().stream().allMatch(job -> job.request().gpus() == 0)) {
            notes.add("the nodes have GPUs, but no job has any: AccountingStorageTRES may lack gres/gpu");
        }
        if (trace.jobs().stream().allMatch(job -> job.request().timeLimit() == 0)) {
            notes.add("no job has a time limit: the file may lack the column Timelimit");
        }
        if (trace.leftOut() > 0) {
            notes.add("left out: " + Words.counted(trace.leftOut(), "job") + " that Slurm never started");
        }
        trace.unreadable()
                .ifPresent(first ->
                        notes.add("skipped " + Words.counted(trace.skippedLines(), "line") + ", such as " + first));
    }
}
