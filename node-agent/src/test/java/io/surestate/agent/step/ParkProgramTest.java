package io.surestate.agent.step;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.agent.host.Scripts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the program of each architecture, that of the other one under QEMU. */
class ParkProgramTest {
    @ParameterizedTest
    @CsvSource({"amd64, /usr/bin/qemu-x86_64-static", "aarch64, /usr/bin/qemu-aarch64-static"})
    void itWaitsForAnInputAndTheLockAndThenBecomesItsProgram(
            String architecture, Path emulator, @TempDir Path directory) throws IOException {
        boolean isNative = architecture.equals(System.getProperty("os.arch"));
        assumeTrue(isNative || Files.exists(emulator), "needs qemu-user-static");
        Scripts.makeExecutable(Files.write(
                directory.resolve("park"), ParkProgram.of(architecture).orElseThrow()));
        // The program must not run before its input exists, and must then hold the lock.
        String script = """
                mkfifo silent input; exec 3>lock 4<>silent 5<>input
                WORD=kept $0 ./park 345 /bin/sh -c 'cat order; flock -n lock true || echo locked; echo $WORD "$0"' 'a b' &
                until [[ $(</proc/$!/stat) =~ (park|qemu[^\\)]*)\\)\\ S ]] || ! kill -0 $!; do sleep 0.01; done
                echo after >order; echo >&5; wait $!
                $0 ./park 33 /absent; echo $?
                """;

        Process shell = new ProcessBuilder("bash", "-c", script, isNative ? "env" : emulator.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(shell.getInputStream().readAllBytes(), UTF_8).lines())
                .containsExactly("after", "locked", "kept a b", "127");
    }
}
