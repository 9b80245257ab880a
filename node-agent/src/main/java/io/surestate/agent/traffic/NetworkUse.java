package io.surestate.agent.traffic;

import io.surestate.agent.discovery.SysfsFiles;
import io.surestate.agent.discovery.SysfsNics;
import io.surestate.agent.discovery.SysfsRdma;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Measures the use of a node's busiest link, in its busier direction. An interface and its RoCE port are never added up, because some
 * interfaces count RoCE too, such as mlx5's uplink in switchdev mode. One thread calls it, and that never waits for a driver.
 */
public final class NetworkUse {
    private final Path sysfs;
    private final LongSupplier nanos;
    private final Executor readers;
    private final LinkGroup interfaces;
    /** Maps a physical function to the ports of its own adapters and of those of its virtual functions. */
    private final Map<Path, LinkGroup> cards = new HashMap<>();

    /** @param readers must have a thread for each read that hangs */
    public NetworkUse(Path sysfs, LongSupplier nanos, Executor readers) {
        this.sysfs = sysfs;
        this.nanos = nanos;
        this.readers = readers;
        this.interfaces = new LinkGroup(nanos, NetworkUse::interfacesAmong);
    }

    /** Starts the next reads. It only lists directories itself, which involves no driver. */
    public void poll() {
        Map<Path, List<Path>> adaptersByCard = new HashMap<>();
        for (Path adapter : SysfsFiles.list(sysfs.resolve("class/infiniband"))) {
            Path card = SysfsFiles.real(adapter.resolve("device/physfn"))
                    .or(() -> SysfsFiles.real(adapter.resolve("device")))
                    .orElse(adapter);
            adaptersByCard.computeIfAbsent(card, first -> new ArrayList<>()).add(adapter);
        }
        cards.entrySet()
                .removeIf(card -> !adaptersByCard.containsKey(card.getKey())
                        && !card.getValue().isReading());
        adaptersByCard.forEach((card, adapters) -> cards.computeIfAbsent(
                        card, first -> new LinkGroup(nanos, this::portsOf))
                .poll(adapters, readers));
        interfaces.poll(SysfsFiles.list(sysfs.resolve("class/net")), readers);
    }

    /** Returns the newest result in thousandths, or 0 if there is none. */
    public int milli() {
        return cards.values().stream().mapToInt(LinkGroup::useMilli).reduce(interfaces.useMilli(), Math::max);
    }

    private static List<Supplier<List<Flow>>> interfacesAmong(List<Path> all) {
        return SysfsNics.cardsAmong(all).stream()
                .<Supplier<List<Flow>>>map(nic -> () -> InterfaceFlows.read(nic))
                .toList();
    }

    private List<Supplier<List<Flow>>> portsOf(List<Path> adapters) {
        return adapters.stream()
                .filter(adapter -> !SysfsRdma.managesPlanes(sysfs, adapter))
                .flatMap(adapter -> SysfsFiles.list(adapter.resolve("ports")).stream()
                        .filter(port -> !SysfsRdma.isRepresentor(port))
                        .<Supplier<List<Flow>>>map(port -> new PortFlows(sysfs, adapter, port)::read))
                .toList();
    }
}
