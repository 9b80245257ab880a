package io.surestate.agent.output;

import io.surestate.api.StepExec;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.ExecOrder;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;

/**
 * Counts the exec sessions of a node. The steps of a task have a share of their own, which grows with its cores, so that they can
 * use all of those and leave the node's sessions to others. Thread-safe.
 */
final class ExecLimits {
    private enum Shared {
        COMMANDS,
        /** These are counted apart, so that a browser's connections keep no step from starting. */
        CONNECTIONS
    }

    private record OfTask(String allocationId, StepExec kind) {}

    /** A key is a {@link Shared} limit, or an {@link OfTask}. */
    private final Map<Object, Integer> open = new HashMap<>();

    /**
     * Returns what to run at the session's end, or empty beyond the limits.
     *
     * @param cores counts those of the session's task; it reads the disk, and so is asked only if the task has many sessions
     */
    Optional<Runnable> open(ExecOrder order, IntSupplier cores) {
        if (order.getStart().getPort() != 0) {
            return take(Shared.CONNECTIONS, AgentLimits.withReserve(AgentLimits.FORWARDS_PER_NODE_MAX));
        }
        Optional<StepExec> kind = StepExec.of(order.getStart());
        if (kind.isEmpty()) {
            return take(Shared.COMMANDS, AgentLimits.withReserve(AgentLimits.EXECS_PER_NODE_MAX));
        }
        OfTask key = new OfTask(order.getAllocationId(), kind.get());
        // The reserve covers the sessions that have already ended on the leader.
        return take(key, StepExec.limit(0))
                .or(() -> take(key, AgentLimits.withReserve(StepExec.limit(cores.getAsInt()))));
    }

    private synchronized Optional<Runnable> take(Object key, int limit) {
        if (open.getOrDefault(key, 0) >= limit) {
            return Optional.empty();
        }
        open.merge(key, 1, Integer::sum);
        return Optional.of(() -> release(key));
    }

    private synchronized void release(Object key) {
        open.computeIfPresent(key, (same, count) -> count == 1 ? null : count - 1);
    }
}
