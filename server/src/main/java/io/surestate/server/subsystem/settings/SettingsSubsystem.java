package io.surestate.server.subsystem.settings;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Settings;
import io.surestate.manifest.Quantity;
import io.surestate.server.controller.Controller;
import io.surestate.server.replication.log.Voter;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts changed settings into effect, and reports the keys of the configuration file that the cluster ignores.
 *
 * @param configured the settings in the configuration file
 * @param servers the ids in its list of servers
 */
public record SettingsSubsystem(
        ServerContext server, Settings configured, List<String> servers, Duration electionTimeout)
        implements Subsystem {
    private static final Logger LOG = LoggerFactory.getLogger(SettingsSubsystem.class);
    private static final long RETRY_MILLIS = 1_000;

    @Override
    public List<Controller> controllers() {
        return List.of(new SettingsController(server.controllers()));
    }

    @Override
    public Optional<String> problem(ConfigResource resource) {
        long leaseMin = NodeLimits.LEASE_ELECTIONS_MIN * electionTimeout.toMillis();
        return resource.hasSettings() && resource.getSettings().getLeaseMillis() < leaseMin
                ? Optional.of("lease: "
                        + Quantity.formatDuration(resource.getSettings().getLeaseMillis()) + " (expected: at least "
                        + Quantity.formatDuration(leaseMin) + ", " + NodeLimits.LEASE_ELECTIONS_MIN
                        + " times electionTimeout, so that it outlasts an election)")
                : Optional.empty();
    }

    /** Waits for a current state, since a server that replays its log passes older settings. */
    @Override
    public void start() {
        CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, server.threads()::onLeaderLoop)
                .execute(() -> {
                    if (!server.controllers().views().newest().state().initialised()) {
                        start();
                        return;
                    }
                    server.api().reads().linearizable().whenComplete((view, failure) -> {
                        if (failure == null) {
                            report(view.state().meta().getSettings());
                        } else {
                            start();
                        }
                    });
                });
    }

    private void report(Settings effective) {
        LOG.info(
                "Cluster settings: lease={} leaseMargin={} heartbeat={} reserveAfter={} holdDown={}",
                Quantity.formatDuration(effective.getLeaseMillis()),
                Quantity.formatDuration(effective.getLeaseMarginMillis()),
                Quantity.formatDuration(effective.getHeartbeatMillis()),
                Quantity.formatDuration(effective.getKeepRoomAfterMillis()),
                Quantity.formatDuration(effective.getHoldDownMillis()));
        List<String> others =
                servers.stream().filter(id -> !id.equals(server.serverId())).toList();
        IgnoredKeys.ofSettings(configured, effective).forEach(LOG::warn);
        IgnoredKeys.ofServers(
                        others, server.log().voters().stream().map(Voter::id).toList())
                .forEach(LOG::warn);
    }
}
