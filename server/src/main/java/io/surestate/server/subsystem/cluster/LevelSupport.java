package io.surestate.server.subsystem.cluster;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.ServerRole;
import io.surestate.server.error.Refused;
import java.util.List;
import java.util.Optional;

/** Whether all servers can go on after the feature level was raised: one that does not support it stops. */
final class LevelSupport {
    private LevelSupport() {}

    /**
     * Why the level cannot be raised, if so.
     *
     * @param servers all that vote, as they answered
     */
    static Optional<Refused> refusal(int level, List<Server> servers) {
        return missing(level, servers)
                .map(missing -> Refused.of(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                        "level: " + level + ", but " + missing + " (expected: supported by every server)"));
    }

    /**
     * Returns why the leader must not raise the level unasked. A minority that does not answer is no obstacle, because a cluster
     * that serves no client could not remove it.
     */
    static Optional<String> obstacleToMajority(int level, List<Server> servers) {
        List<Server> answering =
                servers.stream().filter(server -> !unreachable(server)).toList();
        return missing(level, 2 * answering.size() > servers.size() ? answering : servers);
    }

    private static Optional<String> missing(int level, List<Server> servers) {
        return servers.stream()
                .filter(server -> unreachable(server) || server.getNewestFeatureLevel() < level)
                .map(server -> server.getId()
                        + (unreachable(server)
                                ? " does not answer"
                                : " " + server.getVersion() + " supports " + server.getNewestFeatureLevel()))
                .reduce((first, second) -> first + ", " + second);
    }

    private static boolean unreachable(Server server) {
        return server.getRole() == ServerRole.SERVER_ROLE_UNREACHABLE;
    }
}
