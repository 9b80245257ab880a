package io.surestate.server.redfish;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Set;

/**
 * An answer other than success.
 *
 * @param error the member {@code error} of its body; a missing node if there is none
 */
record RedfishError(int status, JsonNode error) {
    private static final int MESSAGE_CHARS_MAX = 200;
    private static final Set<Integer> BUSY_STATUSES = Set.of(429, 503);

    /** Dell's iDRAC and HPE's iLO answer with these ids, under other statuses, until their last operation has ended. */
    private static final List<String> BUSY_MESSAGE_IDS =
            List.of("(.*\\.)?SYS518", "iLO\\..*\\.InvalidOperationForSystemState");

    /** Whether the service did nothing, and may do it a moment later. */
    boolean isBusy() {
        return BUSY_STATUSES.contains(status)
                || details("MessageId").stream()
                        .anyMatch(id -> BUSY_MESSAGE_IDS.stream().anyMatch(id::matches));
    }

    boolean isServerError() {
        return status / 100 == 5;
    }

    /** The status, and the most specific reason that the service gave, on one line. */
    String describe() {
        String reason =
                List.of(
                                details("Message"),
                                details("MessageId"),
                                List.of(error.path("message").asText()))
                        .stream()
                        .map(texts -> String.join(" ", texts)
                                .replaceAll("[\\p{C}\\s]+", " ")
                                .strip())
                        .filter(text -> !text.isEmpty())
                        .findFirst()
                        .map(text -> ": " + text.substring(0, Math.min(text.length(), MESSAGE_CHARS_MAX)))
                        .orElse("");
        return "HTTP status " + status + reason;
    }

    private List<String> details(String field) {
        return error.path("@Message.ExtendedInfo").findValuesAsText(field);
    }
}
