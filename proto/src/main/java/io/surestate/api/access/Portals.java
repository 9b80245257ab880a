package io.surestate.api.access;

import java.util.Map;

/**
 * Names the people for whom portals act. Such a principal is {@code portal:NAME:PERSON}. No credential and no Unix account has that
 * name, so a portal gets nothing of what the person has elsewhere.
 */
public final class Portals {
    /** As an account in an agent's mapping, this stands for the account that is named like the person. */
    public static final String OWN_ACCOUNT = "*";

    private static final String PREFIX = "portal:";

    private Portals() {}

    /** Returns the principal of a person at a portal. The person's name has no colon. */
    public static String principal(String portal, String person) {
        return PREFIX + portal + ":" + person;
    }

    /** Returns the person in a principal, or the empty string. */
    public static String person(String principal) {
        return isOfPerson(principal) ? principal.substring(principal.lastIndexOf(':') + 1) : "";
    }

    /** Returns the principal that has the credential: the portal of a person, or else the given one. The servers' limits apply to it. */
    public static String credentialHolder(String principal) {
        return isOfPerson(principal) ? principal.substring(PREFIX.length(), principal.lastIndexOf(':')) : principal;
    }

    private static boolean isOfPerson(String principal) {
        return principal.startsWith(PREFIX) && principal.lastIndexOf(':') > PREFIX.length();
    }

    /** Returns whether an agent's mapping lets this principal run as the account that is named like its person. */
    public static boolean hasOwnAccount(Map<String, String> accounts, String principal) {
        return isOfPerson(principal)
                && OWN_ACCOUNT.equals(accounts.getOrDefault(
                        principal, accounts.get(principal(credentialHolder(principal), OWN_ACCOUNT))));
    }

    /** Returns the principal whose account this one gets otherwise: itself if the mapping names it, or else its portal. */
    public static String accountHolder(Map<String, String> accounts, String principal) {
        return accounts.containsKey(principal) ? principal : credentialHolder(principal);
    }
}
