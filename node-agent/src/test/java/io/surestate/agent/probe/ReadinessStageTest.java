package io.surestate.agent.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.driver.Tasks;
import io.surestate.agent.fake.SimulatedDriver;
import io.surestate.agent.fake.TaskScript;
import io.surestate.agent.stage.TaskRunner;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Heartbeat;
import io.surestate.api.v1.ProbeResult;
import io.surestate.api.v1.ReadinessProbe;
import io.surestate.api.v1.TaskProbe;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReadinessStageTest {
    private static final long PERIOD = 1_000;

    private Supplier<CompletableFuture<Void>> check = () -> CompletableFuture.completedFuture(null);
    private CompletableFuture<Double> scrape = CompletableFuture.completedFuture(3.0);
    private final ReadinessStage stage = new ReadinessStage(new Prober() {
        @Override
        public CompletableFuture<Void> check(TaskProbe probe) {
            return check.get();
        }

        @Override
        public CompletableFuture<Double> scrape(TaskProbe probe) {
            return scrape;
        }
    });
    private final TaskRunner runner =
            new TaskRunner(new SimulatedDriver(task -> new TaskScript.Run(1_000_000, 0, 0)), List.of(stage));
    private final DesiredTask task = Tasks.shell(1, "serve").toBuilder()
            .setProbe(TaskProbe.newBuilder()
                    .setMetricsPort(1)
                    .setReadiness(ReadinessProbe.newBuilder()
                            .setPeriodMillis(PERIOD)
                            .setTimeoutMillis(PERIOD)
                            .setFailureThreshold(2)))
            .build();
    private long now;

    private List<ProbeResult> afterProbes(int count) {
        runner.follow(DesiredState.newBuilder().addTasks(task).build());
        IntStream.range(0, count).forEach(any -> runner.poll(now += PERIOD));
        Heartbeat.Builder heartbeat = Heartbeat.newBuilder();
        runner.report(heartbeat);
        return heartbeat.getProbesList();
    }

    @Test
    void onePassMakesATaskReadyAndOnlyEnoughFailuresUnready() {
        assertThat(afterProbes(1)).singleElement().matches(result -> result.getReady() && result.getLoad() == 3);
        check = () -> CompletableFuture.failedFuture(new IOException("status 503"));
        assertThat(afterProbes(1)).singleElement().matches(ProbeResult::getReady);
        assertThat(afterProbes(1))
                .containsExactly(ProbeResult.newBuilder()
                        .setAllocationId("a-1")
                        .setMessage("status 503")
                        .setLoad(3)
                        .build());
    }

    @Test
    void aTaskThatAnswersNothingKeepsItsLastReadingAndAHealthyOneLosesIt() {
        afterProbes(1);
        check = () -> CompletableFuture.failedFuture(new IOException("no answer"));
        scrape = CompletableFuture.failedFuture(new IOException("no answer"));
        assertThat(afterProbes(3)).singleElement().matches(result -> !result.getReady() && result.getLoad() == 3);

        check = () -> CompletableFuture.completedFuture(null);
        assertThat(afterProbes(1)).singleElement().matches(result -> result.getReady() && !result.hasLoad());
    }

    @Test
    void aNewAgentSaysNothingUntilItKnowsAndAProbeThatHangsFails() {
        CompletableFuture<Void> hanging = new CompletableFuture<>();
        check = () -> hanging.isDone() ? new CompletableFuture<>() : hanging;

        assertThat(afterProbes(2)).isEmpty();
        assertThat(hanging).isCancelled();
        assertThat(afterProbes(2)).extracting(ProbeResult::getMessage).containsExactly("no answer within 1 s");
    }

    @Test
    void aTaskRunsOnForItsStopDelay() {
        runner.start(task, any -> true);
        DesiredTask stopping =
                task.toBuilder().setStop(true).setStopDelayMillis(5_000).build();
        List<Boolean> ended = new ArrayList<>();
        for (int second = 0; second < 7; second++) {
            runner.poll(now += 1_000);
            ended.add(runner.tasks().get(0).ended());
            runner.stop(stopping);
        }

        assertThat(ended.indexOf(true)).isEqualTo(6);
    }
}
