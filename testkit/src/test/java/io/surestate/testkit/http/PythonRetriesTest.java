package io.surestate.testkit.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.testkit.example.Repository;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Runs the tests of the Python package that need neither a cluster nor other packages. */
class PythonRetriesTest {
    private static final Path PYTHON = Path.of("/usr/bin/python3");

    @Test
    void aChangeWithAnUnknownOutcomeIsRepeated() throws Exception {
        run("unknown_outcome.py");
    }

    @Test
    void uploadsResultsAndSettingsAreHandledAsBySsctl() throws Exception {
        run("local_files.py");
    }

    private static void run(String program) throws Exception {
        assumeTrue(Files.isExecutable(PYTHON), "skipped: python3 is not installed");
        ProcessBuilder builder = new ProcessBuilder(
                        PYTHON.toString(),
                        "-B",
                        Repository.file("testkit/src/test/python/" + program).toString())
                .redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("SSCTL_"));
        builder.environment()
                .put("PYTHONPATH", Repository.file("client/src/main/python").toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
