package io.surestate.scheduler.losses;

import io.surestate.api.v1.Domain;
import io.surestate.api.v1.LossCause;
import io.surestate.api.v1.NodeCapacity;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Collects what happened to the devices of one node, in any order. Not thread-safe. */
public final class NodeTimeline {
    private final NavigableMap<Long, NodeCapacity> capacities = new TreeMap<>();
    private final List<Use> uses = new ArrayList<>();

    /** Maps each time to the change in the number of reservations and budgets that hold the node back. */
    private final NavigableMap<Long, Integer> holdBacks = new TreeMap<>();

    private List<Domain> domains = List.of();

    /**
     * Devices that an owner held.
     *
     * @param nominated whether they were only nominated, in which case another owner's use takes precedence
     */
    public record Use(long from, long to, long milli, LossCause cause, Owner owner, boolean nominated) {}

    /**
     * Sets the capacity from this time on. The node has none before the first such time. If it is set twice for one
     * time, the first call counts.
     */
    public void setCapacity(long from, NodeCapacity capacity) {
        capacities.putIfAbsent(from, capacity);
    }

    /** Sets the node's topology domains for all times. */
    public void setDomains(List<Domain> path) {
        domains = path;
    }

    List<Domain> domains() {
        return domains;
    }

    List<Use> uses() {
        return uses;
    }

    public boolean hasDevices() {
        return capacities.values().stream().anyMatch(capacity -> capacity.getDevicesMilli() > 0);
    }

    public void add(Use use) {
        if (use.to() > use.from()) {
            uses.add(use);
        }
    }

    public void holdBack(long from, long to) {
        if (to > from) {
            holdBacks.merge(from, 1, Integer::sum);
            holdBacks.merge(to, -1, Integer::sum);
        }
    }

    /** A period in which nothing changed. Its uses are in the order in which they count. */
    record Period(long from, long to, NodeCapacity capacity, List<Use> uses, boolean heldBack) {}

    /** Passes the periods of a window in order. Their lists are valid only during the call. */
    void forEachPeriod(LossAccounting.Window window, Consumer<Period> action) {
        long[] bounds = Stream.of(
                        window.bounds(),
                        capacities.keySet().stream().mapToLong(Long::longValue),
                        holdBacks.keySet().stream().mapToLong(Long::longValue),
                        uses.stream().flatMapToLong(use -> LongStream.of(use.from(), use.to())))
                .flatMapToLong(Function.identity())
                .filter(time -> time <= window.end())
                .sorted()
                .distinct()
                .toArray();
        Deque<Use> coming = new ArrayDeque<>(
                uses.stream().sorted(Comparator.comparingLong(Use::from)).toList());
        List<Use> present = new ArrayList<>();
        int holding = 0;
        for (int at = 0; at + 1 < bounds.length; at++) {
            long from = bounds[at];
            holding += holdBacks.getOrDefault(from, 0);
            while (!coming.isEmpty() && coming.getFirst().from() <= from) {
                Use use = coming.removeFirst();
                present.add(use.nominated() ? present.size() : 0, use);
            }
            present.removeIf(use -> use.to() <= from);
            Map.Entry<Long, NodeCapacity> capacity = capacities.floorEntry(from);
            if (from >= window.start() && capacity != null) {
                action.accept(new Period(from, bounds[at + 1], capacity.getValue(), present, holding > 0));
            }
        }
    }
}
