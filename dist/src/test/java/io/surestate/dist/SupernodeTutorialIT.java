package io.surestate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Types the tutorial word for word, and expects each piece of output that the page shows, in its order. */
@Tag("packaging")
class SupernodeTutorialIT {
    private static final Document TUTORIAL = Document.of("docs/start/supernode.md");
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int SECONDS_MAX = 120;
    /** A reader repeats these commands until they show what the page does. */
    private static final Pattern READS =
            Pattern.compile("ssctl (get|topology|job (events|explain)|maintenance status) .*");

    @Test
    void everyCommandPrintsWhatThePageShows(@TempDir Path directory) throws IOException, InterruptedException {
        int port = ServerPorts.take();
        Path installed = Shell.source().resolve("dist/target/surestate/bin").toAbsolutePath();
        Shell shell = new Shell(
                directory,
                Map.of("PATH", installed + ":" + System.getenv("PATH"), "SSCTL_SERVER", "127.0.0.1:" + port));
        Files.writeString(directory.resolve("train.yaml"), TUTORIAL.block("name: train"));
        Files.writeString(directory.resolve("large.yaml"), TUTORIAL.block("name: large"));
        List<String> commands = TUTORIAL.commands('$');
        List<String> outputs = TUTORIAL.outputs('$');
        assertThat(commands).hasSizeGreaterThan(10);

        Shell.Running dev = shell.start(commands.get(0) + " --port " + port);
        try {
            await().atMost(PATIENCE).until(() -> dev.text().contains("72 simulated nodes are ready."));
            for (int i = 1; i < commands.size(); i++) {
                String command = commands.get(i);
                String shown = outputs.get(i);
                if (READS.matcher(command).matches()) {
                    await().atMost(PATIENCE)
                            .pollInterval(Duration.ofSeconds(2))
                            .untilAsserted(() -> type(shell, command, shown));
                } else {
                    type(shell, command, shown);
                }
            }
        } finally {
            shell.run("kill -INT " + dev.process().pid(), SECONDS_MAX);
            assertThat(dev.process().waitFor(SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
        }
    }

    private static void type(Shell shell, String command, String shown) {
        Shell.Result result = shell.run(command, SECONDS_MAX);
        assertThat(result.exit()).as(command + "\n" + result.output()).isZero();
        List<String> pieces = Stream.of(shown.replaceAll(" +", " ").split("\\.\\.\\.|\n"))
                .map(String::strip)
                .filter(piece -> !piece.isEmpty())
                .toList();
        if (!pieces.isEmpty()) {
            assertThat(result.output().replaceAll(" +", " ")).as(command).containsSubsequence(pieces);
        }
    }
}
