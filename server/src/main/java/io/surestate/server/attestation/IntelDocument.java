package io.surestate.server.attestation;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HexFormat;

/**
 * A TCB info or a QE identity, as Intel's certification service returns it. Its signature covers the text of its body as it stands.
 *
 * @param signed that text
 */
record IntelDocument(JsonNode body, Bytes signed, Bytes signature) {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    static IntelDocument parse(String text) {
        String body = "";
        String signature = "";
        try (JsonParser parser = JSON.createParser(text)) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                boolean object = parser.nextToken() == JsonToken.START_OBJECT;
                int start = (int) parser.currentTokenLocation().getCharOffset();
                parser.skipChildren();
                if (object && (name.equals("tcbInfo") || name.equals("enclaveIdentity"))) {
                    body = text.substring(
                            start, (int) parser.currentTokenLocation().getCharOffset() + 1);
                } else if (name.equals("signature")) {
                    signature = parser.getValueAsString("");
                }
            }
            Refusal.unless(
                    !body.isEmpty() && signature.matches("\\p{XDigit}{128}"),
                    "collateral",
                    "unknown JSON",
                    "tcbInfo or enclaveIdentity, and a signature");
            return new IntelDocument(
                    JSON.readTree(body),
                    new Bytes("collateral", body.getBytes(StandardCharsets.UTF_8)),
                    new Bytes("collateral", HexFormat.of().parseHex(signature)));
        } catch (IOException malformed) {
            throw new Refusal("collateral", "malformed JSON", "a response of Intel's service, unchanged");
        }
    }

    /** {@code SGX} or {@code TDX} for a TCB info, {@code QE} or {@code TD_QE} for an identity. */
    String id() {
        return body.path("id").asText();
    }

    Instant issued() {
        return instant("issueDate");
    }

    Instant nextUpdate() {
        return instant("nextUpdate");
    }

    /** Grows each time that Intel raises what counts as up to date. */
    int evaluation() {
        return body.path("tcbEvaluationDataNumber").asInt();
    }

    private Instant instant(String name) {
        try {
            return Instant.parse(body.path(name).asText());
        } catch (DateTimeParseException malformed) {
            throw new Refusal("collateral", "no " + name, "a time in RFC 3339");
        }
    }
}
