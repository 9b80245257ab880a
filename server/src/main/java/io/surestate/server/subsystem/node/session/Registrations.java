package io.surestate.server.subsystem.node.session;

import io.surestate.api.v1.Hello;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Holds the streams whose agents are not registered yet. All agents come to a new leader at once, and they take turns, so that its first
 * scheduling decisions wait behind few of them on the leader loop and in the log. Only the leader loop calls it.
 */
final class Registrations {
    static final int IN_FLIGHT_MAX = 64;

    private final SequencedMap<AgentLink, Hello> waiting = new LinkedHashMap<>();
    private final Map<AgentLink, Hello> inFlight = new HashMap<>();

    void add(AgentLink link, Hello hello) {
        waiting.put(link, hello);
    }

    /** Returns the stream whose turn it is, if any. It is in flight until it is {@link #finished}. */
    Optional<Map.Entry<AgentLink, Hello>> next() {
        Optional<Map.Entry<AgentLink, Hello>> next =
                inFlight.size() < IN_FLIGHT_MAX ? Optional.ofNullable(waiting.pollFirstEntry()) : Optional.empty();
        next.ifPresent(first -> inFlight.put(first.getKey(), first.getValue()));
        return next;
    }

    void finished(AgentLink link) {
        inFlight.remove(link);
    }

    /** Forgets a stream that has closed before its turn. */
    void withdraw(AgentLink link) {
        waiting.remove(link);
    }

    Optional<Hello> helloOf(AgentLink link) {
        return Optional.ofNullable(inFlight.getOrDefault(link, waiting.get(link)));
    }

    /** Forgets all streams, and returns those whose turn had not come. */
    List<AgentLink> clear() {
        List<AgentLink> left = List.copyOf(waiting.keySet());
        waiting.clear();
        inFlight.clear();
        return left;
    }
}
