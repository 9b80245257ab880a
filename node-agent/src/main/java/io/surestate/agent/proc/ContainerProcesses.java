package io.surestate.agent.proc;

import java.util.List;
import java.util.Optional;

/**
 * The first processes of a container.
 *
 * @param init PID 1, if that is the agent's init program; it forwards signals and exits with the task's program
 * @param program of the task
 */
public record ContainerProcesses(Optional<Long> init, long program) {
    /** The path of the init program in a container. */
    public static final String INIT = "/dev/init";

    /** Among the processes of a task, the oldest first; empty if none is PID 1 of a namespace. */
    public static Optional<ContainerProcesses> among(List<Long> pids, ProcessTable table) {
        return pids.stream()
                .filter(pid -> table.signals(pid).filter(SignalActions::first).isPresent())
                .findFirst()
                .map(first -> table.commandLine(first).indexOf(INIT) == 0
                        ? new ContainerProcesses(Optional.of(first), firstChild(first, pids, table))
                        : new ContainerProcesses(Optional.empty(), first));
    }

    private static long firstChild(long parent, List<Long> pids, ProcessTable table) {
        return pids.stream()
                .filter(pid -> table.signals(pid)
                        .filter(child -> child.parent() == parent)
                        .isPresent())
                .findFirst()
                .orElse(parent);
    }
}
