package io.surestate.bench.faults.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.bench.faults.history.Event.Finished;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryFileTest {
    private static final String EVENT = "{\"event\":\"Finished\",\"revision\":7}";

    @TempDir
    private Path directory;

    private History read(String text) throws IOException {
        return HistoryFile.read(Files.writeString(directory.resolve("history"), text, StandardCharsets.ISO_8859_1));
    }

    @Test
    void skipsBlankLines() throws IOException {
        assertThat(read(EVENT + "\r\n\r\n" + EVENT + "\n \n").all(Finished.class))
                .hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", EVENT + EVENT, "{\"event\":\"Fin"})
    void namesALineThatIsNotOneEvent(String line) {
        assertThatThrownBy(() -> read(EVENT + "\n\n" + line))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("line 3 is no event: ");
    }

    @Test
    void refusesABinaryFile() {
        assertThatThrownBy(() -> read("\u00ff\u00fe")).hasMessageStartingWith("not UTF-8 text");
    }
}
