package io.surestate.manifest.config;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The line of each key and list item of a document, for errors that are found after the parser has moved on. */
final class KeyLines {
    private static final Pattern STEP = Pattern.compile("[^.\\[\\]]+");

    /** By JSON pointer. */
    private final Map<String, Integer> lines = new HashMap<>();

    KeyLines(JsonParser parser) throws IOException {
        for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
            String pointer = parser.getParsingContext().pathAsPointer().toString();
            if (!pointer.isEmpty()) {
                lines.putIfAbsent(pointer, parser.currentTokenLocation().getLineNr());
            }
        }
    }

    /**
     * The line of the key that a message begins with, or else of the innermost section around it that the document has.
     *
     * @param section the path of the section whose check failed, such as {@code hooks.checks[1]}; the message may repeat parts of it
     */
    Optional<Integer> of(String section, String message) {
        String path = section + "." + message.substring(0, Math.max(0, message.indexOf(':')));
        String pointer = "";
        for (String step : STEP.matcher(path).results().map(MatchResult::group).toList()) {
            if (lines.containsKey(pointer + "/" + step)) {
                pointer += "/" + step;
            }
        }
        return Optional.ofNullable(lines.get(pointer));
    }
}
