package io.surestate.bench.job;

import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.SeededHistory;
import io.surestate.bench.harness.ServerRestart;
import io.surestate.cli.SsctlMain;
import io.surestate.testkit.cluster.ClusterLayout;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Times {@code ssctl job list --all} over a long history. */
@Command(name = "JobListTime", description = "Measure the time to the first and the last line of ssctl job list --all.")
public final class JobListTime implements Callable<Integer> {
    private static final double NANOS_PER_SECOND = 1e9;

    @Parameters(
            index = "0",
            paramLabel = "JOBS",
            converter = IntegerArgument.Positive.class,
            description = "Finished jobs.")
    private int jobs;

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchCluster.useShippedFlags();
        BenchCluster.run(ClusterLayout::withDefaultTiming, (cluster, api, threads) -> {
            SeededHistory.add(cluster, api, jobs);
            ServerRestart.seconds(cluster, api.client());
            list(cluster.layout());
        });
        return CommandLine.ExitCode.OK;
    }

    private static void list(ClusterLayout layout) throws IOException, InterruptedException {
        long began = System.nanoTime();
        Process ssctl = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dlogback.configurationFile=logback-bench.xml",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SsctlMain.class.getName(),
                        "job",
                        "list",
                        "--all",
                        "--server=" + layout.endpoint(0))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader out = ssctl.inputReader(StandardCharsets.UTF_8)) {
            String heading = out.readLine();
            long first = System.nanoTime();
            long lines = out.lines().count();
            if (ssctl.waitFor() != 0 || heading == null) {
                throw new BenchmarkFailed(
                        "ssctl job list: exit code " + ssctl.exitValue() + " after " + lines + " jobs");
            }
            System.out.printf(
                    Locale.ROOT,
                    "%d jobs: first line after %.1f s, last after %.1f s%n",
                    lines,
                    (first - began) / NANOS_PER_SECOND,
                    (System.nanoTime() - began) / NANOS_PER_SECOND);
        }
    }
}
