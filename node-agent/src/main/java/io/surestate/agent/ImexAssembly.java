package io.surestate.agent;

import static io.surestate.agent.AgentConfig.set;

import io.surestate.agent.cgroup.ControlGroups;
import io.surestate.agent.device.DeviceWatch;
import io.surestate.agent.imex.ImexDaemon;
import io.surestate.agent.imex.ImexDevices;
import io.surestate.agent.imex.ImexStage;
import io.surestate.agent.launch.DriverSettings;
import io.surestate.api.DeviceCondition;
import io.surestate.api.Supernodes;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.NodeSpec;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets the ledger assign this node's IMEX channels, if the agent can create their files and confine tasks to one. */
final class ImexAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(ImexAssembly.class);

    private ImexAssembly() {}

    /** Must be called before the node registers. An operator who ignores the condition manages IMEX in another way. */
    static void start(AgentContext agent, DeviceWatch devices, DriverSettings settings) {
        if (!settings.tools().privileged() || isIgnored(agent.config())) {
            return;
        }
        ImexDevices imex = settings.isolation().imex();
        if (settings.isolation().groups().filter(ControlGroups::guardsDevices).isPresent()) {
            devices.setImexChannels(imex::offeredIn);
        }
        agent.threads()
                .repeat(
                        "imex",
                        () -> createSharedChannel(imex, devices.snapshot().spec()),
                        AgentLimits.DEVICE_LOOK_MILLIS);
    }

    /** Returns the stage, which must be made only once, since this starts the poll that it relies on. */
    static ImexStage stage(AgentContext agent, DriverSettings settings) {
        ImexDevices imex = settings.isolation().imex();
        ImexDaemon daemon = daemon(agent.config());
        if (!isIgnored(agent.config())) {
            Runnable poll = () -> {
                if (imex.exist()) {
                    daemon.refresh();
                }
            };
            poll.run();
            agent.threads().repeat("imex-daemon", poll, AgentLimits.DEVICE_LOOK_MILLIS);
        }
        return new ImexStage(
                imex,
                () -> daemon.awaitsComputeDomain()
                        && !Supernodes.nvlinkDomain(settings.isolation().node().get())
                                .isEmpty());
    }

    static ImexDaemon daemon(AgentConfig config) {
        return new ImexDaemon(AgentContext.PROC, ContainersAssembly.cdiSpecs(config));
    }

    private static boolean isIgnored(AgentConfig config) {
        return set(set(config.discovery()).ignoreConditions()).contains(DeviceCondition.IMEX.conditionName());
    }

    /** If that fails, the node keeps the condition that names the file. */
    private static void createSharedChannel(ImexDevices imex, NodeSpec node) {
        try {
            if (!Supernodes.nvlinkDomain(node).isEmpty() && imex.lacksSharedChannel()) {
                imex.create(0);
            }
        } catch (IOException e) {
            LOG.debug("Cannot create IMEX channel 0: {}", e.toString());
        }
    }
}
