package io.surestate.server.subsystem.webhook;

import io.surestate.api.v1.WebhookDelivery;
import java.net.URI;
import java.util.Optional;

/** Where the notifications of jobs may go: to webhooks, and by mail to {@code mailto:} URLs. */
public record Destinations(WebhookConfig webhooks, Optional<MailConfig> mail) {
    static boolean isMail(String url) {
        return url.startsWith(MailConfig.SCHEME);
    }

    /** The URL, if it is well-formed and allowed. */
    Optional<URI> allowed(String url) {
        return isMail(url)
                ? mail.flatMap(config -> config.allowed(url.substring(MailConfig.SCHEME.length())))
                : webhooks.allowed(url);
    }

    /** What a URL that is not allowed should have been. */
    String expected(String url) {
        if (isMail(url)) {
            return mail.isEmpty()
                    ? "no mail, since the servers have no mail.program"
                    : "one address, in a domain that the servers' mail.allowDomains covers";
        }
        return "a URL that the servers' webhooks.allow covers"
                + (webhooks.equals(WebhookConfig.NONE) ? "; it is empty" : "");
    }

    /** The receiver's name in logs, and for the limit on calls in flight. */
    static String origin(URI url) {
        return isMail(url.toString()) ? "mail" : WebhookConfig.origin(url);
    }

    String body(String cluster, URI url, WebhookDelivery delivery) {
        return isMail(url.toString())
                ? Mail.message(mail.orElseThrow(), cluster, url, delivery)
                : webhooks.format(url).body(cluster, delivery);
    }
}
