package io.surestate.agent.cgroup;

import io.surestate.agent.stage.Preparation;
import io.surestate.agent.stage.TaskStage;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Keeps a secured cluster's tasks off a node that could not enforce their limits. Its {@link #problem} is the node's condition, so
 * only a task that was placed before the servers knew of it gets as far as this stage. Thread-safe.
 *
 * @param groups is empty if the node has no usable cgroups
 * @param hasDevices says whether the node has devices, which tasks must be denied
 */
public record EnforcementStage(Optional<ControlGroups> groups, BooleanSupplier hasDevices) implements TaskStage {
    @Override
    public String name() {
        return "cgroups";
    }

    @Override
    public EndCode failureCode() {
        return EndCode.END_CODE_LAUNCH_FAILED;
    }

    /** Returns what is missing, with the remedy, or an empty text. */
    public String problem() {
        String missing = groups.isEmpty()
                ? "root, and writable cgroups with the controllers cpu, cpuset, memory and pids"
                : groups.get().missing(hasDevices.getAsBoolean());
        return missing.isEmpty()
                ? ""
                : "the agent cannot enforce limits (expected: " + missing
                        + "; drivers.controlGroups: OFF runs tasks without limits)";
    }

    @Override
    public Preparation prepare(DesiredTask task) {
        String problem = problem();
        return problem.isEmpty() ? Preparation.READY : new Preparation.Failed(problem);
    }
}
