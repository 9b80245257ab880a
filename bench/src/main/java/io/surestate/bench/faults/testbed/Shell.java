package io.surestate.bench.faults.testbed;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** Runs short commands. */
public final class Shell {
    private Shell() {}

    /** Returns the command's output, and throws if it fails. */
    public static String run(Object... words) {
        return run(Stream.of(words).map(String::valueOf).toList());
    }

    static String run(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            int code = process.onExit().join().exitValue();
            if (code != 0) {
                throw new IllegalStateException(String.join(" ", command) + ": exit code " + code + ": " + output);
            }
            return output;
        } catch (IOException cannotRun) {
            throw new UncheckedIOException(cannotRun);
        }
    }
}
