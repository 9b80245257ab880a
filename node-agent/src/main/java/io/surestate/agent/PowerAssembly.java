package io.surestate.agent;

import io.surestate.agent.core.AgentIdentity;
import io.surestate.agent.core.BootClock;
import io.surestate.agent.core.PowerCaps;
import io.surestate.agent.device.DeviceWatch;
import io.surestate.agent.power.NodeRating;
import io.surestate.agent.power.PowerEnforcer;
import java.io.IOException;
import java.nio.file.Files;

/** Wires the enforcement of power caps. Without a rating it only restores what an earlier agent has lowered. */
final class PowerAssembly {
    private static final long POLL_MILLIS = 100;

    private PowerAssembly() {}

    static PowerCaps of(AgentContext agent, AgentIdentity identity, DeviceWatch devices, BootClock clock)
            throws IOException {
        PowerConfig config = agent.config().power();
        PowerEnforcer.Host host = new PowerEnforcer.Host(
                agent.program("nvidia-smi"), agent.sysfs(), agent.data("power-limits"), identity.bootId());
        if (config == null && !Files.exists(host.journal())) {
            return PowerCaps.NONE;
        }
        PowerEnforcer enforcer = new PowerEnforcer(
                host, config == null ? new NodeRating(0, 0, 0) : config.rating(), devices, clock::nowMillis);
        agent.threads().repeatPoll("power", enforcer::sync, POLL_MILLIS);
        return enforcer;
    }
}
