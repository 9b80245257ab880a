package io.surestate.dist.behavior;

import java.util.Optional;
import java.util.regex.Pattern;

/** Removes what differs between two runs of the same version: ids, times, ports and measurements. The form of a value stays. */
final class Normalizer {
    /** These are measured or learned in the background, or belong to the shell, so a run may lack them. */
    private static final Pattern INCIDENTAL = Pattern.compile(
            "_|CPULoad|.*\\.(telemetry|sizes|predictedRunTime|productive|load|pid|usage\\.cpuTime|wallOffsetMillis)\\b.*");

    /** These are random, or name the version. */
    private static final Pattern OPAQUE = Pattern.compile("Version|SURESTATE_TOKEN|\\.version|(\\.nodes\\[\\d+])?\\.id"
            + "|.*\\.(historyId|incarnation|agentVersion|featureLevel)");

    /** The numbers in these are positions in the log, process ids, ports or times. */
    private static final Pattern NUMBERED = Pattern.compile("JobId|RunTime|PMI_JOBID|SURESTATE_EPOCH|MASTER_PORT"
            + "|SLURM_(JOBID|(ARRAY_)?JOB_ID.*|TASK_PID|JOB_(START|END)_TIME)|SURESTATE_(MASTER_)?PORT_.*"
            + "|.*\\.(revision|epoch|job_id|time\\.(submission|start|end|elapsed)|(submit|start|end)_time\\.number)");

    /** The name that a job of Slurm's commands has for ssctl ends in a random suffix. */
    private static final Pattern SUFFIXED = Pattern.compile("SurestateName|SURESTATE_JOB");

    private Normalizer() {}

    /** Returns nothing for a value that cannot be compared. */
    static Optional<String> normalize(String name, String value) {
        if (INCIDENTAL.matcher(name).matches()) {
            return Optional.empty();
        }
        if (OPAQUE.matcher(name).matches()) {
            return Optional.of("ANY");
        }
        if (NUMBERED.matcher(name).matches()) {
            return Optional.of(value.replaceAll("\\d+", "N"));
        }
        if (SUFFIXED.matcher(name).matches()) {
            return Optional.of(value.replaceFirst("-[0-9a-z]{10}$", "-SUFFIX"));
        }
        if (name.equals("JAX_COORDINATOR_ADDRESS")) {
            return Optional.of(value.replaceFirst("\\d+$", "N"));
        }
        return Optional.of(value.replaceAll("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d+)?", "TIME")
                .replaceAll("[0-9a-f]{16}-[0-9a-f]{6}", "UID")
                .replaceAll("/runtime-[0-9a-f-]{36}", "/runtime-VERSION")
                .replaceAll("slurm-\\d+\\.out", "slurm-N.out"));
    }
}
