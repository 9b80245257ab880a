package io.surestate.bench.job;

import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.ReadyNodes;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Measures job and placement throughput on three servers and one process of simulated agents. Callers submit jobs
 * sequentially; a watch records when each gang is allocated and finishes.
 */
@Command(
        name = "JobLoad",
        description =
                "Measure jobs and placements per second, from submit to allocated and to finished, on simulated nodes.")
public final class JobLoad implements Callable<Integer> {
    @Parameters(
            index = "0",
            paramLabel = "JOBS",
            converter = IntegerArgument.Positive.class,
            description = "Jobs to measure with.")
    private int jobs;

    @Parameters(
            index = "1",
            paramLabel = "TASKS",
            converter = IntegerArgument.Positive.class,
            description = "Tasks of each job.")
    private int tasks;

    @Parameters(
            index = "2",
            paramLabel = "CALLERS",
            converter = IntegerArgument.Positive.class,
            description = "Callers that submit at the same time.")
    private int callers;

    @Parameters(
            index = "3",
            paramLabel = "NODES",
            converter = IntegerArgument.Positive.class,
            description = "Simulated nodes of eight devices.")
    private int nodes;

    @Parameters(
            index = "4",
            paramLabel = "WARM_UP_JOBS",
            converter = IntegerArgument.NotNegative.class,
            description = "Warm-up jobs.")
    private int warmUpJobs;

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchCluster.useShippedFlags();
        BenchCluster.run((cluster, api, threads) -> {
            cluster.startFakeNodes("fake", nodes + "x8");
            ReadyNodes.await(api, nodes);
            try (JobBatches batches = new JobBatches(api.client(), threads)) {
                batches.run("warm", warmUpJobs, tasks, callers);
                System.out.println(batches.run("load", jobs, tasks, callers));
            }
        });
        return CommandLine.ExitCode.OK;
    }
}
