package io.surestate.server.subsystem.webhook;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.surestate.api.v1.WebhookDelivery;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/** The JSON that a webhook gets. */
final class Payload {
    private Payload() {}

    /** Chat services show {@code text} and read markup in it, so it has only names. */
    static String of(String cluster, WebhookDelivery delivery) {
        String event = delivery.getEvent();
        return JsonNodeFactory.instance
                .objectNode()
                .put("id", cluster + "/" + delivery.getJobUid() + "/" + event + repetition(delivery))
                .put("event", event)
                .put("time", Instant.ofEpochMilli(delivery.getTimeMillis()).toString())
                .put("cluster", cluster)
                .put("tenant", delivery.getTenant())
                .put("job", delivery.getJob())
                .put("uid", delivery.getJobUid())
                .put("owner", delivery.getOwner())
                .put("reason", delivery.getReason())
                .put(
                        "text",
                        "Job " + delivery.getTenant() + "/" + delivery.getJob() + " " + event.toLowerCase(Locale.ROOT))
                .toString();
    }

    /** Tells the stalls and warnings of one job apart. */
    private static String repetition(WebhookDelivery delivery) {
        return List.of("STALLED", "IDLE").contains(delivery.getEvent()) ? "/" + delivery.getTimeMillis() : "";
    }
}
