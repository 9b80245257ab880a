package io.surestate.server.subsystem.webhook;

import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;

/**
 * What a webhook's receiver has answered.
 *
 * @param status 0 = nothing
 * @param retryAfter the value of that header; empty = none
 * @param refusal what the body has in place of a confirmation; empty = nothing
 */
record Answer(int status, String retryAfter, String refusal) {
    static final Answer NONE = new Answer(0, "");
    static final Answer DELIVERED = new Answer(200, "");

    Answer(int status, String retryAfter) {
        this(status, retryAfter, "");
    }

    String describe() {
        return "HTTP " + status + (refusal.isEmpty() ? "" : ", " + refusal + " in the body (see webhooks.chat)");
    }

    /** Says why a call has got no answer. */
    static String describe(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof TimeoutException ? "no complete answer in time" : String.valueOf(cause);
    }

    boolean isDelivered() {
        return status / 100 == 2 && refusal.isEmpty();
    }

    boolean isRetryable() {
        return status == 0 || status == 408 || status == 429 || status >= 500;
    }

    /** Whether the receiver wants no call at all for a while. */
    boolean asksForPause() {
        return status == 429 || (isRetryable() && !retryAfter.isEmpty());
    }

    /** The wait that it asks for, given in seconds or as a date (RFC 9110, 10.2.3); empty if it names none. */
    OptionalLong retryAfterMillis(long nowMillis) {
        String text = retryAfter.strip();
        if (text.matches("[0-9]{1,9}")) {
            return OptionalLong.of(Long.parseLong(text) * 1_000);
        }
        try {
            long until = ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME)
                    .toInstant()
                    .toEpochMilli();
            return OptionalLong.of(Math.max(0, until - nowMillis));
        } catch (DateTimeParseException neither) {
            return OptionalLong.empty();
        }
    }
}
