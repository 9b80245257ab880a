package io.surestate.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * A host's signed statement that a caller is one of its Unix accounts: {@code ssu_CLAIMS.CERTIFICATES.SIGNATURE}. The host
 * signs with the key of its TLS certificate, so it needs no server, and any server can verify the token.
 *
 * @param groups as {@link #digest}s, so that a thousand fit into a header; the primary group comes first
 * @param issuer the certificate of the host
 */
public record LoginToken(String account, List<Long> groups, Instant expires, X509Certificate issuer) {
    public static final String PREFIX = "ssu_";
    public static final Duration LIFETIME = Duration.ofMinutes(5);
    public static final int GROUPS_MAX = 1_024;

    private static final int CHARS_MAX = 24 << 10;
    /** Keeps a signature that the key has made for another purpose from passing as one of a token. */
    private static final byte[] PURPOSE = "surestate login token 1\0".getBytes(UTF_8);

    public LoginToken {
        groups = List.copyOf(groups);
    }

    /** The first eight bytes of the SHA-256 of a group's name. */
    public static long digest(String group) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(group.getBytes(UTF_8)))
                    .getLong();
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every JDK has SHA-256", missing);
        }
    }

    /** Signs a token for an account with at most {@link #GROUPS_MAX} groups. */
    public static String issue(String account, List<String> groups, Instant expires, CertifiedKey host)
            throws GeneralSecurityException {
        byte[] name = account.getBytes(UTF_8);
        ByteBuffer claims = ByteBuffer.allocate(Long.BYTES * (1 + groups.size()) + Integer.BYTES + name.length)
                .putLong(expires.toEpochMilli())
                .putInt(groups.size());
        groups.forEach(group -> claims.putLong(digest(group)));
        claims.put(name);
        ByteArrayOutputStream chain = new ByteArrayOutputStream();
        for (X509Certificate link : host.chain()) {
            chain.writeBytes(link.getEncoded());
        }
        String signed = PREFIX + encode(claims.array()) + "." + encode(chain.toByteArray());
        Signature signature = Signature.getInstance(Keys.signatureAlgorithm(host.key()));
        signature.initSign(host.key());
        signature.update(PURPOSE);
        signature.update(signed.getBytes(UTF_8));
        return signed + "." + encode(signature.sign());
    }

    /**
     * Reads a token whose signature is that of a valid certificate from one of these authorities. The caller judges the
     * expiry, and whether that certificate may vouch for the account.
     */
    public static LoginToken verify(String token, List<X509Certificate> authorities) throws GeneralSecurityException {
        if (token.length() > CHARS_MAX || !token.startsWith(PREFIX)) {
            throw malformed();
        }
        String[] parts = token.substring(PREFIX.length()).split("\\.", -1);
        if (parts.length != 3) {
            throw malformed();
        }
        try {
            X509Certificate[] chain = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(decode(parts[1])))
                    .toArray(X509Certificate[]::new);
            new PeerVerifier(authorities, false).checkClientTrusted(chain, "UNKNOWN");
            Signature signature = Signature.getInstance(Keys.signatureAlgorithm(chain[0].getPublicKey()));
            signature.initVerify(chain[0].getPublicKey());
            signature.update(PURPOSE);
            signature.update(token.substring(0, token.lastIndexOf('.')).getBytes(UTF_8));
            if (!signature.verify(decode(parts[2]))) {
                throw new SignatureException(
                        "wrong signature (expected: that of " + Certificates.describe(chain[0]) + ")");
            }
            return read(ByteBuffer.wrap(decode(parts[0])), chain[0]);
        } catch (IllegalArgumentException | BufferUnderflowException | IOException unreadable) {
            throw malformed();
        }
    }

    private static LoginToken read(ByteBuffer claims, X509Certificate issuer) {
        Instant expires = Instant.ofEpochMilli(claims.getLong());
        List<Long> groups = new ArrayList<>();
        for (int left = claims.getInt(); left > 0; left--) {
            groups.add(claims.getLong());
        }
        return new LoginToken(UTF_8.decode(claims).toString(), groups, expires, issuer);
    }

    private static GeneralSecurityException malformed() {
        return new GeneralSecurityException("malformed or truncated (expected: as the login service gave it)");
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static byte[] decode(String text) {
        return Base64.getUrlDecoder().decode(text);
    }
}
