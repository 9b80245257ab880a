package io.surestate.operator.spec;

import io.surestate.operator.crd.Problem;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A version that the operator can run.
 *
 * @param featureLevel the newest that its servers support
 */
public record Release(String version, int featureLevel) {
    /** Oldest first. 0.1.0 is absent because it has no TLS. */
    public static final List<Release> KNOWN =
            List.of(new Release("0.2.0", 7), new Release("0.3.0", 8), new Release("0.4.0", 9));

    private static final int SECRETS_LEVEL = 8;

    /** The release of this version; a {@link Problem} if there is none. */
    public static Release of(String version) {
        return KNOWN.stream()
                .filter(release -> release.version.equals(version))
                .findFirst()
                .orElseThrow(() -> new Problem(
                        "UnknownVersion",
                        "spec.version: " + version + " (expected: " + supporting(0)
                                + "). For a newer version, upgrade the operator first."));
    }

    /** A {@link Problem} if its servers could not open the data of a cluster at this level. */
    public void requireSupports(int clusterLevel) {
        if (featureLevel < clusterLevel) {
            throw new Problem(
                    "DowngradeRefused",
                    "spec.version: " + version + " cannot open data of feature level " + clusterLevel
                            + ", and a level cannot be lowered. Set spec.version to " + supporting(clusterLevel) + ".");
        }
    }

    /** Whether its servers know the key {@code secretKeyFile}. */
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
