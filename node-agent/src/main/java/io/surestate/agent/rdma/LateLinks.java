package io.surestate.agent.rdma;

import io.surestate.agent.discovery.SysfsNics;
import io.surestate.api.v1.NodeSpec;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Raises the speed of a NIC whose RDMA link comes up, or trains faster, after the agent has started. It lowers none, since tasks may hold
 * that bandwidth and a condition reports the loss. Not thread-safe.
 */
public final class LateLinks {
    private final Path sysfs;
    private final Map<String, Long> fastestByPort = new HashMap<>();

    public LateLinks(Path sysfs) {
        this.sysfs = sysfs;
    }

    /** Takes a poll of the ports. If one is faster than ever, it reads the NICs, and returns what gives a node their speeds. */
    public Optional<UnaryOperator<NodeSpec>> follow(List<RdmaPort> ports) {
        boolean faster = false;
        for (RdmaPort port : ports) {
            if (port.isActive() && port.bitsPerSecond() > fastestByPort.getOrDefault(port.name(), 0L)) {
                fastestByPort.put(port.name(), port.bitsPerSecond());
                faster = true;
            }
        }
        if (!faster) {
            return Optional.empty();
        }
        Map<String, Long> speeds = new HashMap<>();
        SysfsNics.read(sysfs).forEach(nic -> speeds.put(nic.getName(), nic.getBitsPerSecond()));
        return Optional.of(node -> {
            NodeSpec.Builder raised = node.toBuilder();
            raised.getNicsBuilderList()
                    .forEach(nic -> nic.setBitsPerSecond(
                            Math.max(nic.getBitsPerSecond(), speeds.getOrDefault(nic.getName(), 0L))));
            return raised.build();
        });
    }
}
