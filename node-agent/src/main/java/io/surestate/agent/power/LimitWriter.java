package io.surestate.agent.power;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Brings the hardware's limits to the wanted values, and all others back to what they were. Not thread-safe; calls block. */
final class LimitWriter {
    private final List<LimitSource> sources;
    private final LimitJournal journal;
    private final Map<String, Limit> current = new TreeMap<>();

    /** By the id of a limit, or the prefix of its source. */
    private final Map<String, String> errors = new TreeMap<>();

    LimitWriter(List<LimitSource> sources, LimitJournal journal) {
        this.sources = sources;
        this.journal = journal;
    }

    /** Reads the hardware, and returns its limits without any cap. */
    Map<String, Limit> refresh() {
        errors.clear();
        sources.forEach(this::read);
        journal.observe(current);
        return Map.copyOf(journal.originals());
    }

    private void read(LimitSource source) {
        current.keySet().removeIf(id -> id.startsWith(source.prefix()));
        try {
            current.putAll(source.read());
        } catch (IOException unreadable) {
            errors.put(source.prefix(), String.valueOf(unreadable.getMessage()));
        }
    }

    /** Follows a {@link #refresh}. What was set is read back. */
    void write(Map<String, Long> wanted) {
        Map<String, Long> targets = new TreeMap<>(wanted);
        journal.lowered().forEach(id -> targets.putIfAbsent(id, original(id)));
        targets.keySet().retainAll(current.keySet());
        targets.keySet().stream()
                .filter(id -> targets.getOrDefault(id, 0L) != original(id))
                .forEach(journal.lowered()::add);
        try {
            journal.save();
            sources.forEach(source -> write(source, targets));
            journal.lowered()
                    .removeIf(id -> targets.getOrDefault(id, -1L) == original(id) && value(id) == original(id));
            journal.save();
        } catch (IOException unwritable) {
            errors.put("", "the former limits cannot be saved: " + unwritable.getMessage());
        }
    }

    private void write(LimitSource source, Map<String, Long> targets) {
        List<String> differing = targets.keySet().stream()
                .filter(id -> id.startsWith(source.prefix()) && value(id) != targets.getOrDefault(id, 0L))
                .toList();
        for (String id : differing) {
            try {
                source.set(id, targets.getOrDefault(id, 0L));
            } catch (IOException refused) {
                errors.put(
                        id,
                        refused instanceof AccessDeniedException
                                ? refused.getMessage() + ": permission denied"
                                : String.valueOf(refused.getMessage()));
            }
        }
        if (!differing.isEmpty()) {
            read(source);
        }
    }

    private long original(String id) {
        return journal.originals().getOrDefault(id, new Limit(0, 0)).value();
    }

    private long value(String id) {
        return current.getOrDefault(id, new Limit(0, Long.MAX_VALUE)).value();
    }

    /** Why the hardware may exceed this value; empty = it cannot. */
    Optional<String> problem(String id, long wanted) {
        if (value(id) <= wanted || (wanted == original(id) && !current.containsKey(id))) {
            return Optional.empty();
        }
        return Optional.of(id + ": "
                + errors.entrySet().stream()
                        .filter(error -> id.startsWith(error.getKey()))
                        .map(Map.Entry::getValue)
                        .findFirst()
                        .orElse(
                                current.containsKey(id)
                                        ? "is " + value(id) + " after it was set to " + wanted
                                        : "is not listed"));
    }

    /** Any error since the last refresh. */
    Optional<String> error() {
        return errors.values().stream().findFirst();
    }

    boolean hasLowered() {
        return !journal.lowered().isEmpty();
    }
}
