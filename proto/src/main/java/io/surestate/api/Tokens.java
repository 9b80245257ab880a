package io.surestate.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** The format of bearer tokens: a prefix that secret scanners can match, and 256 random bits. */
public final class Tokens {
    public static final String PREFIX = "sst_";
    private static final int SECRET_BYTES = 32;
    public static final int CHARS = PREFIX.length() + 2 * SECRET_BYTES;
    private static final int ID_CHARS = 16;
    private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");
    private static final Pattern ID = Pattern.compile("[0-9a-f]{16}");

    private static final Pattern SECRET = Pattern.compile(
            "ss[tj]_[0-9a-fA-F]{16,}+|ssu_[\\w.-]{100,}+|eyJ[\\w.-]{30,}+|-----BEGIN [A-Z ]*PRIVATE KEY-----[^-]*+");

    private Tokens() {}

    public static String generate() {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        return PREFIX + HexFormat.of().formatHex(secret);
    }

    /** What servers store. The secret is random, so a salt or a slow hash would add nothing. */
    public static String sha256Hex(String token) {
        return sha256Hex(token.getBytes(UTF_8));
    }

    public static String sha256Hex(byte[] credential) {
        return HexFormat.of().formatHex(Checksums.sha256().digest(credential));
    }

    /** The public id of the credential with this hash. */
    public static String id(String sha256Hex) {
        return sha256Hex.substring(0, ID_CHARS);
    }

    public static boolean isId(String text) {
        return ID.matcher(text).matches();
    }

    public static boolean isSha256(String text) {
        return SHA256.matcher(text).matches();
    }

    /** Hides tokens, JWTs and private keys that were pasted where other text belongs. */
    public static String redact(String text) {
        return SECRET.matcher(text).replaceAll("[secret]");
    }
}
