package io.surestate.operator.spec;

import io.surestate.api.AttestationPolicies;
import io.surestate.api.NodePools;
import io.surestate.api.v1.ConfigResource;
import io.surestate.operator.crd.Problem;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;

/**
 * Describes a version that the operator can run.
 *
 * @param featureLevel the newest that its servers support
 */
public record Release(String version, int featureLevel) {
    /** The oldest release comes first. 0.1.0 is absent because it has no TLS. */
    public static final List<Release> KNOWN = List.of(
            new Release("0.2.0", 7),
            new Release("0.3.0", 8),
            new Release("0.4.0", 9),
            new Release("0.5.0", 10),
            new Release("0.6.0", 11),
            new Release("0.7.0", 12),
            new Release("0.8.0", 13));

    private static final int SECRETS_LEVEL = 8;
    private static final int SNP_LAUNCH_RULES_LEVEL = 9;
    private static final int MEMBERS_LEVEL = 10;
    private static final int EXTENDED_TEMPLATE_LEVEL = 9;

    /** Returns the release of this version, or throws a {@link Problem} if there is none. */
    public static Release of(String version) {
        return KNOWN.stream()
                .filter(release -> release.version.equals(version))
                .findFirst()
                .orElseThrow(() -> new Problem(
                        "UnknownVersion",
                        "spec.version: " + version + " (expected: " + supporting(0)
                                + "). For a newer version, upgrade the operator first."));
    }

    /** Throws a {@link Problem} if its servers could not open the data of a cluster at this level. */
    public void requireSupports(int clusterLevel) {
        if (featureLevel < clusterLevel) {
            throw new Problem(
                    "DowngradeRefused",
                    "spec.version: " + version + " cannot open data of feature level " + clusterLevel
                            + ", and a level cannot be lowered. Set spec.version to " + supporting(clusterLevel) + ".");
        }
    }

    /** Throws a {@link Problem} if a server of a cluster at this level could drop a field of the object, and report success. */
    public static void requireKnownFields(ConfigResource object, IntSupplier clusterLevel) {
        if (AttestationPolicies.hasLaunchRules(object.getAttestation())
                && clusterLevel.getAsInt() < SNP_LAUNCH_RULES_LEVEL) {
            throw new Problem(
                    "Refused",
                    "minLaunchTcb, requireAliasCheck and mitigations need feature level " + SNP_LAUNCH_RULES_LEVEL
                            + ". Upgrade the cluster to " + supporting(SNP_LAUNCH_RULES_LEVEL) + ".");
        }
        if (object.getTenant().hasMembers() && clusterLevel.getAsInt() < MEMBERS_LEVEL) {
            throw new Problem(
                    "Refused",
                    "members need feature level " + MEMBERS_LEVEL + ". Upgrade the cluster to "
                            + supporting(MEMBERS_LEVEL) + ".");
        }
        if (NodePools.hasExtendedTemplate(object.getPool()) && clusterLevel.getAsInt() < EXTENDED_TEMPLATE_LEVEL) {
            throw new Problem(
                    "Refused",
                    "A template with power, domains, attachesPools or attested needs feature level "
                            + EXTENDED_TEMPLATE_LEVEL + ". Upgrade the cluster to "
                            + supporting(EXTENDED_TEMPLATE_LEVEL) + ".");
        }
    }

    /** Returns whether its servers know the key {@code secretKeyFile}. */
    public boolean hasSecrets() {
        return featureLevel >= SECRETS_LEVEL;
    }

    private static String supporting(int level) {
        return KNOWN.stream()
                .filter(release -> release.featureLevel >= level)
                .map(Release::version)
                .collect(Collectors.joining(" or "));
    }
}
