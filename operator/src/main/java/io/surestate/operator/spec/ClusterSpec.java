package io.surestate.operator.spec;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.manifest.Quantity;
import io.surestate.operator.crd.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The spec of a SurestateCluster. The API server has checked its types and filled in its defaults.
 *
 * @param defaultImage the repository of the images, unless the spec names one
 */
public record ClusterSpec(JsonNode json, String defaultImage) {
    public static final int SERVERS_MAX = 5;

    private static final Set<Integer> SIZES = Set.of(1, 3, SERVERS_MAX);
    private static final Duration LIFETIME_MIN = Duration.ofMinutes(1);
    private static final Duration LIFETIME_MAX = Duration.ofDays(3 * 365);
    private static final List<String> SET_BY_OPERATOR =
            List.of("clusterId", "serverId", "nodeName", "servers", "dataDir", "tls", "http", "secretKeyFile");

    /** A {@link Problem} unless the operator can run servers from the spec. */
    public void validate() {
        if (!SIZES.contains(servers())) {
            throw invalid(
                    "spec.servers: " + servers()
                            + " (expected: 3 or 5, or 1 for a trial). An even number tolerates no more failures than one server less.");
        }
        Release.of(version());
        requireOnlyFreeKeys("server");
    }

    /** A {@link Problem} unless the operator can run agents from the spec. */
    public void validateAgents() {
        requireOnlyFreeKeys("agent");
    }

    private void requireOnlyFreeKeys(String role) {
        SET_BY_OPERATOR.stream()
                .filter(json.path(role).path("config")::has)
                .findFirst()
                .ifPresent(key -> {
                    throw invalid("spec." + role + ".config." + key + ": the operator sets this key. Remove it.");
                });
    }

    public int servers() {
        return json.path("servers").asInt();
    }

    public String version() {
        return json.path("version").asText();
    }

    /** The image of a version. */
    public String image(String version) {
        return json.path("image").asText(defaultImage) + ":" + version;
    }

    public boolean raiseFeatureLevel() {
        return json.path("raiseFeatureLevel").asBoolean(true);
    }

    /** How long a new certificate is valid. */
    public Duration certificateLifetime() {
        String text = json.path("certificateLifetime").asText("365d");
        Duration lifetime;
        try {
            lifetime = Quantity.duration("spec.certificateLifetime", text);
        } catch (IllegalArgumentException malformed) {
            throw invalid(String.valueOf(malformed.getMessage()));
        }
        if (lifetime.compareTo(LIFETIME_MIN) < 0 || lifetime.compareTo(LIFETIME_MAX) > 0) {
            throw invalid("spec.certificateLifetime: " + text + " (expected: 1m to 1095d)");
        }
        return lifetime;
    }

    /** Further names that the servers' certificates cover. */
    public List<String> altNames() {
        List<String> names = new ArrayList<>();
        json.path("altNames").forEach(name -> names.add(name.asText()));
        return names;
    }

    /** A part of the spec, such as {@code /server/config}; a missing node if it is absent. */
    public JsonNode at(String pointer) {
        return json.at(pointer);
    }

    private static Problem invalid(String message) {
        return new Problem("InvalidSpec", message);
    }
}
