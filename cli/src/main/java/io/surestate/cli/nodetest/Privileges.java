package io.surestate.cli.nodetest;

import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.Role;
import io.surestate.api.v1.WhoAmIRequest;
import io.surestate.command.connect.Session;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.Optional;
import java.util.Set;

/**
 * Says what the caller's test jobs may do on this cluster.
 *
 * @param despiteCordon the nodes that the caller wants tested even if they are cordoned
 */
record Privileges(int featureLevel, boolean admin, Set<String> despiteCordon) {
    static Privileges of(Session session, Set<String> despiteCordon) {
        int level = session.status().getMeta().getFeatureLevel();
        return new Privileges(
                level,
                level >= FeatureLevels.JOB_CLASSES
                        && session.call(AccessGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance())
                                        .getIdentity()
                                        .getRole()
                                == Role.ROLE_ADMIN,
                despiteCordon);
    }

    /** Returns what the caller lacks to test this node if it is cordoned. */
    Optional<String> missingForCordon(String node) {
        if (featureLevel < FeatureLevels.IGNORED_CORDONS) {
            return Optional.of(
                    "feature level " + FeatureLevels.IGNORED_CORDONS + ", while the cluster has " + featureLevel);
        }
        if (!admin) {
            return Optional.of("the role admin");
        }
        return despiteCordon.contains(node) ? Optional.empty() : Optional.of("--include-cordoned");
    }
}
