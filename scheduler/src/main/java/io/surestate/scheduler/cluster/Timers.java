package io.surestate.scheduler.cluster;

import io.surestate.scheduler.cluster.job.ClusterTime;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** Keeps at most one timer for each job, earliest first. Not thread-safe. */
final class Timers {
    private record Timer(ClusterTime time, String uid) {}

    private final TreeSet<Timer> byTime =
            new TreeSet<>(Comparator.comparing(Timer::time).thenComparing(Timer::uid));
    private final Map<String, Timer> byUid = new LinkedHashMap<>();

    void set(String uid, ClusterTime time) {
        clear(uid);
        Timer timer = new Timer(time, uid);
        byUid.put(uid, timer);
        byTime.add(timer);
    }

    void clear(String uid) {
        Optional.ofNullable(byUid.remove(uid)).ifPresent(byTime::remove);
    }

    boolean has(String uid) {
        return byUid.containsKey(uid);
    }

    /** Returns the earliest time, or {@link ClusterTime#NEVER} if there is none. */
    ClusterTime earliest() {
        return byTime.isEmpty() ? ClusterTime.NEVER : byTime.first().time();
    }

    /** Removes the timers that are due and returns their jobs. */
    List<String> takeDue(ClusterTime now) {
        List<String> due = byTime.stream()
                .takeWhile(timer -> !timer.time().isAfter(now))
                .map(Timer::uid)
                .toList();
        due.forEach(this::clear);
        return due;
    }
}
