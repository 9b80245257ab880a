package io.surestate.cli.nodetest;

import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.Role;
import io.surestate.api.v1.WhoAmIRequest;
import io.surestate.command.connect.Session;
import java.util.Optional;
import java.util.Set;

/**
 * Says what the caller's test jobs may do on this cluster.
 *
 * @param despiteCordon the nodes that the caller wants tested even if they are cordoned
 */
record Privileges(boolean admin, Set<String> despiteCordon) {
    static Privileges of(Session session, Set<String> despiteCordon) {
        return new Privileges(
                session.call(AccessGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance())
                                .getIdentity()
                                .getRole()
                        == Role.ROLE_ADMIN,
                despiteCordon);
    }

    /** Returns what the caller lacks to test this node if it is cordoned. */
    Optional<String> missingForCordon(String node) {
        if (!admin) {
            return Optional.of("the role admin");
        }
        return despiteCordon.contains(node) ? Optional.empty() : Optional.of("--include-cordoned");
    }
}
