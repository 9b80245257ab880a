package io.surestate.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Tokens with which a task acts on its own job, as MPI launchers do, and on the children of that job. The agent signs them
 * with a key that only it and the leader's memory hold.
 */
public final class JobTokens {
    public static final String PREFIX = "ssj_";
    public static final int KEY_BYTES = 32;

    /** This variable is set in the tasks of a job that may submit jobs. Clients then prefer its token to the account's own credentials. */
    public static final String CHILDREN_VARIABLE = "SURESTATE_MAX_CHILDREN";

    private static final String HMAC = "HmacSHA256";

    private JobTokens() {}

    /** Returns {@code ssj_SIGNATURE/NODE/JOB_UID}. */
    public static String issue(byte[] key, String node, String jobUid) {
        String subject = "/" + node + "/" + jobUid;
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(key, HMAC));
            return PREFIX + HexFormat.of().formatHex(mac.doFinal(subject.getBytes(UTF_8))) + subject;
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every JDK has " + HMAC, missing);
        }
    }
}
