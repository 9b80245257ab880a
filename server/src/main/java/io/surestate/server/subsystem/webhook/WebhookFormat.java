package io.surestate.server.subsystem.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.surestate.api.v1.WebhookDelivery;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The JSON that a webhook's receiver takes, and how it says that it has not taken it. Pure. */
public enum WebhookFormat {
    /** The whole event. */
    EVENT,
    /** Only the member {@code text}, since Google Chat refuses others. */
    TEXT,
    DINGTALK,
    WECOM,
    FEISHU;

    private static final ObjectMapper JSON = new ObjectMapper();

    /** These mean too many calls or a busy service: two of DingTalk, one each of WeCom and Feishu, and one of the first two. */
    private static final Set<String> THROTTLED = Set.of("130101", "410100", "45009", "11232", "-1");

    /** The attempts of a call then outlast the ten minutes for which DingTalk blocks a sender. */
    private static final String THROTTLED_SECONDS = "90";

    /** Chat services read markup in the text, so it has only names. */
    String body(String cluster, WebhookDelivery delivery) {
        String text = "Job " + delivery.getTenant() + "/" + delivery.getJob() + " "
                + delivery.getEvent().toLowerCase(Locale.ROOT);
        ObjectNode body = JSON.createObjectNode();
        switch (this) {
            case EVENT -> addEvent(body, cluster, delivery).put("text", text);
            case TEXT -> body.put("text", text);
            case DINGTALK, WECOM ->
                body.put("msgtype", "text").putObject("text").put("content", text);
            case FEISHU -> body.put("msg_type", "text").putObject("content").put("text", text);
        }
        return body.toString();
    }

    private static ObjectNode addEvent(ObjectNode body, String cluster, WebhookDelivery delivery) {
        String event = delivery.getEvent();
        // The time tells the stalls and warnings of one job apart.
        String repetition = List.of("STALLED", "IDLE").contains(event) ? "/" + delivery.getTimeMillis() : "";
        return body.put("id", cluster + "/" + delivery.getJobUid() + "/" + event + repetition)
                .put("event", event)
                .put("time", Instant.ofEpochMilli(delivery.getTimeMillis()).toString())
                .put("cluster", cluster)
                .put("tenant", delivery.getTenant())
                .put("job", delivery.getJob())
                .put("uid", delivery.getJobUid())
                .put("owner", delivery.getOwner())
                .put("reason", delivery.getReason());
    }

    /** Returns what a response means. Only the code of a refusal is kept, since its message may quote the secret URL. */
    Answer answer(int status, String retryAfter, byte[] body) {
        String code = code(parse(body));
        if (THROTTLED.contains(code)) {
            return new Answer(429, retryAfter.isEmpty() ? THROTTLED_SECONDS : retryAfter, "code " + code);
        }
        return new Answer(
                status, retryAfter, code.equals("0") ? "" : code.matches("-?[0-9]{1,10}") ? "code " + code : "no code");
    }

    /** Returns the receiver's code, which is 0 if it has taken the message. */
    private String code(JsonNode reply) {
        return switch (this) {
            case DINGTALK, WECOM -> reply.path("errcode").asText();
            case FEISHU -> reply.path(reply.has("code") ? "code" : "StatusCode").asText();
            // These services also refuse when nobody has named their format. Other receivers use "code" for a success
            // too.
            case EVENT, TEXT ->
                reply.path("code").asText().matches("9499|190[0-9]{2}")
                        ? reply.path("code").asText()
                        : Long.toString(reply.path("errcode").asLong());
        };
    }

    private static JsonNode parse(byte[] body) {
        try {
            return JSON.readTree(body);
        } catch (IOException text) {
            return MissingNode.getInstance();
        }
    }
}
