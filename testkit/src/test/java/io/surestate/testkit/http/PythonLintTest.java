package io.surestate.testkit.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.testkit.example.PythonWheel;
import io.surestate.testkit.example.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PythonLintTest {
    static final Path TOOLS = Path.of(System.getenv().getOrDefault("SURESTATE_FRAMEWORKS", ""), "clients/bin");

    private static final String PACKAGE =
            Repository.file("client/src/main/python").toString();

    private static final String SCHEDULER =
            Repository.file("conf/examples/scheduler").toString();

    @Test
    void thePackageIsTypedAndFormatted(@TempDir Path unpacked) throws Exception {
        run("python", "-m", "zipfile", "--extract", PythonWheel.file().toString(), unpacked.toString());
        run(
                "mypy",
                "--strict",
                "--cache-dir=/dev/null",
                unpacked + "/surestate",
                SCHEDULER,
                "src/test/python/typed_program.py");
        run("ruff", "check", "--no-cache", PACKAGE, SCHEDULER);
        run("ruff", "format", "--no-cache", "--diff", PACKAGE);
    }

    @Test
    void theExampleHookIsTyped() throws Exception {
        String hook = Repository.file("conf/examples/hooks/submit-hook.py").toString();
        run("mypy", "--strict", "--cache-dir=/dev/null", hook);
        run("ruff", "check", "--no-cache", "--isolated", hook);
    }

    @Test
    void theExampleRunIsTyped() throws Exception {
        String example = Repository.file("conf/examples/rl").toString();
        run(
                "mypy",
                "--strict",
                "--cache-dir=/dev/null",
                "--ignore-missing-imports",
                "--allow-subclassing-any",
                example);
        run("ruff", "check", "--no-cache", "--isolated", example);
    }

    @Test
    void theTestProgramsAreLinted() throws Exception {
        run(
                "ruff",
                "check",
                "--no-cache",
                "--isolated",
                "--select=E4,E7,E9,F",
                "src/test/python",
                Repository.file(".ci/lab.d/jobs").toString(),
                "src/test/workflows/with_batchspawner.py");
    }

    private static void run(String tool, String... arguments) throws Exception {
        assumeTrue(
                Files.isDirectory(TOOLS),
                "skipped: no Python tools (expected: .ci/frameworks, and SURESTATE_FRAMEWORKS)");
        List<String> command = new ArrayList<>(List.of(TOOLS.resolve(tool).toString()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
