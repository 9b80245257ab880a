package io.surestate.statemachine.node;

import java.util.regex.Pattern;

/** Says which agents get new tasks: those of the release of the oldest feature level that is served, and later ones. */
public final class AgentVersions {
    public static final String OLDEST_SERVED = "0.8.0";

    private static final Pattern EARLIER = Pattern.compile("0\\.[1-7]\\..*");

    private AgentVersions() {}

    /** Returns whether the agent is served, but knows nothing of what is new in this release. */
    public static boolean isLastRelease(String version) {
        return version.startsWith("0.8.");
    }

    public static boolean isOutdated(String version) {
        return EARLIER.matcher(version).matches();
    }
}
