package io.surestate.agent.rdma;

import io.surestate.agent.discovery.SysfsFiles;
import io.surestate.agent.discovery.SysfsNics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One reading of an RDMA port. Source: Linux, Documentation/ABI/stable/sysfs-class-infiniband.
 *
 * @param state such as {@code ACTIVE}, {@code INIT} or {@code DOWN}
 * @param bitsPerSecond 0 = unknown
 * @param model equal for ports that should have the same rate
 * @param optional whether it may vanish from a healthy node: a virtual function may be given to a container, and an operator adds and
 *     deletes the devices that manage planes
 * @param errors those of its error counters that the driver has, by name
 */
public record RdmaPort(
        String adapter,
        String number,
        String state,
        long bitsPerSecond,
        String model,
        boolean optional,
        Map<String, Long> errors) {
    private static final String LINK_DOWNED = "link_downed";

    /** InfiniBand's own, then those of the drivers mlx5 and rxe. */
    private static final List<String> COUNTERS = List.of(
            "counters/" + LINK_DOWNED,
            "counters/link_error_recovery",
            "counters/symbol_error",
            "counters/port_rcv_errors",
            "counters/port_rcv_remote_physical_errors",
            "counters/port_xmit_discards",
            "counters/local_link_integrity_errors",
            "counters/excessive_buffer_overrun_errors",
            "hw_counters/local_ack_timeout_err",
            "hw_counters/packet_seq_err",
            "hw_counters/out_of_sequence",
            "hw_counters/" + LINK_DOWNED,
            "hw_counters/retry_exceeded_err");

    /** Reads a port. It may block, as drivers ask the firmware. */
    static RdmaPort read(Path adapter, Path port, boolean plane) {
        Map<String, Long> errors = new TreeMap<>();
        for (String counter : COUNTERS) {
            long count = SysfsFiles.number(port.resolve(counter), -1);
            if (count >= 0) {
                errors.putIfAbsent(counter.substring(counter.indexOf('/') + 1), count);
            }
        }
        return new RdmaPort(
                String.valueOf(adapter.getFileName()),
                String.valueOf(port.getFileName()),
                SysfsFiles.text(port.resolve("state")).replaceFirst("^[0-9]+: ", ""),
                SysfsNics.portRate(port),
                String.join(
                        "/",
                        SysfsFiles.text(adapter.resolve("device/device")),
                        SysfsFiles.text(adapter.resolve("board_id")),
                        SysfsFiles.text(port.resolve("link_layer")),
                        plane ? "plane" : "port"),
                plane || Files.exists(adapter.resolve("device/physfn")),
                Collections.unmodifiableMap(errors));
    }

    /** As NCCL and UCX write it, such as {@code mlx5_0:1}. */
    String name() {
        return adapter + ":" + number;
    }

    /** Whether it can carry traffic. */
    public boolean isActive() {
        return state.equals("ACTIVE");
    }

    /** How often the driver has seen its link go down; -1 = unknown. */
    long linkDowns() {
        return errors.getOrDefault(LINK_DOWNED, -1L);
    }
}
