package io.surestate.agent.rdma;

import io.surestate.agent.discovery.SysfsFiles;
import io.surestate.agent.discovery.SysfsRdma;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Reads the RDMA ports of a node. A tray in switchdev mode has hundreds of representors, and each read asks the firmware, so those take
 * turns. The uplinks are among them, so the ones that are active or watched have turns of their own. Not thread-safe.
 */
final class PortReader {
    private static final int USED_PER_POLL = 24;
    private static final int UNUSED_PER_POLL = 4;

    private final Path sysfs;
    private Map<Path, Reading> readings = Map.of();
    private long polls;

    private record Reading(RdmaPort port, boolean representor, long poll) {}

    PortReader(Path sysfs) {
        this.sysfs = sysfs;
    }

    /** Returns the newest reading of each port, in the order of their names. It may block. */
    List<RdmaPort> poll(Predicate<String> watched) {
        polls++;
        Predicate<RdmaPort> used = port -> port.isActive() || watched.test(port.name());
        Set<Path> usedDue = longestUnread(used, USED_PER_POLL);
        Set<Path> unusedDue = longestUnread(used.negate(), UNUSED_PER_POLL);
        Map<Path, Reading> now = new LinkedHashMap<>();
        for (Path adapter : SysfsFiles.list(sysfs.resolve("class/infiniband"))) {
            boolean planes = SysfsRdma.managesPlanes(sysfs, adapter);
            for (Path port : SysfsFiles.list(adapter.resolve("ports"))) {
                Reading last = readings.get(port);
                now.put(
                        port,
                        last == null || !last.representor() || usedDue.contains(port) || unusedDue.contains(port)
                                ? new Reading(
                                        RdmaPort.read(adapter, port, planes), SysfsRdma.isRepresentor(port), polls)
                                : last);
            }
        }
        readings = now;
        return now.values().stream().map(Reading::port).toList();
    }

    private Set<Path> longestUnread(Predicate<RdmaPort> which, int count) {
        return readings.entrySet().stream()
                .filter(one -> one.getValue().representor()
                        && which.test(one.getValue().port()))
                .sorted(Comparator.comparingLong(one -> one.getValue().poll()))
                .limit(count)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
