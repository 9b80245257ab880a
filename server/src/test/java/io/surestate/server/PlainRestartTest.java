package io.surestate.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The arguments for which {@link ServerMain} skips the parser. */
class PlainRestartTest {
    @ParameterizedTest
    @ValueSource(strings = {"/etc/surestate/surestated.yaml", "../s-1.yaml", "s_1"})
    void theParserReadsTheSamePath(String file) {
        assertThat(ServerMain.isPlainRestart("--config", file)).isTrue();
        assertThat(new CommandLine(new ServerMain())
                        .parseArgs("--config", file)
                        .matchedOptionValue("--config", Path.of("")))
                .isEqualTo(Path.of(file));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--config", "--config --help", "--config @arguments", "--config a --init", "restore a"})
    void allOthersGoToTheParser(String line) {
        assertThat(ServerMain.isPlainRestart(line.split(" ", -1))).isFalse();
    }
}
