package io.surestate.slurm.job;

import io.surestate.command.input.Values;
import io.surestate.slurm.format.Columns;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the names of the fields of sacct. */
public final class AccountingFields {
    /** These are empty on the line of a job, because they are not measured or cannot be set. */
    static final String EMPTY =
            "AdminComment AssocID AveCPU AveCPUFreq AveDiskRead AveDiskWrite AvePages AveRSS AveVMSize "
                    + "BlockID Container DBIndex Extra FailedNode Flags Layout MaxDiskRead MaxDiskReadNode "
                    + "MaxDiskReadTask MaxDiskWrite MaxDiskWriteNode MaxDiskWriteTask MaxPages MaxPagesNode "
                    + "MaxPagesTask MaxRSSTask MaxVMSize MaxVMSizeNode MaxVMSizeTask McsLabel MinCPU MinCPUNode "
                    + "MinCPUTask QOSRAW QOSREQ ReservationId SLUID SubmitLine SystemComment TRESUsageInMaxNode "
                    + "TRESUsageInMaxTask TRESUsageInMinNode TRESUsageInMinTask TRESUsageOutAve TRESUsageOutMax "
                    + "TRESUsageOutMaxNode TRESUsageOutMaxTask TRESUsageOutMin TRESUsageOutMinNode TRESUsageOutMinTask"
                    + " TRESUsageOutTot";

    /** These are the fields of Slurm's {@code --long}. */
    public static final String LONG =
            "JobID,JobIDRaw,JobName,Partition,MaxVMSize,MaxVMSizeNode,MaxVMSizeTask,AveVMSize,MaxRSS,"
                    + "MaxRSSNode,MaxRSSTask,AveRSS,MaxPages,MaxPagesNode,MaxPagesTask,AvePages,MinCPU,MinCPUNode,MinCPUTask,"
                    + "AveCPU,NTasks,AllocCPUS,Elapsed,State,ExitCode,AveCPUFreq,ReqCPUFreqMin,ReqCPUFreqMax,ReqCPUFreqGov,"
                    + "ReqMem,ConsumedEnergy,MaxDiskRead,MaxDiskReadNode,MaxDiskReadTask,AveDiskRead,MaxDiskWrite,"
                    + "MaxDiskWriteNode,MaxDiskWriteTask,AveDiskWrite,ReqTRES,AllocTRES,TRESUsageInAve,TRESUsageInMax,"
                    + "TRESUsageInMaxNode,TRESUsageInMaxTask,TRESUsageInMin,TRESUsageInMinNode,TRESUsageInMinTask,"
                    + "TRESUsageInTot,TRESUsageOutMax,TRESUsageOutMaxNode,TRESUsageOutMaxTask,TRESUsageOutAve,TRESUsageOutTot";

    private static final String FILLED =
            "Account AllocCPUS AllocNodes AllocTRES Cluster Comment Constraints ConsumedEnergy "
                    + "ConsumedEnergyRaw CPUTime CPUTimeRAW DerivedExitCode Elapsed ElapsedRaw Eligible End ExitCode "
                    + "GID Group JobID JobIDRaw JobName Licenses MaxRSS MaxRSSNode NCPUS NNodes NodeList NTasks "
                    + "Partition Planned PlannedCPU PlannedCPURAW Priority QOS Reason ReqCPUFreq ReqCPUFreqGov "
                    + "ReqCPUFreqMax ReqCPUFreqMin ReqCPUS ReqMem ReqNodes ReqTRES Reservation Reserved Restarts "
                    + "ResvCPU ResvCPURAW Start State StdErr StdIn StdOut Submit SurestateName Suspended SystemCPU "
                    + "Timelimit TimelimitRaw TotalCPU TRESUsageInAve TRESUsageInMax TRESUsageInMin TRESUsageInTot UID"
                    + " User UserCPU WCKey WCKeyID WorkDir";

    private static final int PER_LINE = 4;

    private AccountingFields() {}

    public static List<String> all() {
        return Stream.of((FILLED + " " + EMPTY).split(" ", -1))
                .sorted(String.CASE_INSENSITIVE_ORDER)
                .toList();
    }

    /** Returns the table of names that {@code --helpformat} prints. */
    public static String table() {
        List<String> names = all();
        StringBuilder text = new StringBuilder();
        for (int at = 0; at < names.size(); at++) {
            boolean last = (at + 1) % PER_LINE == 0 || at + 1 == names.size();
            text.append(String.format(Locale.ROOT, last ? "%s%n" : "%-20s", names.get(at)));
        }
        return text.toString();
    }

    /** Replaces {@code ALL}, and completes a name that is shortened to the first one that begins so. */
    public static String expand(String format, Columns<?> columns) {
        return Values.list(format).stream()
                .flatMap(item -> {
                    String name = item.replaceFirst("%.*", "");
                    String width = item.substring(name.length());
                    return names(name, columns).map(whole -> whole + width);
                })
                .collect(Collectors.joining(","));
    }

    private static Stream<String> names(String given, Columns<?> columns) {
        if (given.equalsIgnoreCase("all")) {
            return all().stream();
        }
        if (given.isEmpty() || columns.has(given)) {
            return Stream.of(given);
        }
        return Stream.of(all().stream()
                .filter(name -> name.regionMatches(true, 0, given, 0, given.length()))
                .findFirst()
                .orElse(given));
    }
}
