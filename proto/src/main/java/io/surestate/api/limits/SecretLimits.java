package io.surestate.api.limits;

/** Bounds of secrets. */
public final class SecretLimits {
    public static final int SECRETS_MAX = 10_000;
    public static final int SECRETS_PER_TENANT_MAX = 500;
    public static final int KEYS_MAX = 64;

    /** Of all values of one secret. */
    public static final int SECRET_BYTES_MAX = 64 << 10;

    /** Of a group or an init container. */
    public static final int REFERENCES_MAX = 64;

    /** Of all values that one task gets. */
    public static final int TASK_BYTES_MAX = 1 << 20;

    /** In the servers' key file. */
    public static final int ENCRYPTION_KEYS_MAX = 64;

    private SecretLimits() {}
}
