package io.surestate.sim.site;

import io.surestate.sim.driver.ReplayDriver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;

/** Holds jobs back until those that they depend on have started or ended in the replay. Not thread-safe. */
final class DependentJobs {
    private record Event(String name, boolean start) {}

    private final ReplayDriver driver;
    /** Counts the jobs with each name that have yet to end. */
    private final Map<String, Integer> unfinished = new HashMap<>();

    private final Set<String> failed = new HashSet<>();
    private final Map<Event, Long> happened = new HashMap<>();
    private final Map<Event, List<LongConsumer>> listeners = new HashMap<>();

    DependentJobs(ReplayDriver driver) {
        this.driver = driver;
    }

    /** Announces a job, before any is played. */
    void expect(RecordedJob job) {
        job.conditions().names().forEach(name -> unfinished.merge(name, 1, Integer::sum));
    }

    /** Runs one action once the job's dependencies are met, which may be at once, or the other when they no longer can be. */
    void await(Conditions conditions, Runnable release, Runnable cancel) {
        if (conditions.awaited().isEmpty()) {
            release.run();
            return;
        }
        AtomicInteger open =
                new AtomicInteger(conditions.any() ? 1 : conditions.awaited().size());
        AtomicInteger possible =
                new AtomicInteger(conditions.any() ? conditions.awaited().size() : 1);
        for (Conditions.Awaited awaited : conditions.awaited()) {
            Event event = new Event(awaited.name(), awaited.start());
            LongConsumer listener = time -> driver.at(time + awaited.delayMillis(), () -> {
                boolean met = !awaited.needsSuccess() || !failed.contains(awaited.name());
                if ((met ? open : possible).decrementAndGet() == 0) {
                    (met ? release : cancel).run();
                }
            });
            Optional.ofNullable(happened.get(event))
                    .ifPresentOrElse(
                            listener::accept,
                            () -> listeners
                                    .computeIfAbsent(event, first -> new ArrayList<>())
                                    .add(listener));
        }
    }

    void started(RecordedJob job, long now) {
        job.conditions().names().forEach(name -> happen(new Event(name, true), now));
    }

    /** Takes a job that the replayed rules keep from succeeding, before its end. */
    void failed(RecordedJob job) {
        failed.addAll(job.conditions().names());
    }

    /** Takes a job that has ended, was withdrawn or was refused. */
    void ended(RecordedJob job, long now) {
        for (String name : job.conditions().names()) {
            if (unfinished.merge(name, -1, Integer::sum) == 0) {
                happen(new Event(name, true), now);
                happen(new Event(name, false), now);
            }
        }
    }

    private void happen(Event event, long now) {
        happened.putIfAbsent(event, now);
        Optional.ofNullable(listeners.remove(event)).ifPresent(all -> all.forEach(listener -> listener.accept(now)));
    }
}
