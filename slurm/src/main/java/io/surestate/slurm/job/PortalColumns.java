package io.surestate.slurm.job;

import io.surestate.api.HostRanges;
import io.surestate.api.SubmitterIds;
import io.surestate.slurm.batch.SbatchJob;
import io.surestate.slurm.format.Columns;
import io.surestate.slurm.format.SlurmText;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Defines the further fields of jobs that Open OnDemand and XDMoD ask for. What has no counterpart has Slurm's value for "not set". */
final class PortalColumns {
    private PortalColumns() {}

    static void addTo(Columns<JobRecord> columns) {
        columns.add("U UID", "UID", 6, row -> id(row, SubmitterIds::uid));
        // Only the nodes can look up a group's name.
        columns.add("G GID GroupID g Group GroupName", "GROUP", 6, row -> id(row, SubmitterIds::gid));
        columns.add("h OverSubscribe", "OVER_SUBSCRIBE", PortalColumns::sharing);
        columns.add("y Nice", "NICE", row -> -row.job().getSpec().getPriority());
        columns.add(
                "x ExcNodes",
                "EXC_NODES",
                row -> HostRanges.of(row.group().getNodeSelectorList().stream()
                        .filter(condition -> condition.matches("name!=[^|]+"))
                        .map(condition -> condition.substring("name!=".length()))
                        .toList()));
        columns.add("W Licenses", "LICENSES", PortalColumns::licenses);
        columns.add("d MinTmpDisk", "MIN_TMP_DISK", PortalColumns::temporaryDisk);
        columns.add("O Contiguous", "CONTIGUOUS", row -> 0);
        columns.add("H Sockets", "SOCKETS_PER_NODE", row -> "*");
        columns.add("I Cores", "CORES_PER_SOCKET", row -> "*");
        columns.add("J Threads", "THREADS_PER_CORE", row -> "*");
        columns.add("z SCT", "S:C:T", row -> "*:*:*");
        columns.add("X CoreSpec", "CORE_SPEC", row -> "N/A");
        columns.add("v Reservation", "RESERVATION", row -> "(null)");
        columns.add("w WCKey", "WCKEY", row -> "(null)");
        columns.add("Y SchedNodes", "SCHEDNODES", row -> "(null)");
    }

    /** Returns an id as the submitting client stated it, or -1 if it did not, or if the job's variables are private. */
    private static long id(JobRecord row, Function<SubmitterIds, Long> part) {
        return SubmitterIds.of(row.group()).map(part).orElse(-1L);
    }

    private static String sharing(JobRecord row) {
        if (row.group().getExclusive()) {
            return "NO";
        }
        return SbatchJob.annotation(row.job(), SbatchJob.OVERSUBSCRIBE).isPresent() ? "YES" : "OK";
    }

    private static String temporaryDisk(JobRecord row) {
        long bytes = row.group().getResources().getStorageBytes();
        return bytes == 0 ? "0" : SlurmText.size(bytes);
    }

    private static String licenses(JobRecord row) {
        return SlurmText.orNull(row.group().getResources().getCountablesList().stream()
                .filter(amount -> amount.getName().startsWith("licenses/"))
                .map(amount -> amount.getName().substring("licenses/".length()) + ":"
                        + amount.getAmount() * row.group().getCount())
                .collect(Collectors.joining(",")));
    }
}
