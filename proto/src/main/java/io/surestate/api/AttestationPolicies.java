package io.surestate.api;

import io.surestate.api.v1.AttestationPolicy;

/** What servers and clients both need to know about an attestation policy. */
public final class AttestationPolicies {
    private AttestationPolicies() {}

    /** Returns whether it has rules for the launch of a guest. */
    public static boolean hasLaunchRules(AttestationPolicy policy) {
        return policy.hasMinLaunchTcb()
                || policy.getRequireAliasCheck()
                || policy.getLaunchMitigationsCount() + policy.getCurrentMitigationsCount() > 0;
    }
}
