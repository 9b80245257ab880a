package io.surestate.bench.job;

import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.cli.Invocation;
import io.surestate.command.Caller;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;

/** Times commands of ssctl in this process, as the command service would run them. */
final class CommandTimes {
    private CommandTimes() {}

    private static long lines(String server, String command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int code = new Invocation(
                        InputStream.nullInputStream(),
                        out,
                        System.err,
                        Map.of("SSCTL_SERVER", server),
                        false,
                        () -> false,
                        Caller.SELF)
                .run(command.split(" ", -1));
        if (code != 0) {
            throw new BenchmarkFailed(command + ": exit code " + code);
        }
        return out.toString(StandardCharsets.UTF_8).lines().count();
    }

    /** Prints the median and the longest time of so many runs. */
    static void print(String what, String server, int runs, IntFunction<String> command) {
        double[] seconds = new double[runs];
        long lines = 0;
        for (int run = 0; run < runs; run++) {
            long began = System.nanoTime();
            lines = lines(server, command.apply(run));
            seconds[run] = (System.nanoTime() - began) / 1e9;
        }
        Arrays.sort(seconds);
        System.out.printf(
                Locale.ROOT,
                "%s: %d lines, median %.3f s, longest %.3f s%n",
                what,
                lines,
                seconds[runs / 2],
                seconds[runs - 1]);
    }
}
