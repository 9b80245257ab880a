package io.surestate.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RedactionTest {
    private static final String SECRET = "0123456789abcdef0123456789abcdef";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "refused sst_%s at once", "Authorization: Bearer %s", "proxy http://me:%s@proxy:3128",
                        "  bootstrapTokenSha256: \"%s\"",
                "HF_TOKEN=%s python", "{\"client_secret\": \"%s\"}",
                        "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----", "id eyJ%s.x.y"
            })
    void removesCredentials(String text) {
        assertThat(Redaction.of(text.formatted(SECRET))).doesNotContain(SECRET).contains("[secret]");
    }

    @Test
    void keepsOrdinaryLines() {
        String text = "Listening on https://s1:7302; digest " + SECRET + " of alice@example.org\n  key: tls/server.key";

        assertThat(Redaction.of(text)).isEqualTo(text);
    }
}
