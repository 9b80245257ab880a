package io.surestate.slurm.job;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.JobFilters;
import io.surestate.api.SubmitterIds;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskUsage;
import io.surestate.slurm.format.Columns;
import io.surestate.slurm.format.SlurmText;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Defines the fields of sacct that follow from what a job lacks, and the forms that fields have in its table. */
public final class AccountingColumns {
    private static final String NO_NODES = "None assigned";
    private static final String FREQUENCIES = "ReqCPUFreq ReqCPUFreqGov ReqCPUFreqMax ReqCPUFreqMin";
    private static final String CPU_TIMES = "UserCPU SystemCPU";

    private AccountingColumns() {}

    static void addTo(Columns<JobRecord> columns) {
        // These are Slurm's values for a job that has asked for no frequency and has no workload characterization key.
        columns.add(FREQUENCIES, "", row -> "Unknown");
        columns.add("WCKeyID", "", row -> 0);
        columns.add(CPU_TIMES, "", AccountingColumns::cpuTimeIfUnplaced);
        columns.add("StdIn", "", 20, AccountingColumns::input);
    }

    /** Only a job that has had no node is known to have used nothing. */
    static String cpuTimeIfUnplaced(JobRecord row) {
        return row.isUnplaced() ? SlurmText.duration(0) : "";
    }

    /** The input is unknown if the command is hidden or has been deleted. */
    private static String input(JobRecord row) {
        return !row.job().getRedacted()
                        && BatchSupervisor.runs(row.group())
                        && row.group().getCommandList().contains("--")
                ? BatchSupervisor.input(row.group()).orElse("/dev/null")
                : "";
    }

    /**
     * Returns the same fields in Slurm's forms.
     *
     * @param groupNames are the names of Unix groups by their numbers
     */
    public static Columns<JobRecord> asInSlurm(Columns<JobRecord> columns, Supplier<Map<String, String>> groupNames) {
        return columns.derive((column, row) -> {
            String text = String.valueOf(column.value().apply(row));
            return switch (column.name()) {
                case "State" -> text + canceller(row).map(uid -> " by " + uid).orElse("");
                case "Start" -> row.run().startMillis() == 0 && row.run().endMillis() != 0 ? "None" : text;
                case "NodeList" -> row.isUnplaced() ? NO_NODES : text;
                case "AllocCPUS", "NCPUS", "AllocNodes" -> row.isUnplaced() ? "0" : text;
                case "AllocTRES" -> row.isUnplaced() ? "" : sorted(text);
                case "ReqTRES" -> sorted(text);
                case "TotalCPU" -> totalCpu(row, text);
                case "Comment", "Constraints", "Reservation", "WCKey" -> text.equals("(null)") ? "" : text;
                case "Group" -> groupNames.get().getOrDefault(text, text);
                default -> text;
            };
        });
    }

    /** The cluster knows the canceller's principal, but a uid only of the job's owner. */
    private static Optional<Long> canceller(JobRecord row) {
        Job job = row.job();
        boolean byOwner = row.state() == SlurmState.CANCELLED
                && row.run().isLast()
                && !JobFilters.isAnonymous(job)
                && job.getStatus().getCancelledBy().equals(job.getPrincipal());
        return SubmitterIds.of(row.group()).filter(ids -> byOwner).map(SubmitterIds::uid);
    }

    /** Slurm's accounting lists the resources in the order of their names. */
    private static String sorted(String tres) {
        return Stream.of(tres.split(",", -1)).sorted().collect(Collectors.joining(","));
    }

    /** Slurm has no CPU time for a run that has ended without a report, and programs fail on an empty field. */
    private static String totalCpu(JobRecord row, String otherwise) {
        return cpuMillis(row)
                .or(() -> Optional.of(0L).filter(none -> row.run().endMillis() != 0))
                .map(SlurmText::cpuTime)
                .orElse(otherwise);
    }

    static Optional<Long> cpuMillis(JobRecord row) {
        return row.usage().stream().map(TaskUsage::getCpuMillis).reduce(Long::sum);
    }
}
