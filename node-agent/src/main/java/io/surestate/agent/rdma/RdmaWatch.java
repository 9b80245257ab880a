package io.surestate.agent.rdma;

import io.surestate.agent.discovery.SysfsFiles;
import io.surestate.agent.host.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds RDMA ports that are down, flap or are slower than their peers. It watches the ports that the operator has declared, or
 * else those that have been active. {@link #refresh} may block and belongs to one thread; any thread may call {@link #ports}.
 */
public final class RdmaWatch {
    private static final Logger LOG = LoggerFactory.getLogger(RdmaWatch.class);
    private static final String OR_DECLARE = ", or list only the needed ports in discovery.rdmaPorts";
    private static final double BITS_PER_GIGABIT = 1e9;

    /**
     * The reasons of the two conditions; empty = healthy.
     *
     * @param fault keeps GPU tasks away
     * @param rate of the condition {@code rdma-rate}
     */
    public record Problems(String fault, String rate) {}

    private final PortReader reader;
    private final Path file;
    private final Set<String> declared;
    private final LongSupplier nanos;
    private final Set<String> cabled;
    private final Map<String, PortHistory> histories = new HashMap<>();
    private volatile List<RdmaPort> ports = List.of();

    /**
     * Creates a watch.
     *
     * @param file keeps the names of the ports that have been active, so that a reboot does not hide a dead link
     * @param declared such as {@code mlx5_0:1}; empty = none are
     */
    public RdmaWatch(Path sysfs, Path file, Collection<String> declared, LongSupplier nanos) {
        this.reader = new PortReader(sysfs);
        this.file = file;
        this.declared = new TreeSet<>(declared);
        this.nanos = nanos;
        this.cabled = new TreeSet<>(SysfsFiles.text(file).lines().toList());
    }

    /** The latest readings of all ports, watched or not. */
    public List<RdmaPort> ports() {
        return ports;
    }

    /** Polls the ports. */
    public Problems refresh() {
        ports = reader.poll(name -> (declared.isEmpty() ? cabled : declared).contains(name));
        Map<String, RdmaPort> present = new TreeMap<>();
        ports.forEach(port -> present.put(port.name(), port));
        Set<String> watched = follow(present);
        String slow = slow(watched.stream()
                .filter(present::containsKey)
                .map(present::get)
                .filter(port -> port.isActive() && port.bitsPerSecond() > 0)
                .toList());
        String fault = fault(watched, present);
        // Only the operator knows that ports of one model serve one network.
        return declared.isEmpty() ? new Problems(fault, slow) : new Problems(fault.isEmpty() ? slow : fault, "");
    }

    /** Returns the watched ports. One that has been missing since the agent started may have been renamed, and is not watched. */
    private Set<String> follow(Map<String, RdmaPort> present) {
        Collection<String> candidates = declared.isEmpty()
                ? ports.stream()
                        .filter(port -> !port.optional())
                        .map(RdmaPort::name)
                        .toList()
                : declared;
        candidates.forEach(name -> histories.computeIfAbsent(name, first -> new PortHistory()));
        long now = nanos.getAsLong();
        histories.forEach((name, history) -> history.add(Optional.ofNullable(present.get(name)), now));
        if (!declared.isEmpty()) {
            return declared;
        }
        if (cabled.addAll(matching(histories.keySet(), PortHistory::isCabled))) {
            save();
        }
        Set<String> watched = new TreeSet<>(cabled);
        watched.retainAll(histories.keySet());
        return watched;
    }

    private void save() {
        try {
            DurableFiles.replace(file, (String.join("\n", cabled) + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn("Cannot record the active RDMA ports in {}: {}", file, e.toString());
        }
    }

    private List<String> matching(Set<String> names, Predicate<PortHistory> test) {
        return names.stream()
                .filter(name ->
                        Optional.ofNullable(histories.get(name)).filter(test).isPresent())
                .toList();
    }

    private String fault(Set<String> watched, Map<String, RdmaPort> present) {
        List<String> down = matching(watched, PortHistory::isDown);
        if (!down.isEmpty()) {
            RdmaPort first = present.get(down.get(0));
            String problem = first == null
                    ? " is missing; check its adapter and driver in the kernel log"
                    : first.state().equals("INIT")
                            ? " has the state INIT; check the subnet manager"
                            : " is down; check its cable, its interface and the switch";
            return "port " + down.get(0) + problem + OR_DECLARE + others(down);
        }
        List<String> flapping = matching(watched, PortHistory::flaps);
        return flapping.isEmpty()
                ? ""
                : "port " + flapping.get(0) + " lost its link " + PortHistory.FLAPS + " times within "
                        + PortHistory.FLAP_WINDOW.toMinutes() + " minutes; reseat or replace its cable"
                        + others(flapping);
    }

    private static String slow(List<RdmaPort> active) {
        List<RdmaPort> slow = active.stream()
                .filter(port -> port.bitsPerSecond() < peersRate(port, active))
                .toList();
        return slow.stream()
                .findFirst()
                .map(port -> "port " + port.name() + " runs at " + gigabits(port.bitsPerSecond()) + " and its peers at "
                        + gigabits(peersRate(port, active)) + "; reseat or replace its cable" + OR_DECLARE
                        + others(slow))
                .orElse("");
    }

    /** The upper median, so that one faster port does not make all others slow. */
    private static long peersRate(RdmaPort port, List<RdmaPort> active) {
        long[] rates = active.stream()
                .filter(peer -> peer.model().equals(port.model()))
                .mapToLong(RdmaPort::bitsPerSecond)
                .sorted()
                .toArray();
        return rates[rates.length / 2];
    }

    private static String gigabits(long bitsPerSecond) {
        return Double.toString(bitsPerSecond / BITS_PER_GIGABIT).replaceFirst("\\.0$", "") + " Gb/s";
    }

    private static String others(List<?> all) {
        return all.size() == 1 ? "" : " (" + all.size() + " ports are affected)";
    }
}
