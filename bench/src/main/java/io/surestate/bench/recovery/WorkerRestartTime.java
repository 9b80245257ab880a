package io.surestate.bench.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.RestartScope;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.ReadyNodes;
import io.surestate.testkit.cluster.Api;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Measures the restart of independent tasks, on three servers and two real agents, with the default backoff. */
@Command(
        name = "WorkerRestartTime",
        description =
                "Kill one of a trainer's workers every five seconds, and measure the time until it is back in the trainer's peers file.")
public final class WorkerRestartTime implements Callable<Integer> {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration PERIOD = Duration.ofSeconds(5);
    private static final long POLL_MILLIS = 5;
    private static final JsonMapper JSON = new JsonMapper();

    @Parameters(
            index = "0",
            paramLabel = "KILLS",
            converter = IntegerArgument.Positive.class,
            description = "Workers to kill, chosen at random.")
    private int kills;

    @Parameters(
            index = "1",
            paramLabel = "WORKERS",
            converter = IntegerArgument.Positive.class,
            description = "Workers of the job, up to 150.")
    private int workers;

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchCluster.run(layout -> layout, (cluster, api, threads) -> {
            cluster.startAgent("n0", "0", "2Gi");
            cluster.startAgent("n1", "1", "2Gi");
            ReadyNodes.await(api, 2);
            Path link = cluster.agentDirectory("n0").resolveSibling("peers-of-trainer");
            api.submit(job(link));
            for (int worker = 0; worker < workers; worker++) {
                awaitListed(link, worker, 1);
            }
            measure(api, link);
        });
        return CommandLine.ExitCode.OK;
    }

    private Job job(Path link) {
        Job.Builder job = Api.shellJob("rl", workers, "exec sleep 1000000").toBuilder();
        JobSpec.Builder spec = job.getSpecBuilder().clearRetry().addPorts("http");
        spec.getGroupsBuilder(0).getResourcesBuilder().setCpuMillicores(1_900 / (workers + 1));
        spec.addGroups(spec.getGroups(0).toBuilder()
                .setName("trainer")
                .setCount(1)
                .setCommand(2, "ln -s \"$SURESTATE_PEERS\" '" + link + "'; exec sleep 1000000"));
        spec.getGroupsBuilder(0).setRestart(RestartScope.RESTART_SCOPE_TASK);
        return job.build();
    }

    private void measure(Api api, Path link) throws InterruptedException {
        Histogram millis = new Histogram(LIMIT.toMillis(), 3);
        Random random = new Random();
        for (int kill = 0; kill < kills; kill++) {
            Task victim = api.job("rl").getTasks(random.nextInt(workers));
            long began = System.nanoTime();
            ProcessHandle.of(victim.getPid()).orElseThrow().destroyForcibly();
            awaitListed(link, victim.getIndex(), victim.getAttempt() + 1);
            Duration took = Duration.ofNanos(System.nanoTime() - began);
            millis.recordValue(took.toMillis());
            Thread.sleep(PERIOD.minus(took));
        }
        GetJobResponse job = api.job("rl");
        if (job.getJob().getStatus().getAttempt() != 1
                || job.getTasks(workers).getState() != TaskState.TASK_STATE_RUNNING) {
            throw new BenchmarkFailed("the trainer has restarted");
        }
        System.out.printf(
                Locale.ROOT,
                "p50 %d ms, min %d, max %d, %d kills; the trainer did not restart%n",
                millis.getValueAtPercentile(50),
                millis.getMinValue(),
                millis.getMaxValue(),
                kills);
    }

    private static void awaitListed(Path peers, int index, int attempt) throws InterruptedException {
        long began = System.nanoTime();
        while (!Files.exists(peers)
                || read(peers)
                        .path("worker")
                        .valueStream()
                        .noneMatch(task -> task.path("index").asInt() == index
                                && task.path("attempt").asInt() == attempt)) {
            if (System.nanoTime() - began > LIMIT.toNanos()) {
                throw new BenchmarkFailed("attempt " + attempt + " of worker " + index + " is not listed");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static JsonNode read(Path peers) {
        try {
            return JSON.readTree(peers.toFile());
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
