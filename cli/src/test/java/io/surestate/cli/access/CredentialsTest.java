package io.surestate.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.cli.CommandRun;
import io.surestate.cli.FakeCluster;
import io.surestate.command.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CredentialsTest {
    @TempDir
    private Path home;

    private Path configure(String text) throws IOException {
        return Files.writeString(
                Files.createDirectories(home.resolve(".config/surestate")).resolve("config.yaml"), text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sever: [", "server: a:7300\nca: ca.pem\ntoken: secret\n"})
    void aLocalPlainServerWorksWithAMalformedOrSecureConfiguration(String text) throws IOException {
        configure(text);
        try (FakeCluster cluster = new FakeCluster()) {
            assertThat(CommandRun.of(Map.of(), home, "", "job", "list", "--server", cluster.address())
                            .code())
                    .isZero();
        }
    }

    @Test
    void neverSendsATokenWithoutTls() {
        try (FakeCluster cluster = new FakeCluster()) {
            Map<String, String> environment = Map.of("SSCTL_SERVER", cluster.address(), "SSCTL_TOKEN", "secret");
            assertThat(CommandRun.of(environment, "", "job", "list").err())
                    .contains("--ca: absent")
                    .doesNotContain("secret");
            assertThat(CommandRun.of(environment, "", "job", "list", "--plaintext")
                            .code())
                    .isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sst_secret\n",
                "token:sst_secret\n",
                "token: \"sst_secret\n",
                "token: [sst_secret]\n",
                "{token:sst_secret}"
            })
    void errorsOfTheConfigurationHideTokens(String text) throws IOException {
        CommandRun run = CommandRun.of(Map.of("SSCTL_CONFIG", configure(text).toString()), "", "status");

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("config.yaml").doesNotContain("secret");
    }
}
