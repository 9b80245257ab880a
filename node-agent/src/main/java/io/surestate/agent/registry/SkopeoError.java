package io.surestate.agent.registry;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Why skopeo failed. It exits with code 1 for every cause, so only its message tells them apart.
 *
 * @param detail the end of that message, which names the cause
 */
record SkopeoError(Kind kind, String detail) {
    private static final int DETAIL_CHARS_MAX = 300;
    private static final Pattern FATAL = Pattern.compile("level=fatal msg=\"(.*)\"");

    /** The first whose pattern is found applies. */
    enum Kind {
        /** OAuth 2 answers a bad identity token with the status 400. */
        DENIED("unauthorized|authentication required|access to the resource is denied|obtain access token.*\\b400\\b"),
        RATE_LIMITED("too ?many ?requests|status\\D{0,8}429"),
        UNKNOWN_MANIFEST("manifest unknown"),
        NO_TLS("http response to https client"),
        UNTRUSTED("x509:"),
        OTHER("");

        private final Pattern evidence;

        Kind(String evidence) {
            this.evidence = Pattern.compile(evidence, Pattern.CASE_INSENSITIVE);
        }
    }

    /** Empty if its standard error has no fatal message. */
    static Optional<SkopeoError> parse(String errors) {
        return FATAL.matcher(errors).results().findFirst().map(fatal -> classify(fatal.group(1)));
    }

    private static SkopeoError classify(String message) {
        String text = message.replace("\\\"", "\"")
                .replace("\\n", " ")
                .replaceAll("\\p{Cntrl}", " ")
                .replaceFirst("^(Error parsing image name|initializing source) \\S+ ", "")
                .replaceFirst("^reading manifest \\S+ in \\S+ ", "");
        return new SkopeoError(
                Stream.of(Kind.values())
                        .filter(kind -> kind.evidence.matcher(text).find())
                        .findFirst()
                        .orElseThrow(),
                text.substring(Math.max(0, text.length() - DETAIL_CHARS_MAX)).strip());
    }
}
