package io.surestate.server.subsystem.secret;

import static io.surestate.server.subsystem.secret.Ciphers.derive;

import com.google.protobuf.ByteString;
import io.surestate.api.limits.SecretLimits;
import io.surestate.api.v1.Secret;
import io.surestate.api.v1.SecretValues;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The keys of a key file. The first encrypts, and all decrypt. Immutable. */
final class Keyring {
    private static final int KEY_BYTES = 32;
    private static final int ID_BYTES = 4;
    private static final int FINGERPRINT_BYTES = 16;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** By id, in the file's order. */
    private final Map<String, byte[]> keys;

    private final Map<String, JobKey> jobKeys = new LinkedHashMap<>();

    private Keyring(Map<String, byte[]> keys) {
        this.keys = keys;
        keys.forEach((id, key) -> jobKeys.put(id, new JobKey(id, derive(key, "jobs"))));
    }

    /** @throws IllegalArgumentException with a message that shows nothing of the text */
    static Keyring parse(String text) {
        Map<String, byte[]> keys = new LinkedHashMap<>();
        List<String> lines = text.lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            if (!line.matches("[A-Za-z0-9+/]{43}=")) {
                throw new IllegalArgumentException("line " + (i + 1) + " is no key (expected: " + KEY_BYTES
                        + " random bytes in base64, as from openssl rand -base64 " + KEY_BYTES + ")");
            }
            byte[] key = Base64.getDecoder().decode(line);
            keys.putIfAbsent(HexFormat.of().formatHex(derive(key, "id"), 0, ID_BYTES), key);
        }
        if (keys.isEmpty() || keys.size() > SecretLimits.ENCRYPTION_KEYS_MAX) {
            throw new IllegalArgumentException(
                    keys.size() + " keys (expected: 1-" + SecretLimits.ENCRYPTION_KEYS_MAX + ")");
        }
        return new Keyring(keys);
    }

    List<String> ids() {
        return List.copyOf(keys.keySet());
    }

    /** Of the key that encrypts. */
    String primaryId() {
        return keys.keySet().iterator().next();
    }

    private byte[] primary() {
        return keys.values().iterator().next();
    }

    /** Returns the key for jobs that each line yields, by the line's id, with that of the first line first. */
    Map<String, JobKey> jobKeys() {
        return Collections.unmodifiableMap(jobKeys);
    }

    JobKey primaryJobKey() {
        return jobKeys.values().iterator().next();
    }

    /** The secret with these values, which decrypt only under its tenant and name. */
    Secret encrypt(Secret secret, SecretValues values) {
        byte[] nonce = new byte[Ciphers.NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        return secret.toBuilder()
                .setEncryptionKeyId(primaryId())
                .setCiphertext(Ciphers.encrypt(
                        derive(primary(), "encryption"), nonce, contextOf(secret), values.toByteArray()))
                .build();
    }

    /** Empty = its key is not among these, or it was tampered with. */
    Optional<SecretValues> decrypt(Secret secret) {
        return Optional.ofNullable(keys.get(secret.getEncryptionKeyId()))
                .flatMap(key -> Ciphers.decrypt(derive(key, "encryption"), contextOf(secret), secret.getCiphertext()))
                .flatMap(plain -> Ciphers.parse(SecretValues.parser(), plain));
    }

    /** Returns what recognizes a repeated request, under each key. A plain hash would let a reader of the log test guesses of the value. */
    List<ByteString> fingerprints(SecretValues values) {
        return keys.values().stream()
                .map(key -> ByteString.copyFrom(
                        Ciphers.hmac(derive(key, "fingerprint"), values.toByteArray()), 0, FINGERPRINT_BYTES))
                .toList();
    }

    private static String contextOf(Secret secret) {
        String owner = secret.getOwner().isEmpty() ? "" : "/" + secret.getOwner();
        return secret.getTenant() + "/" + secret.getName() + owner;
    }
}
