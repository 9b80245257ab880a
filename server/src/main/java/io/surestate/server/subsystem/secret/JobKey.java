package io.surestate.server.subsystem.secret;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** The key for the commands, variables and output of jobs, which is derived from one line of the key file. Immutable. */
final class JobKey {
    private final String id;
    private final byte[] material;
    private final byte[] encryption;
    private final byte[] nonces;
    private final byte[] fingerprints;

    JobKey(String id, byte[] material) {
        this.id = id;
        this.material = material.clone();
        this.encryption = Ciphers.derive(material, "encryption");
        this.nonces = Ciphers.derive(material, "nonce");
        this.fingerprints = Ciphers.derive(material, "fingerprint");
    }

    /** Returns the id of its line in the key file. */
    String id() {
        return id;
    }

    ByteString material() {
        return ByteString.copyFrom(material);
    }

    /**
     * The nonce is a keyed hash of all arguments. So the equal jobs of one owner stay equal, which the scheduler's caches rely on, and
     * nobody can confirm a guess at another's job by submitting it.
     */
    ByteString encrypt(String context, String owner, byte[] plain) {
        byte[] scope = (context + "\0" + owner.length() + "\0" + owner).getBytes(StandardCharsets.UTF_8);
        return Ciphers.encrypt(encryption, Ciphers.hmac(nonces, scope, plain), context, plain);
    }

    Optional<byte[]> decrypt(String context, ByteString ciphertext) {
        return Ciphers.decrypt(encryption, context, ciphertext);
    }

    /** Returns a hash of the same length, against which a reader of the log cannot test guesses. */
    ByteString fingerprint(ByteString plainHash) {
        return ByteString.copyFrom(Ciphers.hmac(fingerprints, plainHash.toByteArray()), 0, plainHash.size());
    }
}
