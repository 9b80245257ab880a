package io.surestate.slurm.job;

import io.surestate.command.input.Values;
import io.surestate.slurm.SlurmMode;
import io.surestate.slurm.format.Columns;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the names of the fields of sacct. */
public final class AccountingFields {
    /** These are empty on the line of a job, because they are not measured or cannot be set. */
    static final String EMPTY =
            "AdminComment AveCPU AveCPUFreq AveDiskRead AveDiskWrite AvePages AveRSS AveVMSize Container "
                    + "Layout MaxDiskRead MaxDiskReadNode MaxDiskReadTask MaxDiskWrite MaxDiskWriteNode MaxDiskWriteTask "
                    + "MaxPages MaxPagesNode MaxPagesTask MaxRSSTask MaxVMSize MaxVMSizeNode MaxVMSizeTask MinCPU MinCPUNode "
                    + "MinCPUTask SystemComment "
                    + "TRESUsageInMaxNode TRESUsageInMaxTask TRESUsageInMinNode "
                    + "TRESUsageInMinTask TRESUsageOutAve TRESUsageOutMax TRESUsageOutMaxNode "
                    + "TRESUsageOutMaxTask TRESUsageOutTot";

    /** These are empty too. Only strict mode has them in {@code ALL}, where they would move the columns that scripts read. */
    static final String EMPTY_IN_SLURMS_ALL =
            "AssocID BlockID DBIndex Extra FailedNode Flags McsLabel QOSRAW QOSREQ ReservationId SLUID "
                    + "SubmitLine TRESUsageOutMin TRESUsageOutMinNode TRESUsageOutMinTask";

    private static final String FILLED_IN_SLURMS_ALL = "Licenses StdIn WCKeyID";

    /** These are the fields of Slurm's {@code --long}. */
    public static final String LONG =
            "JobID,JobIDRaw,JobName,Partition,MaxVMSize,MaxVMSizeNode,MaxVMSizeTask,AveVMSize,MaxRSS,"
                    + "MaxRSSNode,MaxRSSTask,AveRSS,MaxPages,MaxPagesNode,MaxPagesTask,AvePages,MinCPU,MinCPUNode,MinCPUTask,"
                    + "AveCPU,NTasks,AllocCPUS,Elapsed,State,ExitCode,AveCPUFreq,ReqCPUFreqMin,ReqCPUFreqMax,ReqCPUFreqGov,"
                    + "ReqMem,ConsumedEnergy,MaxDiskRead,MaxDiskReadNode,MaxDiskReadTask,AveDiskRead,MaxDiskWrite,"
                    + "MaxDiskWriteNode,MaxDiskWriteTask,AveDiskWrite,ReqTRES,AllocTRES,TRESUsageInAve,TRESUsageInMax,"
                    + "TRESUsageInMaxNode,TRESUsageInMaxTask,TRESUsageInMin,TRESUsageInMinNode,TRESUsageInMinTask,"
                    + "TRESUsageInTot,TRESUsageOutMax,TRESUsageOutMaxNode,TRESUsageOutMaxTask,TRESUsageOutAve,TRESUsageOutTot";

    private static final String FILLED = "Account AllocCPUS AllocNodes AllocTRES Cluster Comment Constraints "
            + "ConsumedEnergy ConsumedEnergyRaw CPUTime CPUTimeRAW DerivedExitCode Elapsed ElapsedRaw Eligible End "
            + "ExitCode GID Group JobID JobIDRaw JobName MaxRSS MaxRSSNode NCPUS NNodes NodeList NTasks Partition "
            + "Planned PlannedCPU PlannedCPURAW Priority QOS Reason ReqCPUS ReqMem ReqNodes ReqTRES Reservation "
            + "Reserved Restarts ResvCPU ResvCPURAW Start State StdErr StdOut Submit SurestateName Suspended Timelimit "
            + "TimelimitRaw TotalCPU "
            + "TRESUsageInAve TRESUsageInMax TRESUsageInMin TRESUsageInTot UID User WCKey WorkDir "
            + "ReqCPUFreq ReqCPUFreqGov ReqCPUFreqMax ReqCPUFreqMin SystemCPU UserCPU";

    private static final int PER_LINE = 4;

    private AccountingFields() {}

    public static List<String> all() {
        return sorted(FILLED, EMPTY, FILLED_IN_SLURMS_ALL, EMPTY_IN_SLURMS_ALL);
    }

    private static List<String> sorted(String... lists) {
        return Stream.of(String.join(" ", lists).split(" ", -1))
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
    public static String expand(String format, Columns<?> columns, SlurmMode mode) {
        return Values.list(format).stream()
                .flatMap(item -> {
                    String name = item.replaceFirst("%.*", "");
                    String width = item.substring(name.length());
                    return names(name, columns, mode).map(whole -> whole + width);
                })
                .collect(Collectors.joining(","));
    }

    private static Stream<String> names(String given, Columns<?> columns, SlurmMode mode) {
        if (given.equalsIgnoreCase("all")) {
            return (mode.printsAccountingFieldsAsSlurm() ? all() : sorted(FILLED, EMPTY)).stream();
        }
        if (given.isEmpty() || columns.has(given)) {
            return Stream.of(given);
        }
        return Stream.of(Stream.concat(sorted(FILLED, EMPTY).stream(), all().stream())
                .filter(name -> name.regionMatches(true, 0, given, 0, given.length()))
                .findFirst()
                .orElse(given));
    }
}
