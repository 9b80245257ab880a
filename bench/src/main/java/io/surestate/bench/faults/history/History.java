package io.surestate.bench.faults.history;

import io.surestate.bench.faults.history.Event.AllocationChange;
import io.surestate.bench.faults.history.Event.Write;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The events of one campaign, in the order in which they were recorded. Immutable. */
public final class History {
    private final Map<Class<?>, List<Event>> byType;
    private final List<Gap> gaps = new ArrayList<>();

    /** The time between two writes of one client that the log decided. */
    private record Gap(long from, long to) {}

    public History(List<? extends Event> events) {
        byType = events.stream().collect(Collectors.groupingBy(Event::getClass));
        Map<String, Long> answered = new TreeMap<>();
        for (Write write : all(Write.class)) {
            if (write.answer().revision() > 0) {
                Long before = answered.put(write.client(), write.answered());
                gaps.add(new Gap(before == null ? write.sent() : before, write.answered()));
            }
        }
    }

    public <E extends Event> List<E> all(Class<E> type) {
        return byType.getOrDefault(type, List.of()).stream().map(type::cast).toList();
    }

    /** How each revision left each allocation. The servers also store the states that it passed within a revision. */
    public List<AllocationChange> ledger() {
        Map<String, AllocationChange> last = new LinkedHashMap<>();
        all(AllocationChange.class).forEach(change -> last.put(change.revision() + "/" + change.id(), change));
        return List.copyOf(last.values());
    }

    /** Returns the faults, with those that overlapped in one list. */
    public List<List<Event.Fault>> rounds() {
        return List.copyOf(all(Event.Fault.class).stream()
                .collect(Collectors.groupingBy(Event.Fault::injected, TreeMap::new, Collectors.toList()))
                .values());
    }

    public <E extends Event> Optional<E> first(Class<E> type) {
        return all(type).stream().findFirst();
    }

    /** The longest time in which some client got no write acknowledged. Gaps that reach into the period count in full. */
    public long outageMillis(long from, long to) {
        return gaps.stream()
                .filter(gap -> gap.to() > from && gap.from() < to)
                .mapToLong(gap -> gap.to() - gap.from())
                .max()
                .orElse(to - from);
    }
}
