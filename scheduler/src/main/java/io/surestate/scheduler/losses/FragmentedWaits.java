package io.surestate.scheduler.losses;

import io.surestate.api.limits.LossLimits;
import io.surestate.api.v1.Domain;
import io.surestate.scheduler.capacity.DeviceRequirement;
import io.surestate.scheduler.fabric.Fabric;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Finds the times at which enough devices were free for a waiting job, but not together. It replays the number of free devices of each
 * node, and keeps count of how many tasks of each need would have fitted. Single use.
 */
final class FragmentedWaits {
    /** Describes a period in which a node, given by its index, had free devices. */
    record Free(int node, long from, long to, long milli) {}

    private record Change(long time, int node, int devices) {}

    private final Fabric fabric;
    private final List<Room> rooms;
    private final int[] free;
    private long freeInAll;

    private FragmentedWaits(List<Demand.Wait> waits, List<List<Domain>> paths) {
        fabric = Fabric.of(paths);
        free = new int[paths.size()];
        Map<DeviceNeed, Room> byNeed = new LinkedHashMap<>();
        waits.stream()
                .sorted(Comparator.comparingLong(Demand.Wait::from))
                .forEach(wait -> byNeed.computeIfAbsent(wait.need().orElseThrow(), Room::new)
                        .add(wait));
        rooms = byNeed.values().stream()
                .sorted(Comparator.comparingLong(room -> -room.waitedMillis))
                .limit(LossLimits.NEEDS_MAX)
                .toList();
    }

    /** Returns those times, each with the job that had waited longest among such jobs. All the waits must have a need. */
    static Demand of(List<Demand.Wait> waits, List<List<Domain>> paths, List<Free> periods) {
        List<Change> changes = new ArrayList<>();
        for (Free period : periods) {
            int devices = (int) (period.milli() / DeviceRequirement.WHOLE_MILLI);
            changes.add(new Change(period.from(), period.node(), devices));
            changes.add(new Change(period.to(), period.node(), -devices));
        }
        changes.sort(Comparator.comparingLong(Change::time));
        long[] times = LongStream.concat(
                        changes.stream().mapToLong(Change::time),
                        waits.stream().flatMapToLong(wait -> LongStream.of(wait.from(), wait.to())))
                .sorted()
                .distinct()
                .toArray();
        return new FragmentedWaits(waits, paths).replay(times, new ArrayDeque<>(changes));
    }

    private Demand replay(long[] times, Deque<Change> changes) {
        List<Demand.Wait> found = new ArrayList<>();
        for (int at = 0; at + 1 < times.length; at++) {
            long from = times[at];
            long to = times[at + 1];
            while (!changes.isEmpty() && changes.getFirst().time() <= from) {
                apply(changes.removeFirst());
            }
            rooms.stream()
                    .filter(Room::isFragmented)
                    .flatMap(room -> room.waits.at(from).stream())
                    .min(Comparator.comparingLong(Demand.Wait::since))
                    .ifPresent(wait -> found.add(new Demand.Wait(from, to, wait.job())));
        }
        return new Demand(found);
    }

    private void apply(Change change) {
        int before = free[change.node()];
        free[change.node()] += change.devices();
        freeInAll += change.devices();
        for (Room room : rooms) {
            room.update(change.node(), before);
        }
    }

    /** Counts the tasks of one need that fit, and holds the waits of its jobs. */
    private final class Room {
        private final DeviceNeed need;
        private final OldestWait waits = new OldestWait();
        private final int[] tasksByDomain;
        private long waitedMillis;
        private long fitting;

        Room(DeviceNeed need) {
            this.need = need;
            tasksByDomain = new int
                    [need.level().isEmpty() ? 1 : fabric.domains(need.level()).size()];
        }

        void add(Demand.Wait wait) {
            waits.add(wait);
            waitedMillis += wait.to() - wait.from();
        }

        void update(int node, int freeBefore) {
            int domain = need.level().isEmpty() ? 0 : fabric.domainOf(need.level(), node);
            if (domain >= 0) {
                fitting -= wholeIn(domain);
                tasksByDomain[domain] += need.tasksOn(free[node]) - need.tasksOn(freeBefore);
                fitting += wholeIn(domain);
            }
        }

        private int wholeIn(int domain) {
            return tasksByDomain[domain] - tasksByDomain[domain] % need.together();
        }

        boolean isFragmented() {
            return fitting < need.tasks() && freeInAll >= need.devices();
        }
    }
}
