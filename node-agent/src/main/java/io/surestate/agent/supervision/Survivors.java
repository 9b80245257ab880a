package io.surestate.agent.supervision;

import io.surestate.agent.proc.ProcessId;
import io.surestate.agent.proc.ProcessTable;

/** Says why a task has not ended long after it was killed. Not thread-safe. */
final class Survivors {
    /** A process may take seconds to free its memory and its devices. */
    private static final long REPORT_AFTER_MILLIS = 10_000;

    private final String jobUid;
    private long sinceMillis = -1;
    private String reason = "";

    Survivors(String jobUid) {
        this.jobUid = jobUid;
    }

    /** Takes what a search has found after the kill. */
    void observe(TaskMembers.Found found, ProcessTable table, long nowMillis) {
        sinceMillis = sinceMillis < 0 ? nowMillis : sinceMillis;
        if (nowMillis - sinceMillis < REPORT_AFTER_MILLIS) {
            return;
        }
        // The older processes only wait for the newer ones.
        reason = found.members().stream()
                .max(ProcessId.OLDEST_FIRST)
                .map(process -> describe(process, table) + " does not exit after SIGKILL")
                .or(() -> found.undecided().stream()
                        .findFirst()
                        .map(process -> describe(process, table) + " hangs, and may belong to it"))
                .map(cause -> "a task of job " + jobUid + " keeps its resources: " + cause)
                .orElse("");
    }

    /** Returns the empty string while there is nothing to report. */
    String reason() {
        return reason;
    }

    private static String describe(ProcessId process, ProcessTable table) {
        String name =
                table.reader().read(process.pid(), "comm").orElse("").strip().replaceAll("[^ -~]", "?");
        String call = table.reader()
                .read(process.pid(), "wchan")
                .filter(function -> function.length() > 1)
                .map(function -> ", in " + function)
                .orElse("");
        return "process " + process.pid() + " (" + name + call + ")";
    }
}
