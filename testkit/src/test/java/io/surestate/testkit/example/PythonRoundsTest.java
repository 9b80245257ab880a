package io.surestate.testkit.example;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("scheduling")
class PythonRoundsTest {
    @ParameterizedTest
    @EnumSource(names = {"DEBIAN_PYTHON", "CURRENT_PYTHON"})
    void pass(Library library) throws Exception {
        Process python = new ProcessBuilder(library.python("testkit/src/test/python/scheduler_rounds.py"))
                .redirectErrorStream(true)
                .start();
        String output = new String(python.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(python.waitFor()).as(output).isZero();
    }

    @Test
    void thePlainPackageNeedsNothingAndTheSchedulerSaysWhatItLacks() throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                        "python3", "-S", "-B", "-c", "import surestate; print('plain'); import surestate.scheduler")
                .directory(Repository.file("client/src/main/python").toFile())
                .redirectErrorStream(true);
        assertThat(new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("plain\n", "pip install 'surestate[scheduler]'");
    }
}
