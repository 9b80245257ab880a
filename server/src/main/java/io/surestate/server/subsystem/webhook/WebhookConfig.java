package io.surestate.server.subsystem.webhook;

import io.surestate.api.Names;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The section {@code webhooks} of a server's configuration.
 *
 * @param allow URLs at or below which jobs may name a webhook, such as {@code https://hooks.example.org/services}; the
 *     same on all servers. Default: none.
 * @param chat Further such URLs, those of chat services, each with its format: {@code TEXT}, {@code DINGTALK}, {@code WECOM} or
 *     {@code FEISHU}. The longest that covers a webhook counts. Default: none, so each webhook gets the whole {@code EVENT}.
 */
public record WebhookConfig(List<String> allow, Map<String, WebhookFormat> chat) {
    public static final WebhookConfig NONE = new WebhookConfig(null, null);

    private static final int URL_CHARS_MAX = 1_024;
    private static final int PORT_MAX = 65_535;

    /** What a receiver might resolve to a path outside the allowed one. */
    private static final Pattern AMBIGUOUS_PATH = Pattern.compile("(?i)(^|/)\\.\\.?([/;]|$)|%2e|%2f|%5c|%25");

    public WebhookConfig(@Nullable List<String> allow, @Nullable Map<String, WebhookFormat> chat) {
        this.allow = allow == null ? List.of() : List.copyOf(allow);
        if (chat != null && chat.values().stream().anyMatch(Objects::isNull)) {
            throw new IllegalArgumentException(
                    "webhooks.chat: a URL without a format (expected: TEXT, DINGTALK, WECOM or FEISHU)");
        }
        this.chat = chat == null ? Map.of() : Map.copyOf(chat);
        this.allow.forEach(entry -> check("webhooks.allow", entry));
        this.chat.keySet().forEach(entry -> check("webhooks.chat", entry));
    }

    private static void check(String key, String entry) {
        if (parse(entry).filter(url -> url.getRawQuery() == null).isEmpty()) {
            throw new IllegalArgumentException(Names.message(
                    key,
                    withoutSecrets(entry),
                    "an http or https URL with a valid port, and without credentials and query"));
        }
    }

    /** Returns at most the scheme, host and port of a URL that may be malformed. */
    static String withoutSecrets(String text) {
        String start = text.replaceFirst(text.contains("@") ? "(?s)^(\\w+://)?.*" : "(?s)^((\\w+://)?[^/?#]*).*", "$1");
        return start.equals(text) ? text : start + "...";
    }

    WebhookFormat format(URI url) {
        return chat.entrySet().stream()
                .filter(entry -> covers(URI.create(entry.getKey()), url))
                .max(Comparator.comparingInt(
                        entry -> URI.create(entry.getKey()).getRawPath().length()))
                .map(Map.Entry::getValue)
                .orElse(WebhookFormat.EVENT);
    }

    /** The URL, if it is well-formed and allowed. */
    Optional<URI> allowed(String text) {
        return parse(text)
                .filter(url -> Stream.concat(allow.stream(), chat.keySet().stream())
                        .map(URI::create)
                        .anyMatch(entry -> covers(entry, url)));
    }

    private static boolean covers(URI entry, URI url) {
        return origin(entry).equals(origin(url))
                && (url.getRawPath() + "/").startsWith(entry.getRawPath().replaceFirst("/$", "") + "/");
    }

    /** Scheme, host and port. Unlike the rest of a URL, they hold no secret. */
    static String origin(URI url) {
        int usual = url.getScheme().equalsIgnoreCase("https") ? 443 : 80;
        return (url.getScheme() + "://" + url.getHost()).toLowerCase(Locale.ROOT) + ":"
                + (url.getPort() < 0 ? usual : url.getPort());
    }

    private static Optional<URI> parse(String text) {
        try {
            return Optional.of(new URI(text))
                    .filter(url -> text.length() <= URL_CHARS_MAX
                            && String.valueOf(url.getScheme()).matches("(?i)https?")
                            && url.getHost() != null
                            && url.getPort() != 0
                            && url.getPort() <= PORT_MAX
                            && url.getRawUserInfo() == null
                            && url.getRawFragment() == null
                            && !AMBIGUOUS_PATH.matcher(url.getRawPath()).find());
        } catch (URISyntaxException malformed) {
            return Optional.empty();
        }
    }
}
