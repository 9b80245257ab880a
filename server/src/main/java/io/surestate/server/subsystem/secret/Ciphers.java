package io.surestate.server.subsystem.secret;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** AES-GCM and HMAC-SHA256 as the servers use them. A ciphertext begins with its nonce, and decrypts only in its context. Pure. */
final class Ciphers {
    static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    private Ciphers() {}

    /** Uses the first {@link #NONCE_BYTES} of the nonce. */
    static ByteString encrypt(byte[] key, byte[] nonce, String context, byte[] plain) {
        try {
            byte[] output = cipher(Cipher.ENCRYPT_MODE, key, nonce, context).doFinal(plain);
            return ByteString.copyFrom(ByteString.copyFrom(nonce, 0, NONCE_BYTES)
                    .concat(ByteString.copyFrom(output))
                    .toByteArray());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM is unavailable", e);
        }
    }

    /** Returns nothing if the ciphertext is not authentic. */
    static Optional<byte[]> decrypt(byte[] key, String context, ByteString ciphertext) {
        byte[] stored = ciphertext.toByteArray();
        if (stored.length < NONCE_BYTES + TAG_BITS / Byte.SIZE) {
            return Optional.empty();
        }
        try {
            return Optional.of(cipher(Cipher.DECRYPT_MODE, key, stored, context)
                    .doFinal(stored, NONCE_BYTES, stored.length - NONCE_BYTES));
        } catch (GeneralSecurityException notAuthentic) {
            return Optional.empty();
        }
    }

    static <M> Optional<M> parse(Parser<M> parser, byte[] plain) {
        try {
            return Optional.of(parser.parseFrom(plain));
        } catch (InvalidProtocolBufferException notAuthentic) {
            return Optional.empty();
        }
    }

    private static Cipher cipher(int mode, byte[] key, byte[] nonce, String context) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, nonce, 0, NONCE_BYTES));
        cipher.updateAAD(context.getBytes(StandardCharsets.UTF_8));
        return cipher;
    }

    static byte[] derive(byte[] key, String purpose) {
        return hmac(key, ("surestate secrets " + purpose).getBytes(StandardCharsets.UTF_8));
    }

    static byte[] hmac(byte[] key, byte[]... parts) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            for (byte[] part : parts) {
                mac.update(part);
            }
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HMAC-SHA256 is unavailable", e);
        }
    }
}
