package io.surestate.agent;

import static io.surestate.agent.supervision.RealProcesses.await;
import static io.surestate.agent.supervision.RealProcesses.killTasks;

import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Agents in JVMs of their own, all on one data directory, and the leader in this JVM that they connect to. */
final class AgentProgram implements AutoCloseable {
    /** A task that runs until it is killed. */
    static final String ENDLESS = "while :; do sleep 0.05; done";

    private final List<Process> agents = new ArrayList<>();
    private final FakeLeader leader = new FakeLeader();
    private final Path root;

    AgentProgram(Path root) throws IOException {
        this.root = root;
    }

    FakeLeader leader() {
        return leader;
    }

    /** With more lines of configuration. */
    Process start(String more) {
        return start(more, List.of());
    }

    /**
     * Starts it through a program such as nsenter. Returns once it has read its configuration or has ended, since on a busy machine the
     * start of a JVM would use up most of the time that a test allows for the agent's first step.
     */
    Process start(String more, List<String> through) {
        try {
            int logged = Files.exists(root.resolve("agent.log")) ? log().length() : 0;
            Path config = root.resolve("agent.yaml");
            Files.writeString(
                    config,
                    "clusterId: c\nnodeName: n\nservers: [\"" + leader.endpoint() + "\"]\ndataDir: "
                            + root.resolve("data") + "\n" + more);
            Process agent = new ProcessBuilder(Stream.concat(
                                    through.stream(),
                                    Stream.of(
                                            Path.of(System.getProperty("java.home"), "bin/java")
                                                    .toString(),
                                            "-Xmx64m",
                                            "-XX:+UseSerialGC",
                                            "-XX:TieredStopAtLevel=1",
                                            "-XX:+UnlockDiagnosticVMOptions",
                                            "-XX:-BytecodeVerificationRemote",
                                            "-cp",
                                            System.getProperty("java.class.path"),
                                            AgentMain.class.getName(),
                                            "--config",
                                            config.toString()))
                            .toList())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(
                            root.resolve("agent.log").toFile()))
                    .start();
            agents.add(agent);
            Awaitility.await("the start of the agent's JVM")
                    .atMost(Duration.ofMinutes(3))
                    .until(() -> !agent.isAlive() || log().indexOf("Starting with configuration", logged) >= 0);
            return agent;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void kill() {
        agents.forEach(agent -> agent.destroyForcibly().onExit().join());
    }

    void awaitState(String allocationId, TaskState state) {
        await(allocationId + " " + state, () -> leader.state(allocationId) == state);
    }

    static void signal(String name, long pid) {
        try {
            new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid)
                    .start()
                    .onExit()
                    .join();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static long firstNumber(Path file) {
        try {
            return Long.parseLong(Files.readString(file).split("[ \n]", -1)[0]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String log() {
        try {
            return Files.readString(root.resolve("agent.log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        kill();
        Path data = root.resolve("data");
        if (Files.exists(data.resolve("keeper/pid"))) {
            signal("KILL", firstNumber(data.resolve("keeper/pid")));
            killTasks(data, Files.readString(data.resolve("node-id")).strip());
        }
        leader.close();
    }
}
