package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.Roles;
import io.surestate.api.Services;
import io.surestate.api.v1.Job;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pcollections.TreePMap;

/**
 * The preemptions that wait for the {@code minReady} of services. The service controller starts further replicas for them, after which
 * they go ahead. {@link MinReadyWaits} bounds the wait. Immutable.
 *
 * @param byJob maps the uid of each waiting job to the number of ready replicas that it would preempt of each service
 */
public record BlockedPreemptions(TreePMap<String, Map<String, Integer>> byJob) {
    static final BlockedPreemptions NONE = new BlockedPreemptions(TreePMap.empty());

    /** This key takes the place of a job's uid for the preemptions of advance reservations. */
    static final String RESERVATIONS = "";

    BlockedPreemptions with(String uid, Map<String, Integer> shortfalls) {
        return shortfalls.isEmpty() ? without(uid) : new BlockedPreemptions(byJob.plus(uid, shortfalls));
    }

    BlockedPreemptions without(String uid) {
        return byJob.containsKey(uid) ? new BlockedPreemptions(byJob.minus(uid)) : this;
    }

    /** Returns, for each service, the most replicas that any blocked preemption needs. */
    public Map<String, Integer> byService() {
        Map<String, Integer> most = new TreeMap<>();
        byJob.values().forEach(shortfalls -> shortfalls.forEach((key, count) -> most.merge(key, count, Math::max)));
        return most;
    }

    /**
     * Explains why the job's preemption is blocked, if it is. The text names a service only to those who may read it.
     */
    public Optional<String> reason(Job job) {
        return Optional.ofNullable(byJob.get(job.getUid())).map(shortfalls -> describe(job, shortfalls));
    }

    static String describe(Job job, Map<String, Integer> shortfalls) {
        String key = shortfalls.keySet().iterator().next();
        boolean visible = job.getPrincipal().equals(Roles.ANONYMOUS)
                || Services.tenantOf(key).equals(Optional.of(job.getTenant()));
        return "it preempts replicas of " + (visible ? "service " + key : "another tenant's service")
                + " once their replacements are ready (minReady)";
    }
}
