package io.surestate.server.subsystem.job.batch;

import io.surestate.api.Dependency;
import io.surestate.api.ElementName;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.Job;
import io.surestate.statemachine.job.JobTimers;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The uids of the jobs to reconcile: after a change of the job or of one that it depends on, or when a timer is due. Not thread-safe. */
final class ReconcileQueue {
    private final Set<String> ready = new LinkedHashSet<>();
    private final Map<String, Triggers> byUid = new HashMap<>();
    private final TreeSet<Triggers> byTime =
            new TreeSet<>(Comparator.comparingLong(Triggers::dueMillis).thenComparing(Triggers::uid));
    private final TreeMap<String, Set<String>> dependents = new TreeMap<>();

    private record Triggers(String uid, long dueMillis, List<String> targets, int cancelledElements) {}

    /** Takes note of a job that changed or finished. */
    void changed(Job job, ClusterMeta meta) {
        String uid = job.getUid();
        Optional<Triggers> before = Optional.ofNullable(byUid.remove(uid));
        before.ifPresent(this::unregister);
        wakeDependents(uid);
        if (job.hasElement()) {
            ready.add(job.getElement().getArrayUid());
            wakeDependents(new ElementName(
                            job.getElement().getArrayUid(), job.getElement().getIndex())
                    .toString());
        }
        int cancelled = job.getStatus().getArray().getCancelled();
        if (cancelled != before.map(Triggers::cancelledElements).orElse(0)) {
            // A queued element that is cancelled changes only its array.
            dependents.subMap(uid + "_0", uid + "_:").values().forEach(ready::addAll);
        }
        long due = JobTimers.of(job, meta).earliest();
        boolean waits = job.getStatus().hasWaitingFor()
                || job.getStatus().hasArray()
                || job.getStatus().getSizeUnchecked();
        if (job.getStatus().getFinishedMillis() == 0 && (waits || due != JobTimers.NEVER)) {
            register(new Triggers(
                    uid,
                    due,
                    Dependency.listOf(job.getStatus().getWaitingFor()).stream()
                            .map(Dependency::job)
                            .toList(),
                    cancelled));
            if (waits) {
                ready.add(uid);
            }
        }
    }

    private void wakeDependents(String target) {
        ready.addAll(dependents.getOrDefault(target, Set.of()));
    }

    private void register(Triggers job) {
        byUid.put(job.uid(), job);
        if (job.dueMillis() != JobTimers.NEVER) {
            byTime.add(job);
        }
        job.targets()
                .forEach(target -> dependents
                        .computeIfAbsent(target, absent -> new LinkedHashSet<>())
                        .add(job.uid()));
    }

    private void unregister(Triggers job) {
        byTime.remove(job);
        job.targets()
                .forEach(target -> dependents.computeIfPresent(
                        target, (same, uids) -> uids.remove(job.uid()) && uids.isEmpty() ? null : uids));
    }

    /** Has a job that waits reconciled at this cluster time, unless it changes first. */
    void wakeAt(String uid, long millis) {
        Triggers job = byUid.get(uid);
        if (job != null && !(byTime.contains(job) && job.dueMillis() <= millis)) {
            unregister(job);
            register(new Triggers(uid, millis, job.targets(), job.cancelledElements()));
        }
    }

    void retry(String uid) {
        ready.add(uid);
    }

    boolean hasTimers() {
        return !byTime.isEmpty();
    }

    Optional<String> next(long nowMillis) {
        if (hasTimers() && byTime.first().dueMillis() <= nowMillis) {
            ready.add(Objects.requireNonNull(byTime.pollFirst()).uid());
        }
        Optional<String> first = ready.isEmpty()
                ? Optional.empty()
                : Optional.of(ready.iterator().next());
        first.ifPresent(ready::remove);
        return first;
    }
}
