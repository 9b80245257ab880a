package io.surestate.testkit.compat;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.testkit.docs.ApiDocument;
import java.io.IOException;
import java.util.Locale;
import java.util.function.BiConsumer;

/** The HTTP API, from its OpenAPI document: a line for each route, parameter, response, field and enum value. */
final class OpenApiOffer {
    private final JsonNode document;

    OpenApiOffer() throws IOException {
        document = ApiDocument.read();
    }

    Offer all() {
        Offer offer = new Offer();
        forEachRoute((route, operation) -> {
            offer.add(route + " is " + operation.get("operationId").asText());
            operation.get("parameters").forEach(given -> schema(parameter(route, given), given.get("schema"), offer));
            content(route + " body", operation.path("requestBody"), offer);
            operation.get("responses").forEachEntry((status, reply) -> content(route + " " + status, reply, offer));
        });
        document.at("/components/schemas").forEachEntry((name, schema) -> schema(name, schema, offer));
        return offer;
    }

    /** What callers must send. */
    void addRequirements(Offer offer) {
        forEachRoute((route, operation) -> {
            // A colon ends the subject of a requirement.
            String subject = route.replace(':', ' ') + ":";
            offer.add(subject);
            if (operation.at("/requestBody/required").asBoolean()) {
                offer.add(subject + " body");
            }
            operation
                    .get("parameters")
                    .valueStream()
                    .filter(given -> given.get("required").asBoolean())
                    .forEach(given -> offer.add(parameter(subject, given)));
        });
    }

    private void forEachRoute(BiConsumer<String, JsonNode> visitor) {
        document.get("paths")
                .forEachEntry((path, methods) -> methods.forEachEntry((method, operation) ->
                        visitor.accept(method.toUpperCase(Locale.ROOT) + " " + path, operation)));
    }

    private static String parameter(String route, JsonNode given) {
        return route + " " + given.get("in").asText() + " " + given.get("name").asText();
    }

    private static void content(String where, JsonNode message, Offer offer) {
        message.path("content").forEachEntry((type, body) -> schema(where + " " + type, body.get("schema"), offer));
    }

    private static void schema(String where, JsonNode schema, Offer offer) {
        for (String key : new String[] {"$ref", "type"}) {
            if (schema.has(key)) {
                offer.add(where + ": " + schema.get(key).asText().replaceAll(".*/", ""));
            }
        }
        schema.path("enum").forEach(word -> offer.add(where + " = " + word.asText()));
        schema.path("properties").forEachEntry((name, field) -> schema(where + "." + name, field, offer));
        for (String key : new String[] {"items", "additionalProperties"}) {
            if (schema.path(key).isObject()) {
                schema(where + "[]", schema.get(key), offer);
            }
        }
        for (String key : new String[] {"allOf", "oneOf", "anyOf"}) {
            schema.path(key).forEach(part -> schema(where, part, offer));
        }
    }
}
