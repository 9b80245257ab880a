package io.surestate.cli.nodetest;

import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.Role;
import io.surestate.api.v1.WhoAmIRequest;
import io.surestate.command.connect.Session;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.Optional;

/** Says what the caller's test jobs may do on this cluster. */
record Privileges(int featureLevel, boolean admin) {
    static Privileges of(Session session) {
        int level = session.status().getMeta().getFeatureLevel();
        return new Privileges(
                level,
                level >= FeatureLevels.JOB_CLASSES
                        && session.call(AccessGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance())
                                        .getIdentity()
                                        .getRole()
                                == Role.ROLE_ADMIN);
    }

    /** Returns what the caller lacks to test a cordoned node. */
    Optional<String> missingForCordons() {
        if (featureLevel < FeatureLevels.IGNORED_CORDONS) {
            return Optional.of(
                    "feature level " + FeatureLevels.IGNORED_CORDONS + ", while the cluster has " + featureLevel);
        }
        return admin ? Optional.empty() : Optional.of("the role admin");
    }
}
