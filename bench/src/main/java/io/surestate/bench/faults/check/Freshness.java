package io.surestate.bench.faults.check;

import io.surestate.api.limits.WatchLimits;
import io.surestate.bench.faults.history.Event.AllocationChange;
import io.surestate.bench.faults.history.Event.Read;
import io.surestate.bench.faults.history.Event.WatchProgress;
import io.surestate.bench.faults.history.Event.Write;
import io.surestate.bench.faults.history.History;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** No read and no progress mark of a watch is older than it claims to be. */
final class Freshness {
    private final History history;
    /** Holds the newest revision that some client had received, by time. */
    private final TreeMap<Long, Long> known = new TreeMap<>();

    Freshness(History history) {
        this.history = history;
        history.all(Write.class)
                .forEach(write -> known.merge(write.answered(), write.answer().revision(), Math::max));
        history.all(Read.class).forEach(read -> known.merge(read.answered(), read.revision(), Math::max));
        long newest = 0;
        for (Map.Entry<Long, Long> entry : known.entrySet()) {
            newest = Math.max(newest, entry.getValue());
            entry.setValue(newest);
        }
    }

    private long knownBefore(long time) {
        return Optional.ofNullable(known.lowerEntry(time))
                .map(Map.Entry::getValue)
                .orElse(0L);
    }

    /** A read has the revision that it must have, and shows what the ledger held at that revision. */
    List<String> ofReads() {
        Deque<AllocationChange> changes = history.ledger().stream()
                .sorted(Comparator.comparingLong(AllocationChange::revision))
                .collect(Collectors.toCollection(ArrayDeque::new));
        Map<String, Set<String>> liveByNode = new HashMap<>();
        List<String> violations = new ArrayList<>();
        for (Read read : history.all(Read.class).stream()
                .sorted(Comparator.comparingLong(Read::revision))
                .toList()) {
            long due = read.minRevision() > 0 ? read.minRevision() : knownBefore(read.sent());
            if (read.revision() < due) {
                violations.add("older than revision " + due + ": " + read);
            }
            while (!changes.isEmpty() && changes.getFirst().revision() <= read.revision()) {
                apply(changes.removeFirst(), liveByNode);
            }
            Set<String> live = liveByNode.getOrDefault(read.node(), Set.of());
            if (!live.equals(Set.copyOf(read.allocations()))) {
                violations.add("the ledger had " + live + ": " + read);
            }
        }
        return violations;
    }

    private static void apply(AllocationChange change, Map<String, Set<String>> liveByNode) {
        for (String device : change.devices()) {
            Set<String> live =
                    liveByNode.computeIfAbsent(device.substring(0, device.indexOf('/')), node -> new TreeSet<>());
            if (change.state().equals("RELEASED")) {
                live.remove(change.id());
            } else {
                live.add(change.id());
            }
        }
    }

    List<String> ofWatches() {
        List<String> violations = new ArrayList<>();
        for (WatchProgress mark : history.all(WatchProgress.class)) {
            long due = knownBefore(mark.sentAfter() - WatchLimits.WATCH_LAG_MILLIS_MAX);
            if (mark.revision() < due) {
                violations.add("blind to revision " + due + ": " + mark);
            }
        }
        return violations;
    }
}
