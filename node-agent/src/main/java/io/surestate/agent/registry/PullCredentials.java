package io.surestate.agent.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.surestate.agent.oci.ImageException;
import io.surestate.agent.secret.TaskSecrets;
import io.surestate.api.ImageReference;
import io.surestate.api.v1.DesiredTask;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A job's credentials for registries. Of a Docker configuration only user names, passwords and identity tokens are taken, because its
 * credential helpers would be run as root. Immutable.
 *
 * @param auths by registry, with or without a part of a repository
 */
record PullCredentials(SortedMap<String, Login> auths) {
    private static final PullCredentials NONE = new PullCredentials(new TreeMap<>());

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String DOCKER_CONFIG = ".dockerconfigjson";

    /**
     * Holds the credentials for one scope.
     *
     * @param auth is {@code USER:PASSWORD} in Base64
     * @param identityToken is exchanged for an access token in place of the password, unless it is empty
     */
    record Login(String auth, String identityToken) {
        @Override
        public String toString() {
            return "a login";
        }
    }

    static PullCredentials of(DesiredTask task, ImageReference image) throws ImageException {
        PullCredentials all = NONE;
        for (String secret : task.getGroup().getImagePullSecretsList()) {
            all = all.with(secret, TaskSecrets.values(task, secret), image.registry());
        }
        return all;
    }

    /**
     * These and those of one more secret, which has a Docker configuration or a user name and a password.
     *
     * @param registry for which a plain user name and password hold
     */
    private PullCredentials with(String secret, Map<String, ByteString> values, String registry) throws ImageException {
        SortedMap<String, Login> all = new TreeMap<>(auths);
        ByteString user = values.get("username");
        ByteString password = values.get("password");
        ByteString config = values.getOrDefault(DOCKER_CONFIG, values.getOrDefault("value", ByteString.EMPTY));
        if (user != null && password != null) {
            all.putIfAbsent(
                    registry,
                    new Login(
                            encode(
                                    user.toStringUtf8().strip(),
                                    password.toStringUtf8().stripTrailing()),
                            ""));
        } else if (!addAll(secret, config, all)) {
            throw new ImageException("imagePullSecrets: secret " + secret + " has no credentials (expected: the keys "
                    + "username and password, or a Docker config.json with auths)");
        }
        return new PullCredentials(all);
    }

    private static boolean addAll(String secret, ByteString config, SortedMap<String, Login> all)
            throws ImageException {
        Map<String, Login> found = read(config);
        if (!found.values().stream().map(Login::auth).allMatch(PullCredentials::isLogin)) {
            throw new ImageException(
                    "imagePullSecrets: secret " + secret + " has a malformed auth (expected: USER:PASSWORD in Base64)");
        }
        found.forEach((scope, login) -> all.putIfAbsent(scope, login));
        return !found.isEmpty();
    }

    /** The base64 command wraps long lines, which skopeo accepts. */
    private static boolean isLogin(String auth) {
        try {
            return new String(Base64.getDecoder().decode(auth.replaceAll("[\\r\\n]", "")), StandardCharsets.UTF_8)
                    .contains(":");
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    private static SortedMap<String, Login> read(ByteString config) {
        SortedMap<String, Login> all = new TreeMap<>();
        try {
            for (Map.Entry<String, JsonNode> entry :
                    JSON.readTree(config.newInput()).path("auths").properties()) {
                JsonNode login = entry.getValue();
                String auth = login.has("username")
                        ? encode(
                                login.path("username").asText(),
                                login.path("password").asText())
                        : login.path("auth").asText();
                String token = login.path("identitytoken").asText("");
                if (!auth.isEmpty() || !token.isEmpty()) {
                    // skopeo ignores the token of an entry without a user.
                    all.putIfAbsent(
                            scope(entry.getKey()), new Login(auth.isEmpty() ? encode("<token>", "") : auth, token));
                }
            }
            return all;
        } catch (IOException malformed) {
            // The parser's message would quote the secret.
            return new TreeMap<>();
        }
    }

    /** Docker writes some as URLs, such as {@code https://index.docker.io/v1/}. */
    private static String scope(String key) {
        String[] parts = key.replaceFirst("^https?://([^/]*).*", "$1").split("/", 2);
        return ImageReference.canonicalRegistry(parts[0]) + (parts.length == 2 ? "/" + parts[1] : "");
    }

    private static String encode(String user, String password) {
        return Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    /** The content of an authentication file with the most specific entry for this image; empty if there is none. */
    Optional<String> authFile(ImageReference image) {
        return auths.entrySet().stream()
                .filter(entry -> (image.name() + "/").startsWith(entry.getKey() + "/"))
                .max(Comparator.comparingInt(entry -> entry.getKey().length()))
                .map(entry -> {
                    ObjectNode file = JSON.createObjectNode();
                    file.putObject("auths")
                            .putObject(image.registry())
                            .put("auth", entry.getValue().auth())
                            .put("identitytoken", entry.getValue().identityToken());
                    return file.toString();
                });
    }

    @Override
    public String toString() {
        return "credentials for " + auths.keySet();
    }
}
