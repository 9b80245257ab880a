package io.surestate.api.limits;

/** Limits of tokens, revocations and members. */
public interface AccessLimits {
    /** Stored tokens and revocations; their list fits one message. */
    int TOKENS_MAX = 5_000;

    /** Beyond {@link #TOKENS_MAX}, so that a full table does not prevent a revocation. */
    int REVOCATIONS_RESERVED = 1_000;

    long TOKEN_TTL_MILLIS_MIN = 1_000;

    long TOKEN_TTL_MILLIS_DEFAULT = 90L * 24 * 3_600_000;

    long TOKEN_TTL_MILLIS_MAX = 3_650L * 24 * 3_600_000;

    /** Groups, and likewise accounts, that a tenant or the list of operators names. */
    int MEMBERS_MAX = 1_000;

    /** Objects of the kind {@code user}. */
    int USERS_MAX = 20_000;
}
