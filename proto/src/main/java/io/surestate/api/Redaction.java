package io.surestate.api;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Removes credentials from text that leaves a host, such as a log in a support bundle. */
public final class Redaction {
    private static final String MARK = "[secret]";

    /** Each keeps its first group. */
    private static final List<Pattern> SECRETS = Stream.of(
                    "((?i:bearer|basic) )[\\w.~+/=-]{16,}+",
                    "(://)[^/\\s@]{1,512}+(?=@)",
                    "((?i:password|passwd|secret|token|api_?key|access_key|secret_key)(?:Sha256)?\"?(?:=|: )\"?)[^\\s\",]++")
            .map(Pattern::compile)
            .toList();

    private Redaction() {}

    /** Without tokens and their hashes, private keys, the credentials of URLs, and values that are named like a password. */
    public static String of(String text) {
        String redacted = Tokens.redact(text);
        for (Pattern secret : SECRETS) {
            redacted = secret.matcher(redacted).replaceAll("$1" + MARK);
        }
        return redacted;
    }
}
