package io.surestate.testkit.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.DefaultSignals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** A program on a scheduler library that runs against a test's cluster. */
record SchedulerCopy(Process process, Path logFile) implements AutoCloseable {
    static final Duration SOON = Duration.ofSeconds(Long.getLong("surestate.patience", 180));

    static SchedulerCopy start(List<String> command, ClusterLayout layout, Map<String, String> variables)
            throws IOException {
        Path log = Files.createTempFile(layout.directory(), "scheduler", ".log");
        ProcessBuilder builder =
                DefaultSignals.process(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("SSCTL_"));
        builder.environment().put("SSCTL_SERVER", servers(layout));
        builder.environment().putAll(variables);
        return new SchedulerCopy(builder.start(), log);
    }

    static String servers(ClusterLayout layout) {
        return layout.endpoints().stream().map(Object::toString).collect(Collectors.joining(","));
    }

    String log() {
        try {
            return Files.readString(logFile);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Whether the last that it has said about its lease is that it has it. */
    boolean isActive() {
        String log = log();
        return log.lastIndexOf("is active") > log.lastIndexOf("stands by");
    }

    void awaitLog(String text) {
        await().atMost(SOON).untilAsserted(() -> assertThat(log()).contains(text));
    }

    int awaitExit() throws InterruptedException {
        assertThat(process.waitFor(SOON.toSeconds(), TimeUnit.SECONDS))
                .as(log())
                .isTrue();
        return process.exitValue();
    }

    void signal(String name) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
