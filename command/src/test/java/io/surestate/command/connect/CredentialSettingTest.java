package io.surestate.command.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.client.Endpoint;
import io.surestate.command.Caller;
import io.surestate.command.connect.CredentialSetting.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CredentialSettingTest {
    @TempDir
    private Path home;

    private Path configure(String text) throws IOException {
        return Files.writeString(
                Files.createDirectories(home.resolve(".config/surestate")).resolve("config.yaml"), text);
    }

    private Source resolve(Map<String, String> environment, Source options, String server) {
        return new CredentialSetting(new UserFiles(environment, home, Caller.SELF))
                .resolve(options, Endpoint.parseList(server));
    }

    @Test
    void takesTheIdentityWholeFromTheFirstSourceThatHasOne() throws IOException {
        String ca = configure("ca: ca.pem\ntokenFile: ~/token\n")
                .resolveSibling("ca.pem")
                .toString();
        Map<String, String> environment = Map.of("SSCTL_TOKEN", "t");

        assertThat(resolve(Map.of(), Source.NONE, "a:1")).isEqualTo(new Source(ca, "", "", "", home + "/token"));
        assertThat(resolve(environment, Source.NONE, "a:1")).isEqualTo(new Source(ca, "", "", "t", ""));
        assertThat(resolve(environment, new Source("", "c", "k", "", ""), "a:1"))
                .isEqualTo(new Source(ca, "c", "k", "", ""));
    }
}
