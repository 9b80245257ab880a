package io.surestate.agent;

import static io.surestate.agent.AgentConfig.set;

import io.surestate.agent.discovery.CpuList;
import io.surestate.agent.discovery.EthtoolFeatures;
import io.surestate.agent.discovery.Machine;
import io.surestate.agent.discovery.MemoryLayout;
import io.surestate.agent.discovery.NodeDiscovery;
import io.surestate.agent.discovery.OshiMachine;
import io.surestate.agent.hooks.AttachJournal;
import io.surestate.agent.segment.NodeAddresses;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import io.surestate.manifest.Quantity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/** Finds what the machine offers, apart from the devices that need a tool. */
final class MachineSpec {
    private static final Duration ETHTOOL_LIMIT = Duration.ofSeconds(2);
    private static final int ETHTOOL_BYTES_MAX = 64 << 10;

    private MachineSpec() {}

    /** @param ownMemory the file that remembers the machine's memory without what is pooled */
    static NodeSpec discover(AgentConfig config, Path proc, String hostname, Path ownMemory, AttachJournal attached)
            throws IOException {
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
        Machine machine = OshiMachine.refresh(sysfs, proc, hostname);
        MemoryLayout present = MemoryLayout.read(sysfs, machine.memoryBytes());
        boolean attaches = set(config.hooks()).attach() != null;
        boolean holdsMemory = attached.holdsMemory();
        Program ethtool = new Program(
                "ethtool",
                new Program.Bounds(set(set(config.discovery()).programPath()), ETHTOOL_LIMIT, ETHTOOL_BYTES_MAX));
        return new NodeDiscovery(sysfs, proc, offer)
                .discover(machine, attaches || holdsMemory ? present.own(ownMemory, holdsMemory) : present).toBuilder()
                        .clearNics()
                        .addAllNics(EthtoolFeatures.addTo(machine.nics(), ethtool))
                        .setAttachesPools(attaches)
                        .setAddress(set(config.address()))
                        .addAllAddresses(NodeAddresses.find())
                        .setMasterPorts(set(config.masterPorts()))
                        .build();
    }
}
