package io.surestate.api;

import com.google.protobuf.ByteString;
import io.surestate.api.v1.AttestationChallenge;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;

/** The 64 bytes that an agent has its hardware sign, which tie the evidence to one challenge and to the agent's TLS key. */
public final class ReportData {
    public static final int NONCE_BYTES = 32;

    private static final ByteString CONTEXT = ByteString.copyFromUtf8("surestate-attestation-v1");

    private ReportData() {}

    public static byte[] of(AttestationChallenge challenge) {
        return digest(
                "SHA-512",
                CONTEXT.concat(challenge.getNonce())
                        .concat(challenge.getKeySha256())
                        .toByteArray());
    }

    /** How a challenge names a key. */
    public static ByteString keySha256(PublicKey key) {
        return ByteString.copyFrom(digest("SHA-256", key.getEncoded()));
    }

    private static byte[] digest(String algorithm, byte[] input) {
        try {
            return MessageDigest.getInstance(algorithm).digest(input);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
