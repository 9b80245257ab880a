package io.surestate.api.limits;

/** Limits of attestation policies, evidence and verdicts. */
public final class AttestationLimits {
    public static final int POLICIES_MAX = 16;
    public static final int MEASUREMENTS_MAX = 256;
    public static final int ROOTS_CHARS_MAX = 32 << 10;
    /** Of a policy, and of one piece of evidence. */
    public static final int COLLATERAL_CHARS_MAX = 256 << 10;
    /** Of a report or a quote, and of a certificate table. */
    public static final int REPORT_BYTES_MAX = 32 << 10;
    /** Certificates, revocation lists and documents that come with one piece of evidence. */
    public static final int EVIDENCE_ITEMS_MAX = 32;

    public static final int REASON_CHARS_MAX = 600;

    public static final long VALIDITY_MILLIS_MIN = 5 * 60_000;
    public static final long VALIDITY_MILLIS_DEFAULT = 3_600_000;
    public static final long VALIDITY_MILLIS_MAX = 24 * 3_600_000;
    /** How long trusted tasks go on running under a suspended verdict. Apply uses it, so it is frozen. */
    public static final long SUSPENSION_MILLIS_MAX = 5 * 60_000;

    /** How long an agent's program may take. */
    public static final long PROGRAM_MILLIS_MAX = 30_000;
    /** How long a nonce is good. */
    public static final long CHALLENGE_MILLIS_MAX = 60_000;
    /** The pause after an attempt that failed, and the least pause before a renewal. */
    public static final long RETRY_MILLIS = 30_000;

    private AttestationLimits() {}
}
