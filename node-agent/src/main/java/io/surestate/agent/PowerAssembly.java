package io.surestate.agent;

import io.surestate.agent.core.BootClock;
import io.surestate.agent.core.PowerService;
import io.surestate.agent.device.DeviceWatch;
import io.surestate.agent.power.NodeRating;
import io.surestate.agent.power.PowerEnforcer;
import java.io.IOException;
import java.nio.file.Files;
import org.jspecify.annotations.Nullable;

/** Wires the enforcement of power caps. Without a rating it only restores what an earlier agent has lowered. */
final class PowerAssembly {
    private static final long POLL_MILLIS = 100;

    private PowerAssembly() {}

    static PowerService of(
            @Nullable PowerConfig config,
            PowerEnforcer.Host host,
            DeviceWatch devices,
            BootClock clock,
            AgentThreads threads)
            throws IOException {
        if (config == null && !Files.exists(host.journal())) {
            return PowerService.NONE;
        }
        PowerEnforcer enforcer = new PowerEnforcer(
                host, config == null ? new NodeRating(0, 0, 0) : config.rating(), devices, clock::nowMillis);
        threads.repeatPoll("power", enforcer::sync, POLL_MILLIS);
        return enforcer;
    }
}
