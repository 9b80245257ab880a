package io.surestate.command.input;

import java.util.regex.Pattern;

/** Keeps tokens for the cluster out of a job's variables, which everyone who can read the job sees. */
public final class ClusterTokens {
    private static final Pattern SURESTATE_TOKEN = Pattern.compile("ss[tj]_\\p{XDigit}{16}");

    private ClusterTokens() {}

    /** Returns the value, unless it holds a token for the cluster. */
    public static String checked(String option, String name, String value, Submitter submitter) {
        if (occurIn(value, submitter)) {
            throw Values.bad(
                    option,
                    name,
                    "no Surestate token, because everyone who can read the job would see it; use a token file");
        }
        return value;
    }

    public static boolean occurIn(String value, Submitter submitter) {
        String own = submitter.environment().getOrDefault("SSCTL_TOKEN", "").strip();
        return (!own.isEmpty() && value.contains(own))
                || SURESTATE_TOKEN.matcher(value).find();
    }
}
