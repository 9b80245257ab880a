package io.surestate.operator.harness;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** What an account has asked of the API server, by its audit log. Each permission reads {@code VERB RESOURCE}. */
public record Permissions(Set<String> used, Set<String> refused) {
    public static Permissions read(Path auditLog, String account) throws IOException {
        Permissions permissions = new Permissions(new TreeSet<>(), new TreeSet<>());
        try (MappingIterator<JsonNode> events =
                new ObjectMapper().readerFor(JsonNode.class).readValues(auditLog.toFile())) {
            events.forEachRemaining(event -> {
                if (event.at("/user/username").asText().endsWith(":" + account) && event.has("objectRef")) {
                    permissions.add(event);
                }
            });
        }
        return permissions;
    }

    public static Set<String> granted(List<PolicyRule> rules) {
        Set<String> granted = new TreeSet<>();
        rules.forEach(rule -> rule.getVerbs()
                .forEach(verb -> rule.getResources().forEach(resource -> granted.add(verb + " " + resource))));
        return granted;
    }

    private void add(JsonNode event) {
        String sub = event.at("/objectRef/subresource").asText();
        String resource = event.at("/objectRef/resource").asText() + (sub.isEmpty() ? "" : "/" + sub);
        int code = event.at("/responseStatus/code").asInt();
        (code == HttpURLConnection.HTTP_FORBIDDEN ? refused : used)
                .add(event.path("verb").asText() + " " + resource);
        // A server-side apply that creates its object needs both verbs.
        if (code == HttpURLConnection.HTTP_CREATED) {
            used.add("create " + resource);
        }
    }
}
