package io.surestate.sim.site;

import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NumaNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Measures the waits that the recorded jobs do not explain: those during which they left room for the first waiting job of a
 * partition, by the totals of its nodes. Something that the recording lacks has decided these.
 *
 * @param firstMillis is when the first of them began, or {@link Long#MAX_VALUE}
 * @param share is their part of all waiting time from some moment on
 */
public record UnexplainedWaits(long firstMillis, double share) {

    /** Schedulers take so long to start a job that has room. */
    private static final long DELAY_MILLIS = 60_000;

    private enum Kind {
        ENDS,
        STOPS_WAITING,
        STARTS,
        WAITS
    }

    private record Event(long time, Kind kind, int job) {}

    /** Holds what is free of some nodes, and the jobs that wait for them. */
    private static final class Room {
        private final NavigableSet<Integer> waiting = new TreeSet<>();
        private final Set<NodeSpec> members;
        private final Map<Room, Double> overlaps = new HashMap<>();
        private double cpus;
        private double gpus;
        private double memory;

        Room(List<NodeSpec> nodes) {
            members = Collections.newSetFromMap(new IdentityHashMap<>());
            members.addAll(nodes);
            for (NodeSpec node : nodes) {
                cpus += node.getNumaList().stream()
                        .mapToInt(NumaNode::getCoreIdsCount)
                        .sum();
                gpus += node.getDevicesCount();
                memory += node.getMemoryBytes();
            }
        }

        /** A job of another partition is taken to be spread evenly over that one's nodes. */
        void add(RecordedJob.Request request, Room own, int direction) {
            double sign = direction
                    * overlaps.computeIfAbsent(
                            own,
                            other -> (double) other.members.stream()
                                            .filter(members::contains)
                                            .count()
                                    / other.members.size());
            cpus += sign * request.cpus();
            gpus += sign * request.gpus();
            memory += sign * request.memoryBytes();
        }

        boolean fits(RecordedJob.Request request, boolean countsMemory) {
            return request.cpus() <= Math.round(cpus)
                    && request.gpus() <= Math.round(gpus)
                    && (!countsMemory || request.memoryBytes() <= Math.round(memory));
        }
    }

    static UnexplainedWaits of(
            List<RecordedJob> jobs, List<NodeSpec> nodes, boolean countsMemory, long shareFromMillis) {
        Map<String, Room> partitions = new HashMap<>();
        jobs.forEach(job ->
                partitions.computeIfAbsent(job.owner().partition(), name -> new Room(Comparison.nodesOf(name, nodes))));
        long first = Long.MAX_VALUE;
        double waited = 0;
        double unexplained = 0;
        long before = 0;
        for (Event event : events(jobs)) {
            for (Room room : event.time() > before ? partitions.values() : List.<Room>of()) {
                if (!room.waiting.isEmpty()) {
                    RecordedJob.Request head = jobs.get(room.waiting.first()).request();
                    double millis = (double) room.waiting.size()
                            * Math.max(0, event.time() - Math.max(before, shareFromMillis));
                    waited += millis;
                    if (room.fits(head, countsMemory)) {
                        unexplained += millis;
                        first = Math.min(first, before);
                    }
                }
            }
            before = event.time();
            RecordedJob job = jobs.get(event.job());
            Room room = Objects.requireNonNull(partitions.get(job.owner().partition()));
            switch (event.kind()) {
                case WAITS -> room.waiting.add(event.job());
                case STOPS_WAITING -> room.waiting.remove(event.job());
                default ->
                    partitions
                            .values()
                            .forEach(one -> one.add(job.request(), room, event.kind() == Kind.ENDS ? 1 : -1));
            }
        }
        return new UnexplainedWaits(first, waited == 0 ? 0 : unexplained / waited);
    }

    private static List<Event> events(List<RecordedJob> jobs) {
        List<Event> events = new ArrayList<>();
        for (int index = 0; index < jobs.size(); index++) {
            RecordedJob job = jobs.get(index);
            if (job.started()) {
                events.add(new Event(job.start(), Kind.STARTS, index));
                events.add(new Event(job.start() + job.run(), Kind.ENDS, index));
            }
            if (job.started() && job.start() - job.eligible() > DELAY_MILLIS) {
                events.add(new Event(job.eligible() + DELAY_MILLIS, Kind.WAITS, index));
                events.add(new Event(job.start(), Kind.STOPS_WAITING, index));
            }
        }
        events.sort(Comparator.comparingLong(Event::time));
        return events;
    }
}
