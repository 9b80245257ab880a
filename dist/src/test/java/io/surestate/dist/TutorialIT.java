package io.surestate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Types the tutorial, in a directory and on a port of its own, and compares the answers with those on the page. */
@Tag("packaging")
class TutorialIT {
    private static final Document TUTORIAL = Document.of("docs/start/tutorial.md");
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final int SECONDS_MAX = 120;

    /** A reader repeats these commands until they show what the page does. */
    private static final Pattern READS = Pattern.compile("ssctl (get|job (events|logs)) .*");

    /** These words are the same in every run. SUSPECTED is not: it passes, and a busy machine may miss it. */
    private static final Pattern FACT = Pattern.compile("hello from rank \\d|(dev|node-\\d) READY"
            + "|train (submitted|is being cancelled)|Checkpoint: step N|worker/\\d 1 RUNNING \\S+"
            + "|NODE_LOST \\S+ \\S+|resumes from checkpoint step N|rank \\d of 2 on \\S+ starts at step N");

    @TempDir
    private Path directory;

    @Test
    void theJobSurvivesTheLostNode() throws IOException, InterruptedException {
        int port = ServerPorts.take();
        Path installed = Shell.source().resolve("dist/target/surestate/bin").toAbsolutePath();
        Shell shell = new Shell(
                directory,
                Map.of("PATH", installed + ":" + System.getenv("PATH"), "SSCTL_SERVER", "127.0.0.1:" + port));
        Files.writeString(directory.resolve("node-1.yaml"), local(TUTORIAL.block("clusterId:"), port));
        Files.writeString(directory.resolve("train.yaml"), TUTORIAL.block("name: train"));
        List<String> commands = TUTORIAL.commands('$');
        List<String> outputs = TUTORIAL.outputs('$');
        assertThat(commands.get(0)).startsWith("ssctl dev");

        Shell.Running dev = shell.start(local(commands.get(0), port) + " --port " + port);
        List<String> confirmed = new ArrayList<>();
        try {
            await().atMost(PATIENCE).until(() -> dev.text().contains("is ready"));
            for (int i = 1; i < commands.size(); i++) {
                List<String> facts = facts(outputs.get(i));
                type(shell, commands.get(i), facts);
                confirmed.addAll(facts);
            }
        } finally {
            stopAgents();
            shell.run("kill -INT " + dev.process().pid(), SECONDS_MAX);
            assertThat(dev.process().waitFor(SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(confirmed).contains("NODE_LOST worker/1 node-1", "rank 1 of 2 on node-2 starts at step N");
    }

    private static void type(Shell shell, String command, List<String> facts) {
        if (READS.matcher(command).matches()) {
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofSeconds(2))
                    .untilAsserted(() -> run(shell, command, facts));
        } else {
            run(shell, command, facts);
        }
        if (command.startsWith("ssctl job cancel")) {
            // A reader is slower to stop the agent than the agent is to stop the task.
            shell.run("ssctl job wait train", SECONDS_MAX);
        }
    }

    private static void run(Shell shell, String command, List<String> facts) {
        Shell.Result result = shell.run(command, SECONDS_MAX);
        assertThat(result.exit()).as(command + "\n" + result.output()).isZero();
        assertThat(facts(result.output())).as(command + "\n" + result.output()).containsAll(facts);
    }

    /** Step 0 keeps its number, so that a job that starts afresh does not pass for one that resumed. */
    private static List<String> facts(String output) {
        return FACT.matcher(output.replaceAll(" +", " ").replaceAll("step [1-9]\\d*", "step N"))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    private String local(String text, int port) {
        return text.replace(":7300", ":" + port).replace("/tmp/tutorial", directory.toString());
    }

    /** Ends the agents that a failure left, and waits for the one that the last command stops. */
    private void stopAgents() throws IOException {
        for (String node : List.of("node-1", "node-2")) {
            Path pid = directory.resolve(node + ".pid");
            if (Files.exists(pid)) {
                ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).ifPresent(agent -> {
                    // The pid of an agent that has ended may belong to another process, and a zombie has no command.
                    if (isAgent(agent, node)) {
                        agent.destroy();
                        await().atMost(PATIENCE).until(() -> !isAgent(agent, node));
                    }
                });
            }
        }
    }

    private static boolean isAgent(ProcessHandle process, String node) {
        return process.info().commandLine().orElse("").endsWith("--config " + node + ".yaml");
    }
}
