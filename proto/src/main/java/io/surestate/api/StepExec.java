package io.surestate.api;

import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.ExecStart;
import java.util.Optional;

/** The kinds of Exec that steps make. A task has a limit for each, so that those which last cannot hold back those that end them. */
public enum StepExec {
    /** The Exec starts ranks, their container or a daemon of mpirun, and may last as long as they do. */
    LAUNCH,
    /** The Exec waits until the ranks have taken a chunk of input. */
    FEED,
    /** The Exec delivers a stop, a signal or a time limit. */
    CONTROL,
    /** The Exec brings a request of another node to the owner of the job's steps. */
    ASK,
    /** The Exec waits until the processes of a step are gone. */
    REAP;

    /** Returns the kind of an Exec, or empty if it belongs to no step. */
    public static Optional<StepExec> of(ExecStart start) {
        return switch (word(start, 0)) {
            case StepProtocol.STEP_PROGRAM -> Optional.of(ofMode(word(start, 1)));
            case StepProtocol.CONTROL_PROGRAM -> Optional.of(CONTROL);
            case StepProtocol.CONTAINER_PROGRAM -> Optional.of(LAUNCH);
            // The launcher of mpirun gives its shell this name.
            case "sh" -> word(start, 3).equals("surestate-mpi-launch") ? Optional.of(LAUNCH) : Optional.empty();
            default -> Optional.empty();
        };
    }

    private static StepExec ofMode(String mode) {
        return switch (mode) {
            case "feed" -> FEED;
            case "stop" -> CONTROL;
            case "ask" -> ASK;
            case "reap" -> REAP;
            default -> LAUNCH;
        };
    }

    /** Returns whether an Exec runs a mode of surestate-step that may be repeated, and that passes its streams to no other program. */
    public static boolean isRepeatable(ExecStart start) {
        return word(start, 0).equals(StepProtocol.STEP_PROGRAM)
                && !word(start, 1).equals("terminal");
    }

    /** Returns how many Execs of one kind a task with so many cores may have at one time. */
    public static int limit(int cores) {
        return AgentLimits.EXECS_PER_NODE_MAX + cores * AgentLimits.STEP_EXECS_PER_CORE_MAX;
    }

    private static String word(ExecStart start, int index) {
        return index < start.getCommandCount() ? start.getCommand(index) : "";
    }
}
