package io.surestate.bench.compare;

import io.surestate.bench.harness.BenchmarkFailed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Runs {@code bench/commands}, a script because it times commands as a shell starts them. */
final class CommandTimes {
    private CommandTimes() {}

    static String table() throws IOException, InterruptedException {
        Path script = Path.of(System.getProperty("surestate.source", "."), "bench/commands");
        Process process = new ProcessBuilder(script.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String table = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new BenchmarkFailed(
                    script + ": exit code " + process.exitValue() + " (expected: 0, or --only without commands)");
        }
        return table;
    }
}
