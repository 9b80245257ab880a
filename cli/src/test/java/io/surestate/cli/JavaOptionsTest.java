package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class JavaOptionsTest {
    @Test
    void takesThePropertiesThatChangeACommand() {
        Map<String, String> environment = Map.of(
                "JAVA_TOOL_OPTIONS",
                "-Xmx900g -Duser.timezone=UTC\t-Djavax.net.ssl.trustStore=\"/my dir/it's $1\" -Djava.io.tmpdir=/x",
                "SURESTATE_CALLER__JAVA_OPTIONS",
                "'-Duser.timezone=Asia/Tokyo' -Dhttps.proxyHost -D -D=x \"");

        assertThat(JavaOptions.properties(environment))
                .isEqualTo(Map.of(
                        "user.timezone",
                        "Asia/Tokyo",
                        "javax.net.ssl.trustStore",
                        "/my dir/it's $1",
                        "https.proxyHost",
                        ""));
    }
}
