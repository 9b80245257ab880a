package io.surestate.operator.spec;

import io.surestate.operator.crd.Problem;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Describes a version that the operator can run.
 *
 * @param featureLevel the newest that its servers support
 */
public record Release(String version, int featureLevel) {
    /** The oldest release comes first. */
    public static final List<Release> KNOWN = List.of(new Release("0.8.0", 13), new Release("0.9.0", 14));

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

    /** Throws a {@link Problem} if its servers could not replace those of a cluster at this level, where 0 is unknown. */
    public void requireSupports(int clusterLevel) {
        if (featureLevel < clusterLevel) {
            throw new Problem(
                    "DowngradeRefused",
                    "spec.version: " + version + " cannot open data of feature level " + clusterLevel
                            + ", and a level cannot be lowered. Set spec.version to " + supporting(clusterLevel) + ".");
        }
        Release oldest = KNOWN.get(0);
        if (clusterLevel != 0 && clusterLevel < oldest.featureLevel && !equals(oldest)) {
            throw new Problem(
                    "UpgradeRefused",
                    "spec.version: " + version + " serves no client at feature level " + clusterLevel
                            + ". First set spec.version to " + oldest.version + ", and let the level rise.");
        }
    }

    private static String supporting(int level) {
        return KNOWN.stream()
                .filter(release -> release.featureLevel >= level)
                .map(Release::version)
                .collect(Collectors.joining(" or "));
    }
}
