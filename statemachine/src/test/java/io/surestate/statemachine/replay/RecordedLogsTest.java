package io.surestate.statemachine.replay;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replays logs that released code has applied. The files named {@code level-*} come from {@link RecordedLogWriter}, and those named
 * {@code swarm-*} are the committed logs of seeds of the simulation. A failure means that servers of two versions would diverge: put
 * the change behind a feature level, and do not record the log again.
 */
@Tag("slow")
class RecordedLogsTest {
    static final Path LOGS = Path.of("src/test/resources/logs");

    static List<Path> logs() throws IOException {
        try (Stream<Path> files = Files.walk(LOGS)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("logs")
    void digestsOutcomesAndRowsAreThoseOfTheRelease(Path file, @TempDir Path scratch) throws IOException {
        RecordedLog log = RecordedLog.read(file);
        try (Replica replica = new Replica()) {
            for (RecordedLog.Step step : log.steps()) {
                assertThat(replica.resultOf(replica.apply(step.entry())))
                        .as(() -> "the result of " + step.entry())
                        .isEqualTo(step.result());
            }
            assertThat(replica.checkpointAndHashRows(scratch)).isEqualTo(log.rowsHash());
        }
    }
}
