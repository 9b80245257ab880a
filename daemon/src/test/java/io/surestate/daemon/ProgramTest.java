package io.surestate.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With real programs. */
class ProgramTest {
    @TempDir
    Path root;

    @Test
    void saysWhatTheProgramPrintsInAPlainEnvironment() {
        assertThat(run("echo \"$1 $LC_ALL ${HOME:-homeless}\"", Duration.ofSeconds(20), 100, "word"))
                .isEqualTo(new Program.Output("word C homeless\n"));
    }

    @Test
    void aProgramThatIsNotThereIsMissing() {
        assertThat(new Program("no-such-tool", bounds(Duration.ofSeconds(1), 10)).run(List.of()))
                .isEqualTo(new Program.Missing());
    }

    @Test
    void aFailureNamesTheProgramItsCodeAndWhatItSaidLast() {
        assertThat(run("echo one; echo two >&2; exit 9", Duration.ofSeconds(20), 100))
                .isInstanceOfSatisfying(
                        Program.Failed.class,
                        failed -> assertThat(failed.reason()).isEqualTo("tool: exit code 9: two"));
    }

    @Test
    void aProgramThatHangsIsKilledWithAllThatItStarted() throws IOException {
        Program.Result result = run("sleep 1000 & echo $! >" + root + "/child; wait", Duration.ofMillis(700), 100);

        assertThat(result).isEqualTo(new Program.Failed("tool: timed out after 700 ms", new Program.Output(""), true));
        long child = Long.parseLong(Files.readString(root.resolve("child")).strip());
        ProcessHandle.of(child).ifPresent(handle -> handle.onExit().join());
    }

    @Test
    void aProgramThatHoldsItsOutputOpenForAChildIsNotWaitedFor() {
        assertThat(run("sleep 3 & echo done", Duration.ofSeconds(20), 100)).isEqualTo(new Program.Output("done\n"));
    }

    @Test
    void outputBeyondTheBoundIsAFailure() {
        assertThat(run("yes", Duration.ofSeconds(20), 10_000))
                .isEqualTo(new Program.Failed("tool: more than 10000 bytes of output"));
    }

    @Test
    void aFileThatIsNoProgramIsAFailure() throws IOException {
        Path tool = root.resolve("tool");
        Files.write(tool, new byte[] {0, 1, 2});
        assertThat(tool.toFile().setExecutable(true)).isTrue();
        assertThat(new Program(tool.toString(), bounds(Duration.ofSeconds(20), 100)).run(List.of()))
                .isInstanceOf(Program.Failed.class);
    }

    private Program.Result run(String script, Duration limit, int bytesMax, String... arguments) {
        write(script);
        return new Program("tool", bounds(limit, bytesMax)).run(List.of(arguments));
    }

    private void write(String script) {
        Path tool = root.resolve("tool");
        try {
            Files.writeString(tool, "#!/bin/sh\n" + script + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        assertThat(tool.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void whatIsRunForWhatItDoesSaysWhyItDidNot() {
        Program missing = new Program("no-such-tool", bounds(Duration.ofSeconds(1), 10));
        assertThatThrownBy(() -> missing.execute(List.of()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("no-such-tool: no such program");
        write("test \"$WORD\" = x");
        Program tool = new Program("tool", bounds(Duration.ofSeconds(20), 100), Map.of("WORD", "y"));
        assertThatThrownBy(() -> tool.execute(List.of())).hasMessage("tool: exit code 1");
    }

    private Program.Bounds bounds(Duration limit, int bytesMax) {
        return new Program.Bounds(root + ":/usr/bin:/bin", limit, bytesMax);
    }

    @Test
    void standardErrorIsNoPartOfTheOutputAndNeverBlocksTheProgram() throws IOException {
        assertThat(run("head -c 200000 /dev/zero >&2; echo result", Duration.ofSeconds(20), 100))
                .isInstanceOfSatisfying(
                        Program.Output.class,
                        output -> assertThat(output.text()).isEqualTo("result\n"));
    }
}
