package io.surestate.bench.faults.check;

import io.surestate.bench.faults.history.Event;
import io.surestate.bench.faults.history.Event.AllocationChange;
import io.surestate.bench.faults.history.Event.Finished;
import io.surestate.bench.faults.history.Event.Operation;
import io.surestate.bench.faults.history.Event.Started;
import io.surestate.bench.faults.history.Event.WatchCompacted;
import io.surestate.bench.faults.history.Event.Watched;
import io.surestate.bench.faults.history.Event.Write;
import io.surestate.bench.faults.history.History;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Each watch delivers revisions in order, with every stored change of an allocation and no other, every acknowledged
 * change of a job, and all that another watch got. It may lack only what a server reported as compacted.
 */
final class CompleteWatches {
    private final History history;
    private final String watcher;
    private final long after;
    private final long through;
    private final List<WatchCompacted> compacted;
    private final Map<Long, Watched> delivered = new HashMap<>();
    private final List<String> violations = new ArrayList<>();

    private CompleteWatches(History history, String watcher) {
        this.history = history;
        this.watcher = watcher;
        after = history.first(Started.class).orElseThrow().revision();
        through = history.first(Finished.class).orElseThrow().revision();
        compacted = history.all(WatchCompacted.class).stream()
                .filter(gap -> gap.watcher().equals(watcher))
                .toList();
    }

    static List<String> check(History history) {
        return history.first(Started.class).orElseThrow().watchers().stream()
                .flatMap(watcher -> new CompleteWatches(history, watcher).check().stream())
                .toList();
    }

    private List<String> check() {
        checkOrder();
        checkAllocations();
        for (Write write : history.all(Write.class)) {
            boolean ofJob = write.operation().createsJob() || write.operation() == Operation.CANCEL;
            if (ofJob && write.answer().accepted()) {
                expect(
                        write.answer().revision(),
                        got -> got.jobs().contains(write.answer().id()),
                        write);
            }
        }
        for (Watched other : history.all(Watched.class)) {
            expect(other.revision(), got -> got.checksum() == other.checksum(), other);
        }
        return violations;
    }

    private void checkOrder() {
        long last = after;
        for (Watched watched : history.all(Watched.class)) {
            if (watched.watcher().equals(watcher)) {
                if (watched.revision() <= last) {
                    violations.add(watcher + " got revision " + watched.revision() + " after " + last);
                }
                last = watched.revision();
                delivered.put(last, watched);
            }
        }
    }

    private void checkAllocations() {
        Set<AllocationChange> stored = new LinkedHashSet<>(history.ledger());
        stored.forEach(
                change -> expect(change.revision(), got -> got.allocations().contains(change), change));
        delivered.values().stream()
                .flatMap(watched -> watched.allocations().stream())
                .filter(change -> change.revision() <= through && !stored.contains(change))
                .forEach(change -> violations.add(watcher + " got what is not stored: " + change));
    }

    private void expect(long revision, Predicate<Watched> shows, Event what) {
        boolean due = revision > after
                && revision <= through
                && compacted.stream().noneMatch(gap -> revision > gap.after() && revision <= gap.through());
        if (due && Optional.ofNullable(delivered.get(revision)).filter(shows).isEmpty()) {
            violations.add(watcher + " missed " + what);
        }
    }
}
