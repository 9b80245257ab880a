package io.surestate.server.federation;

import io.surestate.api.Names;
import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Region;
import io.surestate.api.v1.Role;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.query.RegionTable;
import io.surestate.tls.CertifiedKey;
import io.surestate.tls.Pem;
import io.surestate.tls.ServerSignatures;
import io.surestate.tls.TlsException;

/**
 * The bearer tokens of peer regions: {@code ssr_ORIGIN:DESTINATION:EXPIRY:CHAIN:SIGNATURE}, signed with a server's TLS
 * key. A peer's authority thus never enters the trust store, where its certificates could claim roles here.
 */
public final class RegionTokens {
    public static final String PREFIX = "ssr_";

    /** Also the difference between the regions' clocks that is tolerated. */
    private static final long VALID_MILLIS = 600_000;

    private RegionTokens() {}

    static String issue(CertifiedKey server, String origin, String destination, long nowMillis) {
        String claims = PREFIX + origin + ":" + destination + ":" + (nowMillis + VALID_MILLIS);
        return claims + ":" + ServerSignatures.sign(server, claims);
    }

    /** Throws {@link Refused} unless a registered peer has signed the token for this region. */
    public static Identity identify(ClusterState state, String token, long nowMillis) {
        String[] parts = token.substring(PREFIX.length()).split(":", 4);
        if (parts.length < 4 || !parts[2].matches("[0-9]{1,18}")) {
            throw refusal("region token: malformed (expected: one of a server)");
        }
        if (Long.parseLong(parts[2]) <= nowMillis) {
            throw refusal("region token: expired (expected: clocks that differ by less than ten minutes)");
        }
        Region origin = requirePeer(state, parts[0], parts[1]);
        try {
            ServerSignatures.verify(
                    parts[3],
                    token.substring(0, token.length() - parts[3].length() - 1),
                    Pem.certificates("authority", origin.getAuthority()));
        } catch (TlsException invalid) {
            throw refusal("certificate of region " + origin.getName() + ": " + invalid.getMessage()
                    + " (expected: one of the authority that region " + parts[1] + " has registered for it)");
        }
        return Identity.newBuilder()
                .setPrincipal("region:" + origin.getName())
                .setRole(Role.ROLE_VIEWER)
                .setMethod(AuthMethod.AUTH_METHOD_REGION)
                .setCredentialId(origin.getName())
                .build();
    }

    /** The calling region, if it is registered and has reached the region that it meant to. */
    public static Region requirePeer(ClusterState state, String origin, String destination) {
        if (RegionTable.local(state)
                .filter(local -> local.getName().equals(destination))
                .isEmpty()) {
            throw refusal(Names.message(
                    "destination", destination, "the name of the local region of the cluster at this address"));
        }
        return RegionTable.peer(state, origin)
                .orElseThrow(() -> refusal(
                        Names.message("origin", origin, "a peer that region " + destination + " has registered")));
    }

    /** Whether the region of a caller is no longer registered. */
    public static boolean isRevoked(ClusterState state, Identity peer) {
        return RegionTable.peer(state, peer.getCredentialId()).isEmpty();
    }

    private static Refused refusal(String message) {
        return Refused.of(ErrorCode.ERROR_CODE_UNAUTHENTICATED, message);
    }
}
