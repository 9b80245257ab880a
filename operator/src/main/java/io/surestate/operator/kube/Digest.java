package io.surestate.operator.kube;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;

/** SHA-256 of texts, in hex. */
public final class Digest {
    private static final int SHORT_CHARS = 10;

    private Digest() {}

    public static String of(String text) {
        return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
    }

    /** Its start, for names and annotations. */
    public static String shortOf(String text) {
        return of(text).substring(0, SHORT_CHARS);
    }
}
