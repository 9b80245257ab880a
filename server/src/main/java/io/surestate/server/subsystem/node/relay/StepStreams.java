package io.surestate.server.subsystem.node.relay;

import io.surestate.api.StepExec;
import io.surestate.api.v1.ErrorCode;
import io.surestate.server.error.Refused;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Holds the open Execs of steps by id. Only the allocation in which they run bounds them. Thread-safe. */
final class StepStreams<T> {
    private record Share(String allocationId, StepExec kind) {}

    private record Open<T>(T stream, Share share) {}

    private final Map<Share, Integer> counts = new HashMap<>();
    private final Map<String, Open<T>> byId = new HashMap<>();

    /** Adds a stream, or throws {@link Refused}. */
    synchronized void add(String id, T stream, ExecRelay.Destination.OnNode task, StepExec kind) {
        Share share = new Share(task.allocationId(), kind);
        int open = counts.getOrDefault(share, 0);
        if (open >= StepExec.limit(task.cores())) {
            String message = "commands of the job's steps on node " + task.node() + ": " + open
                    + " (expected: fewer at one time)";
            // srun repeats a launch by itself, and says why it waits. For the other kinds, it takes
            // ILLEGAL_STATE for the end of the task.
            throw kind == StepExec.LAUNCH
                    ? Refused.of(ErrorCode.ERROR_CODE_ILLEGAL_STATE, message)
                    : Refused.exhausted(message);
        }
        counts.put(share, open + 1);
        byId.put(id, new Open<>(stream, share));
    }

    synchronized @Nullable T get(String id) {
        Open<T> open = byId.get(id);
        return open == null ? null : open.stream();
    }

    /** Does nothing for a stream that is not open. */
    synchronized void remove(String id) {
        Open<T> open = byId.remove(id);
        if (open != null) {
            counts.computeIfPresent(open.share(), (share, count) -> count == 1 ? null : count - 1);
        }
    }
}
