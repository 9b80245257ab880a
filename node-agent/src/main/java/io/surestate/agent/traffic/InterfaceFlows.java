package io.surestate.agent.traffic;

import io.surestate.agent.discovery.SysfsNics;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads the counters of a network interface, which with most drivers leave out RDMA. Stateless. */
final class InterfaceFlows {
    private InterfaceFlows() {}

    /** Returns none if the interface is down or has no known speed. */
    static List<Flow> read(Path nic) {
        long speed = SysfsNics.speed(nic);
        List<Flow> flows = new ArrayList<>();
        for (String counter : speed > 0 ? List.of("rx_bytes", "tx_bytes") : List.<String>of()) {
            Path file = nic.resolve("statistics").resolve(counter);
            CounterFiles.read(file)
                    .ifPresent(count -> flows.add(new Flow(file.toString(), file.toString(), count, 1, speed)));
        }
        return flows;
    }
}
