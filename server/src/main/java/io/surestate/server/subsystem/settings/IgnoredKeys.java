package io.surestate.server.subsystem.settings;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.Settings;
import io.surestate.manifest.Quantity;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the keys of a server's configuration file that only a new cluster reads, and that differ from this one. */
final class IgnoredKeys {
    private IgnoredKeys() {}

    /** One message each. A key that has its default may not be in the file at all, and is not reported. */
    static List<String> ofSettings(Settings configured, Settings effective) {
        return Stream.of(
                        key(
                                "lease",
                                configured.getLeaseMillis(),
                                effective.getLeaseMillis(),
                                NodeLimits.LEASE_MILLIS_DEFAULT),
                        key(
                                "leaseMargin",
                                configured.getLeaseMarginMillis(),
                                effective.getLeaseMarginMillis(),
                                NodeLimits.LEASE_MARGIN_MILLIS_DEFAULT),
                        key(
                                "heartbeat",
                                configured.getHeartbeatMillis(),
                                effective.getHeartbeatMillis(),
                                NodeLimits.HEARTBEAT_MILLIS_DEFAULT),
                        key(
                                "reserveAfter",
                                configured.getKeepRoomAfterMillis(),
                                effective.getKeepRoomAfterMillis(),
                                SchedulingLimits.RESERVE_AFTER_MILLIS_DEFAULT),
                        key(
                                "holdDown",
                                configured.getHoldDownMillis(),
                                effective.getHoldDownMillis(),
                                NodeLimits.HOLD_DOWN_MILLIS_DEFAULT))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<String> key(String name, long configured, long effective, long byDefault) {
        return configured == effective || configured == byDefault
                ? Optional.empty()
                : Optional.of("Configuration key " + name + ": " + Quantity.formatDuration(configured)
                        + " has no effect: the cluster's setting is " + Quantity.formatDuration(effective)
                        + ". Change it with ssctl apply, and remove the key");
    }

    static List<String> ofServers(List<String> configured, List<String> members) {
        return configured.stream()
                .filter(id -> !members.contains(id))
                .map(id -> "Configuration key servers: the entry " + id
                        + " has no effect: it is not a member. Add it with ssctl server add, or remove the entry")
                .toList();
    }
}
