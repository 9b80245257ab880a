package io.surestate.slurm.job;

import com.google.common.base.Preconditions;
import io.surestate.api.HostRanges;
import io.surestate.api.SubmitterIds;
import io.surestate.api.v1.EnvVar;
import io.surestate.slurm.batch.Components;
import io.surestate.slurm.format.Columns;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Defines the fields of squeue that repeat the options of a job's submission. Those that come from its variables are N/A for a caller
 * who may not read them.
 */
public final class RequestColumns {
    /** A list must keep these variables for the fields that are named by words. */
    public static final List<String> VARIABLES = List.of(
            "SLURM_CPUS_PER_TASK",
            "SLURM_SUBMIT_HOST",
            "SLURM_NTASKS_PER_NODE",
            "SLURM_CPUS_PER_GPU",
            "SLURM_MEM_PER_GPU",
            "SLURM_GPUS",
            "SLURM_GPUS_PER_TASK",
            "SLURM_GPU_BIND");

    private static final String NONE = "N/A";
    private static final String NAMED = "name=";

    private RequestColumns() {}

    static void addTo(Columns<JobRecord> columns) {
        // A job that was submitted through the API has no uid.
        columns.add(
                "UserID",
                "UID",
                row -> SubmitterIds.of(row.group())
                        .map(ids -> Long.toString(ids.uid()))
                        .orElseGet(row::user));
        columns.add("n ReqNodes", "REQ_NODES", row -> HostRanges.of(requestedNodes(row)));
        columns.add("ReqSwitch", "REQ_SWITCH", row -> row.job().getSpec().getMaxDomains());
        columns.add(
                "Wait4Switch",
                "WAIT4SWITCH",
                row -> row.cluster().switchWaitMillis(row.job().getSpec()) / 1_000);
        columns.add("MaxNodes", "MAX_NODES", JobRecord::nodeCount);
        columns.add("MaxCPUs", "MAX_CPUS", row -> row.requested().cpus());
        columns.add("Requeue", "REQUEUE", row -> setting(row, "requeue").orElse("1"));
        columns.add("StdIn", "STDIN", row -> setting(row, "input").orElse("/dev/null"));
        columns.add(
                "cpus-per-task",
                "CPUS_PER_TASK",
                row -> variable(row, "SLURM_CPUS_PER_TASK").orElse(row.job().getRedacted() ? NONE : "1"));
        fromVariable(columns, "AllocNodes", "ALLOC_NODES", "", "SLURM_SUBMIT_HOST");
        fromVariable(columns, "NTPerNode", "NTASKS_PER_NODE", "", "SLURM_NTASKS_PER_NODE");
        fromVariable(columns, "cpus-per-tres", "CPUS_PER_TRES", "gres/gpu:", "SLURM_CPUS_PER_GPU");
        fromVariable(columns, "mem-per-tres", "MEM_PER_TRES", "gres/gpu:", "SLURM_MEM_PER_GPU");
        fromVariable(columns, "tres-per-job", "TRES_PER_JOB", "gres/gpu:", "SLURM_GPUS");
        fromVariable(columns, "tres-per-task", "TRES_PER_TASK", "gres/gpu:", "SLURM_GPUS_PER_TASK");
        fromVariable(columns, "tres-bind", "TRES_BIND", "gpu:", "SLURM_GPU_BIND");
        columns.add("HetJobID", "HET_JOB_ID", row -> isHeterogeneous(row) ? row.arrayId() : NONE);
        columns.add("HetJobIDSet", "HET_JOB_ID_SET", row -> isHeterogeneous(row) ? row.arrayId() : NONE);
        columns.add(
                "HetJobOffset",
                "HET_JOB_OFFSET",
                row -> isHeterogeneous(row) ? row.component().orElse(0) : NONE);
        columns.add("tres-per-socket", "TRES_PER_SOCKET", row -> NONE);
        columns.add("NTPerCore", "NTASKS_PER_CORE", row -> NONE);
        columns.add("NTPerSocket", "NTASKS_PER_SOCKET", row -> NONE);
        columns.add("Reboot", "REBOOT", row -> 0);
        columns.add("Container", "CONTAINER", row -> "(null)");
        columns.add("Prefer", "PREFER", row -> "(null)");
        columns.add("admin_comment", "ADMIN_COMMENT", row -> "(null)");
        columns.add("system_comment", "SYSTEM_COMMENT", row -> "(null)");
    }

    private static void fromVariable(
            Columns<JobRecord> columns, String key, String heading, String prefix, String name) {
        columns.add(
                key,
                heading,
                row -> variable(row, name).map(value -> prefix + value).orElse(NONE));
    }

    private static Optional<String> variable(JobRecord row, String name) {
        Preconditions.checkArgument(VARIABLES.contains(name), "lists leave out %s", name);
        return row.group().getEnvList().stream()
                .filter(variable -> variable.getName().equals(name))
                .map(EnvVar::getValue)
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    /** Returns a setting of the program that supervises a batch script. */
    private static Optional<String> setting(JobRecord row, String name) {
        List<String> words = row.group().getCommandList();
        return words.subList(0, Math.max(0, words.indexOf("--"))).stream()
                .filter(word -> word.startsWith(name + "="))
                .map(word -> word.substring(name.length() + 1))
                .findFirst();
    }

    private static List<String> requestedNodes(JobRecord row) {
        return row.group().getNodeSelectorList().stream()
                .filter(condition -> condition.startsWith(NAMED))
                .flatMap(condition -> Stream.of(condition.split("\\|", -1)))
                .filter(choice -> choice.startsWith(NAMED))
                .map(choice -> choice.substring(NAMED.length()))
                .toList();
    }

    static boolean isHeterogeneous(JobRecord row) {
        return row.component().isPresent()
                || Components.split(row.job().getSpec()).size() > 1;
    }
}
