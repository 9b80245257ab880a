package io.surestate.api;

import io.surestate.api.v1.AttestationPolicy;

/** What servers and clients both need to know about an attestation policy. */
public final class AttestationPolicies {
    private AttestationPolicies() {}

    /** Whether it sets a field that needs feature level 9. */
    public static boolean hasLaunchRules(AttestationPolicy policy) {
        return policy.hasMinLaunchTcb()
                || policy.getRequireAliasCheck()
                || policy.getLaunchMitigationsCount() + policy.getCurrentMitigationsCount() > 0;
    }
}
