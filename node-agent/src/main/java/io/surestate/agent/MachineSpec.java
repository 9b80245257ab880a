package io.surestate.agent;

import static io.surestate.agent.AgentConfig.set;

import io.surestate.agent.discovery.CpuList;
import io.surestate.agent.discovery.NodeDiscovery;
import io.surestate.agent.discovery.OshiMachine;
import io.surestate.agent.segment.NodeAddresses;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.NodeSpec;
import io.surestate.manifest.Quantity;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/** Finds what the machine offers, apart from the devices that need a tool. */
final class MachineSpec {
    private MachineSpec() {}

    static NodeSpec discover(AgentConfig config, Path proc, String hostname) {
        AgentConfig.Offered offered = set(config.resources());
        String memory = set(offered.memory());
        List<Domain> domains = set(config.domains()).stream()
                .map(domain -> Domain.newBuilder()
                        .setLevel(set(domain.level()))
                        .setName(set(domain.name()))
                        .build())
                .toList();
        NodeDiscovery.Offer offer = new NodeDiscovery.Offer(
                CpuList.parse("resources.cores", set(offered.cores())),
                memory.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Quantity.bytes("resources.memory", memory)),
                set(config.labels()),
                domains);
        Path sysfs = Path.of(set(config.sysfsRoot()));
        return new NodeDiscovery(sysfs, proc, offer)
                .discover(OshiMachine.refresh(sysfs, proc, hostname)).toBuilder()
                        .setAddress(set(config.address()))
                        .addAllAddresses(NodeAddresses.find())
                        .setMasterPorts(set(config.masterPorts()))
                        .build();
    }
}
