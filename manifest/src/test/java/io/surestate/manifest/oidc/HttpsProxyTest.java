package io.surestate.manifest.oidc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing here connects or looks up a name. */
class HttpsProxyTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "sso.example.com|*|true",
                "sso.example.com|a.test, EXAMPLE.com|true",
                "sso.example.com|.example.com|true",
                "sso.example.com|*.example.com|true",
                "sso.example.com|example.com:443|true",
                "sso.example.com:8443|example.com:443|false",
                "badexample.com|example.com|false",
                "sso.example.com|,.|false",
                "10.1.2.3|10.0.0.0/8|true",
                "10.1.2.3:8443|10.1.2.3:8443|true",
                "11.1.2.3|10.0.0.0/8,2.3,11.1.2.3/33,::/0|false",
                "[fd00::1]|fd00::/8|true",
                "[::1]:8443|[::1]:8443|true",
                "[::1]|::1|true",
                "[::1]|::2|false"
            })
    void noProxyListsDomainsAddressesAndNetworks(String authority, String noProxy, boolean bypasses) {
        assertThat(HttpsProxy.of(Map.of("NO_PROXY", noProxy)).bypasses(URI.create("https://" + authority)))
                .isEqualTo(bypasses);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "socks5://u:secret@proxy",
                "https://u:secret@proxy",
                "http://u:secret@proxy:99999",
                "u:secret%@proxy",
                "http://"
            })
    void anUnusableValueIsNamedWithoutItsPassword(String value) {
        assertThatThrownBy(() -> HttpsProxy.of(Map.of("HTTPS_PROXY", value)).open(URI.create("https://127.0.0.1")))
                .hasMessageStartingWith("HTTPS_PROXY: ")
                .hasMessageNotContaining("secret");
    }
}
