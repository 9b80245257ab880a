package io.surestate.server.subsystem.node.relay;

import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ExecStart;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Role;
import io.surestate.server.error.Refused;
import io.surestate.server.share.SharedCounter;
import io.surestate.server.share.SharedLimit;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The open streams of a relay by id, within each principal's share of the leader and of their nodes. Thread-safe. */
final class RelayedStreams<T> {
    /** An agent has a limit for each kind. The refusals have the codes and words of the agent's own. */
    enum Kind {
        COMMAND("commands in tasks of this node", AgentLimits.EXECS_PER_NODE_MAX, ErrorCode.ERROR_CODE_ILLEGAL_STATE),
        FORWARD(
                "forwarded connections to tasks of this node",
                AgentLimits.FORWARDS_PER_NODE_MAX,
                ErrorCode.ERROR_CODE_ILLEGAL_STATE),
        OUTPUT("output streams", AgentLimits.OUTPUT_STREAMS_MAX, ErrorCode.ERROR_CODE_NOT_FOUND),
        FETCH("fetches from this node", AgentLimits.FETCHES_PER_NODE_MAX, ErrorCode.ERROR_CODE_NOT_FOUND);

        private final String what;
        private final int perNode;
        private final ErrorCode code;

        Kind(String what, int perNode, ErrorCode code) {
            this.what = what;
            this.perNode = perNode;
            this.code = code;
        }

        static Kind of(ExecStart start) {
            return start.getPort() != 0 ? FORWARD : COMMAND;
        }
    }

    private record Slot(String node, Kind kind) {}

    private record Open<T>(T stream, Slot slot, String principal) {}

    private final String name;
    private final int streamsMax;
    private final SharedCounter all;
    private final Map<Slot, SharedCounter> byNode = new HashMap<>();
    private final Map<String, Open<T>> byId = new HashMap<>();

    RelayedStreams(String name, int streamsMax) {
        this.name = name;
        this.streamsMax = streamsMax;
        this.all = new SharedCounter(SharedLimit.above(streamsMax));
    }

    /** Returns whom to charge for a caller's stream. All agents count as one, since the inputs of one job make many of them fetch. */
    static String principalOf(Identity caller) {
        return caller.getRole() == Role.ROLE_AGENT ? "" : caller.getPrincipal();
    }

    /** Adds a stream, or throws {@link Refused}. */
    synchronized void add(String id, T stream, String principal, String node, Kind kind) {
        if (!all.admits(principal, 1)) {
            throw Refused.exhausted(name + ": " + all.used() + " (expected: fewer than " + streamsMax + ")");
        }
        Slot slot = new Slot(node, kind);
        SharedCounter ofNode = byNode.computeIfAbsent(
                slot, any -> new SharedCounter(new SharedLimit(kind.perNode, AgentLimits.withReserve(kind.perNode))));
        if (!ofNode.tryAcquire(principal, 1)) {
            throw Refused.of(kind.code, kind.what + ": " + ofNode.used() + " (expected: fewer at one time)");
        }
        all.acquire(principal, 1);
        byId.put(id, new Open<>(stream, slot, principal));
    }

    synchronized @Nullable T get(String id) {
        Open<T> open = byId.get(id);
        return open == null ? null : open.stream();
    }

    /** Does nothing for a stream that is not open. */
    synchronized void remove(String id) {
        Open<T> open = byId.remove(id);
        if (open != null) {
            all.release(open.principal(), 1);
            byNode.computeIfPresent(open.slot(), (slot, ofNode) -> {
                ofNode.release(open.principal(), 1);
                return ofNode.used() == 0 ? null : ofNode;
            });
        }
    }
}
