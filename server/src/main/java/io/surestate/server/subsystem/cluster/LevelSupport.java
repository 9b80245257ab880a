package io.surestate.server.subsystem.cluster;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.ServerRole;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Whether all servers can go on after the feature level was raised: one that does not support it stops. */
final class LevelSupport {
    private LevelSupport() {}

    /**
     * Why the level cannot be raised, if so.
     *
     * @param servers all that vote, as they answered
     */
    static Optional<Refused> refusal(int level, List<Server> servers) {
        String missing = servers.stream()
                .filter(server -> unreachable(server) || newest(server) < level)
                .map(server -> server.getId()
                        + (unreachable(server)
                                ? " does not answer"
                                : " " + server.getVersion() + " supports " + newest(server)))
                .collect(Collectors.joining(", "));
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(Refused.of(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                        "level: " + level + ", but " + missing + " (expected: supported by every server)"));
    }

    private static boolean unreachable(Server server) {
        return server.getRole() == ServerRole.SERVER_ROLE_UNREACHABLE;
    }

    /** Versions that know only the first level do not report one. */
    private static int newest(Server server) {
        return Math.max(FeatureLevels.FIRST, server.getNewestFeatureLevel());
    }
}
