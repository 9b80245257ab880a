package io.surestate.agent.traffic;

import io.surestate.agent.discovery.SysfsFiles;
import io.surestate.agent.discovery.SysfsNics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the traffic counters of an RDMA port. A read may block, because drivers ask the firmware. Immutable. */
record PortFlows(Path sysfs, Path adapter, Path port) {
    /** The counters of one driver. Several counters of one direction add up. */
    private record Names(String directory, List<String> sent, List<String> received, long bytesPerUnit) {
        static Names ofBytes(String sent, String received) {
            return new Names("hw_counters", List.of(sent), List.of(received), 1);
        }
    }

    /** A port uses the first of these that it has, since some drivers show their traffic in two ways. */
    private static final List<Names> COUNTERS = List.of(
            // InfiniBand counts words of four bytes, and mlx5 does so for RoCE too.
            new Names("counters", List.of("port_xmit_data"), List.of("port_rcv_data"), 4),
            // These are those of efa and bnxt_re, ionic, erdma, newer versions of rxe, and irdma.
            Names.ofBytes("tx_bytes", "rx_bytes"),
            Names.ofBytes("tx_rdma_ucast_bytes", "rx_rdma_ucast_bytes"),
            Names.ofBytes("hw_tx_bytes_cnt", "hw_rx_bytes_cnt"),
            Names.ofBytes("sent_bytes", "rcvd_bytes"),
            new Names(
                    "hw_counters", List.of("ip4OutOctets", "ip6OutOctets"), List.of("ip4InOctets", "ip6InOctets"), 1));

    private static final long ROCE_HEADER_BYTES = 80;
    private static final long PACKET_BYTES_MIN = 256;
    private static final long PACKET_BYTES_MAX = 4_096;
    private static final long ETHERNET_MTU = 1_500;

    /** Returns none if the port is not active, or has no known speed or no counters. */
    List<Flow> read() {
        long speed = SysfsFiles.text(port.resolve("state")).endsWith("ACTIVE") ? speed() : 0;
        if (speed == 0) {
            return List.of();
        }
        for (Names names : COUNTERS) {
            List<Flow> flows = read(names, speed);
            if (!flows.isEmpty()) {
                return flows;
            }
        }
        return estimateFromPackets(speed);
    }

    private List<Flow> read(Names names, long speed) {
        // The virtual functions of a card share its link.
        String link = SysfsFiles.real(adapter.resolve("device/physfn")).orElse(adapter) + ":" + port.getFileName();
        List<Flow> flows = new ArrayList<>();
        for (boolean sent : List.of(true, false)) {
            for (String name : sent ? names.sent() : names.received()) {
                Path file = port.resolve(names.directory()).resolve(name);
                CounterFiles.read(file)
                        .ifPresent(count -> flows.add(new Flow(
                                file.toString(), link + (sent ? " out" : " in"), count, names.bytesPerUnit(), speed)));
            }
        }
        return flows;
    }

    /** Older versions of Soft-RoCE count only packets, which are taken to be full. Their interface counts exactly, if it can be measured. */
    private List<Flow> estimateFromPackets(long speed) {
        Optional<Path> nic = nic();
        if (nic.filter(known -> Files.exists(known.resolve("device"))
                        && !InterfaceFlows.read(known).isEmpty())
                .isPresent()) {
            return List.of();
        }
        long mtu = nic.map(known -> SysfsFiles.number(known.resolve("mtu"), ETHERNET_MTU))
                .orElse(ETHERNET_MTU);
        long packet =
                Long.highestOneBit(Math.max(PACKET_BYTES_MIN, Math.min(PACKET_BYTES_MAX, mtu - ROCE_HEADER_BYTES)));
        return read(new Names("hw_counters", List.of("sent_pkts"), List.of("rcvd_pkts"), packet), speed);
    }

    /** A card can show the ports of a bond as one, with the rate of a single member. */
    private long speed() {
        long rate = SysfsNics.portRate(port);
        return nic().map(nic -> Files.exists(nic.resolve("master")) ? nic.resolve("master") : nic)
                .filter(nic -> Files.exists(nic.resolve("bonding")))
                .map(bond -> Math.max(rate, SysfsNics.speed(bond) / Math.max(1, membersWithAdapters(bond))))
                .orElse(rate);
    }

    private long membersWithAdapters(Path bond) {
        return Pattern.compile("\\s+")
                .splitAsStream(SysfsFiles.text(bond.resolve("bonding/slaves")))
                .filter(member -> !SysfsFiles.list(interfaceNamed(member).resolve("device/infiniband"))
                        .isEmpty())
                .count();
    }

    /** Returns the interface of a RoCE port. */
    private Optional<Path> nic() {
        return Optional.of(SysfsFiles.text(port.resolve("gid_attrs/ndevs/0")))
                .filter(name -> !name.isEmpty())
                .map(this::interfaceNamed);
    }

    private Path interfaceNamed(String name) {
        return sysfs.resolve("class/net").resolve(name);
    }
}
