package io.surestate.testkit.docs;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Locale;
import java.util.stream.Collectors;

/** The reference of HTTP routes, from the OpenAPI document. */
final class HttpPage {
    private HttpPage() {}

    static String generate() throws IOException {
        JsonNode api = ApiDocument.read();
        StringBuilder text = new StringBuilder(new Page("HTTP routes", "`/v1/openapi.json`").text());
        text.append(
                "\nSee [HTTP API](../use/http.md) for the conventions.\n\n| Route | Purpose | Query | Body | Roles |\n|---|---|---|---|---|\n");
        api.get("paths")
                .forEachEntry((path, methods) -> methods.forEachEntry((method, operation) -> text.append("| ")
                        .append(String.join(
                                " | ",
                                Page.code(method.toUpperCase(Locale.ROOT) + " " + path),
                                operation.get("summary").asText(),
                                query(operation),
                                body(api, operation),
                                operation.get("description").asText().replaceAll("(?s).*Roles: ", "")))
                        .append(" |\n")));
        return text.toString();
    }

    private static String query(JsonNode operation) {
        return operation
                .get("parameters")
                .valueStream()
                .filter(parameter -> parameter.get("in").asText().equals("query"))
                .map(parameter -> Page.code(parameter.get("name").asText()))
                .collect(Collectors.joining(", "));
    }

    private static String body(JsonNode api, JsonNode operation) {
        String schema = operation.path("requestBody").findPath("$ref").asText().replace("#", "");
        if (operation.path("requestBody").path("content").has("application/octet-stream")) {
            return "bytes";
        }
        return schema.endsWith("JobManifest")
                ? "[a job](job.md)"
                : api.at(schema + "/properties")
                        .propertyStream()
                        .map(property -> Page.code(property.getKey()))
                        .collect(Collectors.joining(", "));
    }
}
