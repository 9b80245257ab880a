package io.surestate.statemachine.state.query;

import io.surestate.api.Services;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Replica;
import io.surestate.api.v1.Service;
import io.surestate.statemachine.state.ClusterState;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Counts the replicas that one decision would stop against what {@code minReady} allows. Single use. */
public final class DisruptionBudgets {
    private final ClusterState state;
    /** The job uids of the ready replicas, by service. */
    private final Map<String, List<String>> ready = new TreeMap<>();

    private final Map<String, Set<String>> asked = new TreeMap<>();
    private final Set<String> granted = new TreeSet<>();
    private final Map<String, Integer> shortfalls = new TreeMap<>();

    public DisruptionBudgets(ClusterState state) {
        this.state = state;
    }

    /** Whether the job may be stopped too, beside those that were granted before. */
    public boolean take(Job job) {
        Optional<Service> service = ReadyReplicas.serviceOf(state, job);
        if (service.isEmpty() || granted.contains(job.getUid())) {
            return true;
        }
        String key = Services.keyOf(job);
        List<String> uids = ready.computeIfAbsent(
                key,
                first -> ReadyReplicas.of(state, service.get()).stream()
                        .map(Replica::getJobUid)
                        .toList());
        if (!uids.contains(job.getUid())) {
            return true;
        }
        Set<String> wanted = asked.computeIfAbsent(key, first -> new TreeSet<>());
        wanted.add(job.getUid());
        if (uids.size() - wanted.size() < service.get().getMinReady()) {
            shortfalls.put(key, wanted.size());
            return false;
        }
        return granted.add(job.getUid());
    }

    /** For each service that has refused one: how many of its ready replicas were asked for. */
    public Map<String, Integer> shortfalls() {
        return Collections.unmodifiableMap(shortfalls);
    }
}
