package io.surestate.scheduler.losses;

import io.surestate.api.v1.Domain;
import io.surestate.api.v1.LossCause;
import io.surestate.api.v1.NodeCapacity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Divides the capacity of nodes among the causes. A device that is held has the cause of its holder. A free one has the
 * first of these that applies: switched off, down, held back, free while jobs waited, no demand. Fragmentation
 * is passed on besides, as a part of the time that was free while jobs waited. Single use.
 */
public final class LossAccounting {
    private final LossSink sink;
    private final Demand demand;

    /** Maps each time to the change in the number of free devices. */
    private final NavigableMap<Long, Long> freeChanges = new TreeMap<>();

    private final List<String> names;

    /** Holds the periods with free devices in which any job waited, if one needed its devices together. */
    private final List<FragmentedWaits.Free> freePeriods = new ArrayList<>();

    /** Describes a time that includes its start but not its end. No period that is passed on reaches across a multiple of the unit. */
    public record Window(long start, long end, long unit) {
        public Window(long start, long end) {
            this(start, end, Long.MAX_VALUE);
        }

        /** Returns the start, the multiples of the unit within, and the end. */
        public LongStream bounds() {
            LongStream multiples =
                    LongStream.rangeClosed(start / unit + 1, (end - 1) / unit).map(n -> n * unit);
            return LongStream.concat(LongStream.concat(LongStream.of(start), multiples), LongStream.of(end));
        }
    }

    private LossAccounting(List<String> names, Demand demand, LossSink sink) {
        this.names = names;
        this.demand = demand;
        this.sink = sink;
    }

    /** Passes all capacity of the window to the sink. */
    public static void divide(Map<String, NodeTimeline> nodes, Demand demand, Window window, LossSink sink) {
        LossAccounting accounting = new LossAccounting(List.copyOf(nodes.keySet()), demand, sink);
        List<NodeTimeline> timelines = List.copyOf(nodes.values());
        IntStream.range(0, timelines.size())
                .forEach(index -> timelines.get(index).forEachPeriod(window, period -> accounting.add(index, period)));
        accounting.attributeFreeTime(demand, LossCause.LOSS_CAUSE_FREE_WHILE_WAITING);
        if (!accounting.freePeriods.isEmpty()) {
            accounting.addFragmentation(
                    timelines.stream().map(NodeTimeline::domains).toList());
        }
    }

    private void add(int index, NodeTimeline.Period period) {
        String node = names.get(index);
        long millis = period.to() - period.from();
        NodeCapacity capacity = period.capacity();
        long left = capacity.getDevicesMilli();
        for (NodeTimeline.Use use : period.uses()) {
            // A node may have lost devices that are still held.
            long held = Math.min(left, use.milli());
            left -= held;
            sink.held(period.from(), use.cause(), node, use.owner(), held * millis);
        }
        long unusable =
                capacity.getOff() ? left : Math.min(left, capacity.getDevicesMilli() - capacity.getUsableMilli());
        sink.free(
                period.from(),
                capacity.getOff() ? LossCause.LOSS_CAUSE_SWITCHED_OFF : LossCause.LOSS_CAUSE_DOWN,
                node,
                unusable * millis);
        long free = left - unusable;
        if (period.heldBack()) {
            sink.free(period.from(), LossCause.LOSS_CAUSE_HELD_BACK, node, free * millis);
        } else if (free > 0) {
            long waited = demand.waited(period.from(), period.to());
            sink.free(period.from(), LossCause.LOSS_CAUSE_FREE_WHILE_WAITING, node, free * waited);
            sink.free(period.from(), LossCause.LOSS_CAUSE_NO_DEMAND, node, free * (millis - waited));
            freeChanges.merge(period.from(), free, Long::sum);
            freeChanges.merge(period.to(), -free, Long::sum);
            if (waited > 0 && !demand.arranged().isEmpty()) {
                freePeriods.add(new FragmentedWaits.Free(index, period.from(), period.to(), free));
            }
        }
    }

    private void addFragmentation(List<List<Domain>> paths) {
        Demand fragmented = FragmentedWaits.of(demand.arranged(), paths, freePeriods);
        for (FragmentedWaits.Free period : freePeriods) {
            sink.free(
                    period.from(),
                    LossCause.LOSS_CAUSE_FRAGMENTATION,
                    names.get(period.node()),
                    period.milli() * fragmented.waited(period.from(), period.to()));
        }
        attributeFreeTime(fragmented, LossCause.LOSS_CAUSE_FRAGMENTATION);
    }

    /**
     * Attributes the free time to waiting jobs. This runs once for the cluster, since doing it for each node would cost
     * nodes times waits.
     */
    private void attributeFreeTime(Demand waits, LossCause cause) {
        long free = 0;
        long since = 0;
        for (Map.Entry<Long, Long> change : freeChanges.entrySet()) {
            long devices = free;
            if (devices > 0) {
                long from = since;
                waits.forEachJob(
                        from, change.getKey(), (job, millis) -> sink.waited(from, cause, job, devices * millis));
            }
            free += change.getValue();
            since = change.getKey();
        }
    }
}
