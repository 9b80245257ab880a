package io.surestate.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Reads and writes PEM. Text outside the blocks is ignored; every problem is a {@link TlsException}. */
public final class Pem {
    private static final int FILE_BYTES_MAX = 1 << 20;
    private static final int LINE_CHARS = 64;
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]++)-----([^-]*+)-----END \\1-----");

    /** The start of a key as PEM, as PEM in base64, or as DER in base64. */
    private static final Pattern CONTENT =
            Pattern.compile("-----BEGIN|LS0tLS1CRUdJT|(^|/)M[C-I][A-Za-z0-9+/=\\s]{60,}+$");

    private Pem() {}

    /** The certificates of a file, at least one. */
    public static List<X509Certificate> certificates(Path file) {
        return certificates(file.toString(), read(file));
    }

    /** As above, of a text that messages call {@code file}. */
    public static List<X509Certificate> certificates(String file, String text) {
        List<X509Certificate> certificates = new ArrayList<>();
        for (MatchResult block : blocks(file, text)) {
            if (block.group(1).equals("CERTIFICATE")) {
                try {
                    certificates.add(Certificates.parse(decode(block)));
                } catch (CertificateException | IllegalArgumentException malformed) {
                    throw new TlsException(file + ": malformed certificate (expected: X.509)", malformed);
                }
            }
        }
        if (certificates.isEmpty()) {
            throw new TlsException(file + ": no certificate (expected: PEM with BEGIN CERTIFICATE)");
        }
        return List.copyOf(certificates);
    }

    /** The private key of {@code certificate}, from PKCS #8, PKCS #1 or SEC 1. */
    static PrivateKey privateKey(Path file, X509Certificate certificate) {
        return privateKey(file.toString(), read(file), certificate);
    }

    static PrivateKey privateKey(String file, String text, X509Certificate certificate) {
        if (text.contains("BEGIN ENCRYPTED") || text.contains("4,ENCRYPTED")) {
            throw new TlsException(file + ": encrypted (expected: a private key without a passphrase)");
        }
        MatchResult block = blocks(file, text).stream()
                .filter(found -> found.group(1).endsWith("PRIVATE KEY"))
                .findFirst()
                .orElseThrow(() -> new TlsException(file + ": no private key (expected: PEM with BEGIN PRIVATE KEY)"));
        try {
            PublicKey publicKey = certificate.getPublicKey();
            byte[] pkcs8 =
                    block.group(1).equals("PRIVATE KEY") ? decode(block) : Keys.toPkcs8(decode(block), publicKey);
            return Keys.matching(pkcs8, publicKey);
        } catch (GeneralSecurityException | IllegalArgumentException mismatch) {
            throw new TlsException(
                    file + ": wrong private key (expected: the key of " + Certificates.describe(certificate) + ")",
                    mismatch);
        }
    }

    public static String encode(List<X509Certificate> certificates) {
        StringBuilder text = new StringBuilder();
        try {
            for (X509Certificate certificate : certificates) {
                text.append(block("CERTIFICATE", certificate.getEncoded()));
            }
        } catch (CertificateEncodingException impossible) {
            throw new IllegalStateException(impossible);
        }
        return text.toString();
    }

    public static String encode(PrivateKey key) {
        return block("PRIVATE KEY", key.getEncoded());
    }

    private static String block(String label, byte[] der) {
        String body = Base64.getMimeEncoder(LINE_CHARS, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }

    private static byte[] decode(MatchResult block) {
        return Base64.getMimeDecoder().decode(block.group(2));
    }

    private static List<MatchResult> blocks(String file, String text) {
        if (BLOCK.matcher(text).replaceAll("").contains("-----B")) {
            throw new TlsException(file + ": truncated (expected: an END line for each BEGIN line)");
        }
        return BLOCK.matcher(text).results().toList();
    }

    /** Refuses a key that was given in place of its path, before a message can quote it. */
    static Path requirePath(String field, Path file) {
        if (CONTENT.matcher(file.toString()).find() && !Files.exists(file)) {
            throw new TlsException(field + ": the content of a file (expected: its path)");
        }
        return file;
    }

    static String read(Path file) {
        requirePath("certificate or key", file);
        try (InputStream in = open(file)) {
            byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
            if (bytes.length > FILE_BYTES_MAX) {
                throw new TlsException(file + ": too large (expected: at most " + FILE_BYTES_MAX + " bytes)");
            }
            return new String(bytes, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException missing) {
            throw new TlsException(file + ": no such file (expected: a PEM file)", missing);
        } catch (AccessDeniedException denied) {
            throw new TlsException(
                    file + ": permission denied (expected: readable by " + System.getProperty("user.name") + ")",
                    denied);
        } catch (IOException unreadable) {
            throw new TlsException(file + ": cannot be read: " + unreadable.getMessage(), unreadable);
        }
    }

    /** A pipe would block, since files are read again to notice changes. */
    private static InputStream open(Path file) throws IOException {
        if (Files.readAttributes(file, BasicFileAttributes.class).isOther()) {
            throw new TlsException(file + ": a pipe or a device (expected: a PEM file)");
        }
        return Files.newInputStream(file);
    }
}
