package io.surestate.command.connect;

import io.surestate.client.Endpoint;
import io.surestate.tls.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds what a login socket gives an account.
 *
 * @param servers {@code host:port[,host:port...]}
 * @param refresh is the time after which to ask again
 */
public record LoginAnswer(String servers, List<X509Certificate> authorities, String token, Duration refresh) {
    /** Takes lines of {@code KEY=VALUE}. */
    static Map<String, String> values(String text) {
        Map<String, String> values = new HashMap<>();
        text.lines()
                .map(line -> line.split("=", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> values.put(pair[0], pair[1]));
        return values;
    }

    /** The exception's message says what the service did. */
    static LoginAnswer parse(String text) throws IOException {
        Map<String, String> values = values(text);
        if (values.containsKey("error")) {
            String message = "says: " + values.get("error");
            throw values.containsKey("temporary") ? new IOException(message) : new Refusal(message);
        }
        try {
            String ca = new String(Base64.getDecoder().decode(required(values, "ca")), StandardCharsets.ISO_8859_1);
            LoginAnswer answer = new LoginAnswer(
                    required(values, "server"),
                    Pem.certificates("ca", ca),
                    required(values, "token"),
                    Duration.ofSeconds(Integer.parseInt(required(values, "refresh"))));
            Endpoint.parseList(answer.servers());
            return answer;
        } catch (IllegalArgumentException malformed) {
            throw new IOException("gave a malformed answer: " + malformed.getMessage(), malformed);
        }
    }

    private static String required(Map<String, String> values, String key) throws IOException {
        String value = values.getOrDefault(key, "");
        if (value.isEmpty()) {
            throw new IOException("gave an answer without " + key);
        }
        return value;
    }

    /** Leaves out the token. */
    @Override
    public String toString() {
        return "LoginAnswer[" + servers + "]";
    }

    /** Reports that the service runs but gives no token. */
    static final class Refusal extends IOException {
        private static final long serialVersionUID = 1L;

        Refusal(String message) {
            super(message);
        }
    }
}
