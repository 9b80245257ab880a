package io.surestate.agent.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InodeCheckTest {
    @ParameterizedTest
    @CsvSource({"2000 0, true", "2000 127, true", "2000 128, false", "0 0, false", "? ?, false"})
    void findsAFileSystemThatIsAboutToRunOut(String counts, boolean isShort, @TempDir Path directory)
            throws IOException {
        Path stat = Files.writeString(directory.resolve("stat"), "#!/bin/sh\necho '" + counts + "'\n");
        Files.setAttribute(stat, "unix:mode", 0755);
        Program program = new Program(stat.toString(), Program.Bounds.ofSystem(Duration.ofMinutes(1)));

        assertThat(new InodeCheck(directory, program).shortage().contains("inodes"))
                .isEqualTo(isShort);
    }
}
