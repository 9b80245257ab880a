package io.surestate.testkit.cluster;

import java.util.List;
import java.util.stream.Stream;

/** Starts the processes that a test sends signals to. They would otherwise ignore or block what the build does, as under nohup. */
public final class DefaultSignals {
    private DefaultSignals() {}

    public static ProcessBuilder process(String... command) {
        return process(List.of(command));
    }

    public static ProcessBuilder process(List<String> command) {
        return new ProcessBuilder(Stream.concat(Stream.of("env", "--default-signal"), command.stream())
                .toList());
    }
}
