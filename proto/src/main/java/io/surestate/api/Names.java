package io.surestate.api;

import com.google.common.base.CharMatcher;
import io.surestate.api.limits.ApiLimits;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Validates names. Each check returns its error in the form {@code field: value (expected: …)}. */
public final class Names {
    /** Scheduler of jobs and plans that name none. */
    public static final String SCHEDULER_DEFAULT = "default";

    /** The node condition for a full disk; such a node is unschedulable. */
    public static final String DISK_CONDITION = "disk";

    /** The node condition for an agent that cannot enforce the limits of tasks; such a node is unschedulable. */
    public static final String CGROUPS_CONDITION = "cgroups";

    /** The name of a vendor's tool follows this in the condition of a node whose GPUs work with fewer links than they should have. */
    public static final String INACTIVE_LINKS_PREFIX = "inactive-links/";

    /** The node condition for jobs that keep failing at start; such a node is used last. */
    public static final String START_FAILURES_CONDITION = "start-failures";

    private static final String LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?";
    private static final Pattern DNS_LABEL = Pattern.compile(LABEL);
    private static final Pattern DNS_SUBDOMAIN = Pattern.compile(LABEL + "(\\." + LABEL + ")*");
    private static final Pattern REQUEST_ID =
            Pattern.compile("[A-Za-z0-9._-]{1," + ApiLimits.REQUEST_ID_CHARS_MAX + "}");
    private static final Pattern ACCOUNT = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9._@$+'\\\\ -]{0,254}(?<! )");
    private static final Pattern ENV_NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,255}");
    private static final Pattern CONSUMABLE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._/-]{0,127}");
    private static final Pattern VISIBLE = Pattern.compile("[ \\p{L}\\p{M}\\p{N}\\p{P}\\p{S}]");
    private static final int SHOWN_CHARS_MAX = 64;

    private static final CharMatcher PLAIN = CharMatcher.inRange(' ', '~');

    private Names() {}

    /** Jobs, tenants and nodes: a DNS subdomain of at most 253 characters. */
    public static Optional<String> subdomainProblem(String field, String value) {
        boolean fits = value.length() <= ApiLimits.NAME_CHARS_MAX
                && DNS_SUBDOMAIN.matcher(value).matches();
        return fits
                ? Optional.empty()
                : problem(
                        field,
                        value,
                        "a name of lower-case letters, digits, '-' and '.', 1-63 characters, or 253 with dots");
    }

    /** Groups: a DNS label of at most 63 characters. */
    public static Optional<String> labelProblem(String field, String value) {
        return DNS_LABEL.matcher(value).matches()
                ? Optional.empty()
                : problem(field, value, "a name of lower-case letters, digits and '-', 1-63 characters");
    }

    public static Optional<String> requestIdProblem(String field, String value) {
        return REQUEST_ID.matcher(value).matches()
                ? Optional.empty()
                : problem(field, value, "1-64 characters of letters, digits, '.', '_' and '-'");
    }

    public static Optional<String> envNameProblem(String field, String value) {
        return ENV_NAME.matcher(value).matches()
                ? Optional.empty()
                : problem(field, value, "letters, digits and '_', not beginning with a digit");
    }

    /** Accounts of a machine or a directory, such as {@code jd@ad.example.org}, {@code AD\jd} and {@code 470011}, which is no uid. */
    public static Optional<String> accountProblem(String field, String value) {
        return ACCOUNT.matcher(value).matches()
                ? Optional.empty()
                : problem(
                        field,
                        value,
                        "an account's name: letters, digits, inner spaces and ._-@$+'\\, beginning with a letter, a digit or '_', 1-255 characters");
    }

    /** Countables: {@code licenses/ansys}. */
    public static Optional<String> consumableProblem(String field, String value) {
        return CONSUMABLE.matcher(value).matches()
                ? Optional.empty()
                : problem(field, value, "letters, digits, '.', '_', '/' and '-', 1-128 characters");
    }

    /** Where a server listens: {@code host:port} or {@code [IPv6 address]:port}. */
    public static Optional<String> hostPortProblem(String field, String value) {
        return HostPort.parse(value).isPresent()
                ? Optional.empty()
                : problem(field, value, "host:port or [IPv6 address]:port");
    }

    /** The one form of every message about a bad value; long and unprintable values are made safe to show. */
    public static String message(String field, String value, String expected) {
        return field + ": " + shown(value) + " (expected: " + expected + ")";
    }

    private static Optional<String> problem(String field, String value, String expected) {
        return Optional.of(message(field, value, expected));
    }

    /** In quotes, shortened, and without control characters. */
    public static String shown(String value) {
        if (value.isEmpty()) {
            return "empty";
        }
        StringBuilder out = new StringBuilder("\"");
        value.codePoints()
                .limit(SHOWN_CHARS_MAX)
                .forEach(c -> out.append(c == '"' || c == '\\' ? escaped(c) : visible(c)));
        if (value.codePointCount(0, value.length()) > SHOWN_CHARS_MAX) {
            out.append("...");
        }
        return out.append('"').toString();
    }

    /** Returns the text with an escape for each character that {@link #isControl is a control}, such as a line break. */
    public static String printable(String text) {
        return printable(text, "");
    }

    /** The same, except for the controls that lay out the text, which stay. */
    public static String printable(String text, String kept) {
        if (PLAIN.matchesAllOf(text)) {
            return text;
        }
        StringBuilder out = new StringBuilder(text.length());
        for (int at = 0; at < text.length(); ) {
            int next = text.codePointAt(at);
            if (isControl(next) && kept.indexOf(next) < 0) {
                out.append(escaped(next));
            } else {
                out.appendCodePoint(next);
            }
            at += Character.charCount(next);
        }
        return out.toString();
    }

    /** Returns whether a terminal or a reader of logs may obey this character, or hide it, instead of showing it. */
    public static boolean isControl(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> true;
            default -> false;
        };
    }

    private static String visible(int codePoint) {
        String character = Character.toString(codePoint);
        return VISIBLE.matcher(character).matches() ? character : escaped(codePoint);
    }

    private static String escaped(int codePoint) {
        return String.format("\\u{%x}", codePoint);
    }

    /** The tenant that stands for one of Slurm's accounts, whose names may have capitals and underscores. */
    public static String ofAccount(String account) {
        return account.toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
