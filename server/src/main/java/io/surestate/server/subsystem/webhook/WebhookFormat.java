package io.surestate.server.subsystem.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Ascii;
import io.surestate.api.v1.WebhookDelivery;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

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

    private static final int MESSAGE_CHARS_MAX = 200;

    /** Shorter parts of a URL, such as {@code v2} or {@code key}, are taken for plain words. */
    private static final int SECRET_CHARS_MIN = 4;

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

    /** Returns what a response from this URL means. */
    Answer answer(URI url, int status, String retryAfter, byte[] body) {
        JsonNode reply = parse(body);
        String code = code(reply);
        if (code.equals("0")) {
            return new Answer(status, retryAfter);
        }
        String refusal = (code.matches("-?[0-9]{1,10}") ? "code " + code : "no code") + message(url, reply);
        return THROTTLED.contains(code)
                ? new Answer(429, retryAfter.isEmpty() ? THROTTLED_SECONDS : retryAfter, refusal)
                : new Answer(status, retryAfter, refusal);
    }

    /** Returns the start of the receiver's message in parentheses, if it has one, without the parts of the secret URL that it quotes. */
    private static String message(URI url, JsonNode reply) {
        String text = reply.path(reply.has("errmsg") ? "errmsg" : "msg").asText("");
        List<String> secrets = Stream.of(url.getRawPath(), url.getPath(), url.getRawQuery(), url.getQuery())
                .filter(Objects::nonNull)
                .flatMap(part -> Stream.of(part.split("[/&=]", -1)))
                .filter(part -> part.length() >= SECRET_CHARS_MIN)
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
        for (String secret : secrets) {
            text = text.replace(secret, "...");
        }
        return text.isEmpty() ? "" : " (" + Ascii.truncate(text, MESSAGE_CHARS_MAX, "...") + ")";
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
