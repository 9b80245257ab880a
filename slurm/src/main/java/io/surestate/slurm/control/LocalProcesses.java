package io.surestate.slurm.control;

import io.surestate.api.JobNumbers;
import io.surestate.command.Caller;
import io.surestate.command.CliException;
import io.surestate.command.input.Values;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the processes of jobs on this node, for {@code scontrol pidinfo} and {@code listpids}. It sees those whose variables the
 * caller may read.
 */
public final class LocalProcesses {
    private static final int VARIABLES_BYTES_MAX = 4 << 20;
    private static final int ANCESTORS_MAX = 256;

    /**
     * Describes a process of a job.
     *
     * @param variables its own, or those of its nearest ancestor that has a job's
     */
    record Member(long pid, Map<String, String> variables) {
        String job() {
            return JobNumbers.of(variables.getOrDefault("SURESTATE_JOB_UID", ""));
        }

        String step() {
            return variables.containsKey("SURESTATE_STEP") ? variables.getOrDefault("SLURM_STEPID", "-") : "batch";
        }

        boolean isOn(String node) {
            return node.equals(variables.get("SURESTATE_NODE")) || node.equals(variables.get("SLURMD_NODENAME"));
        }

        /** Returns a variable's value for the main process of a task, and a dash for any other. */
        String ofTask(String variable) {
            return Long.toString(pid).equals(variables.get("SLURM_TASK_PID"))
                    ? variables.getOrDefault(variable, "-")
                    : "-";
        }
    }

    private final Caller caller;

    public LocalProcesses(Caller caller) {
        caller.requireOwnProcess();
        this.caller = caller;
    }

    Optional<Member> find(long pid) {
        return Stream.iterate(ProcessHandle.of(pid), Optional::isPresent, child -> child.flatMap(ProcessHandle::parent))
                .limit(ANCESTORS_MAX)
                .map(process -> variables(process.orElseThrow().pid()))
                .filter(variables -> variables.containsKey("SURESTATE_JOB_UID"))
                .findFirst()
                .map(variables -> new Member(pid, variables));
    }

    /**
     * Returns the lines of {@code scontrol listpids}.
     *
     * @param words an optional {@code JOB[.STEP]} or {@code *}, and an optional node
     */
    public List<String> list(List<String> words) {
        String id = words.isEmpty() ? "*" : words.get(0);
        if (!id.matches("\\*|[0-9]+(\\.\\w+)?") || words.size() > 2) {
            throw Values.bad("listpids", String.join(" ", words), "[JOB[.STEP]] [NODE]");
        }
        List<Member> members = ProcessHandle.allProcesses()
                .flatMap(process -> find(process.pid()).stream())
                .filter(one -> id.equals("*") || id.equals(one.job()) || id.equals(one.job() + "." + one.step()))
                .filter(one -> words.size() < 2 || one.isOn(words.get(1)))
                .sorted(Comparator.comparing(Member::job)
                        .thenComparing(Member::step)
                        .thenComparingLong(Member::pid))
                .toList();
        if (members.isEmpty()) {
            throw CliException.refused("NOT_FOUND: "
                    + (id.equals("*")
                            ? "No job steps exist on this node."
                            : (id.contains(".") ? "StepId=" : "JobId=") + id + " does not exist on this node."));
        }
        return Stream.concat(
                        Stream.of(line("PID", "JOBID", "STEPID", "LOCALID", "GLOBALID")),
                        members.stream()
                                .map(one -> line(
                                        Long.toString(one.pid()),
                                        one.job(),
                                        one.step(),
                                        one.ofTask("SLURM_LOCALID"),
                                        one.ofTask("SLURM_PROCID"))))
                .toList();
    }

    private static String line(String pid, String job, String step, String local, String global) {
        return String.format(Locale.ROOT, "%-8s %-8s %-8s %-7s %s", pid, job, step, local, global);
    }

    private Map<String, String> variables(long pid) {
        try {
            return Stream.of(new String(
                                    caller.read(Path.of("/proc/" + pid + "/environ"), VARIABLES_BYTES_MAX),
                                    StandardCharsets.UTF_8)
                            .split("\0", -1))
                    .filter(entry -> entry.startsWith("SURESTATE_") || entry.startsWith("SLURM"))
                    .map(entry -> entry.split("=", 2))
                    .filter(parts -> parts.length == 2)
                    .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1], (first, second) -> first));
        } catch (IOException goneOrForeign) {
            return Map.of();
        }
    }
}
