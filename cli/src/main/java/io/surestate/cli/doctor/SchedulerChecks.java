package io.surestate.cli.doctor;

import io.surestate.api.v1.SchedulerStatistics;
import io.surestate.api.v1.ServerDiagnostics;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Checks the passes of the leader's scheduler. Pure. */
final class SchedulerChecks {
    private static final String CHECK = "scheduler";
    /** The alert SurestateSchedulerSlow has the same threshold. */
    private static final long SLOW_PASS_MICROS = 2_500_000;

    private SchedulerChecks() {}

    /** Returns no finding if no server leads. */
    static List<Finding> of(Observations seen) {
        return seen.diagnostics().stream()
                .filter(ServerDiagnostics::hasScheduler)
                .flatMap(leader -> of(leader.getServerId(), leader.getScheduler()).stream())
                .toList();
    }

    private static List<Finding> of(String leader, SchedulerStatistics counted) {
        List<Finding> problems = new ArrayList<>();
        if (counted.getJobsSetAside() > 0) {
            problems.add(Finding.warning(
                    CHECK,
                    "jobs that are set aside because a pass failed on them or their key is missing: "
                            + counted.getJobsSetAside(),
                    "ssctl job explain names a missing key, and the log of " + leader
                            + " a failed pass. Report that bug with ssctl doctor --bundle FILE."));
        }
        if (counted.getRunningPassMicros() > SLOW_PASS_MICROS) {
            problems.add(Finding.warning(
                    CHECK,
                    "the present pass has run for " + time(counted.getRunningPassMicros()),
                    "If it does not end, save its stack with ssctl doctor --bundle FILE, and restart " + leader + "."));
        } else if (counted.getLongestRecentPassMicros() > SLOW_PASS_MICROS) {
            problems.add(Finding.warning(
                    CHECK,
                    "a pass took " + time(counted.getLongestRecentPassMicros()) + " within the last ten minutes",
                    "Jobs start late. Give " + leader + " more CPU or heap, or limit the pending jobs of tenants."));
        }
        return Finding.orOk(problems, CHECK, summary(counted));
    }

    private static String summary(SchedulerStatistics counted) {
        return String.format(
                Locale.ROOT,
                "since the election: passes %,d (mean time %s, mean depth %,d, longest %s, cut short %,d), starts %,d, preemptions %,d",
                counted.getPasses(),
                time(counted.getTotalPassMicros() / Math.max(1, counted.getPasses())),
                counted.getTotalPassJobs() / Math.max(1, counted.getPasses()),
                time(counted.getLongestPassMicros()),
                counted.getPassesCutShort(),
                counted.getJobsStarted(),
                counted.getPreemptions());
    }

    private static String time(long micros) {
        return micros < 1_000_000
                ? String.format(Locale.ROOT, "%.1f ms", micros / 1e3)
                : String.format(Locale.ROOT, "%.1f s", micros / 1e6);
    }
}
