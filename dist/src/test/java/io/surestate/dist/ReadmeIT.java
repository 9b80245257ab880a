package io.surestate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Every command that the README shows works as it stands there. The quickstart has a test of its own; the test command is running. */
class ReadmeIT {
    private static final String DEV = "./ssctl dev";

    @Test
    void everyCommandOfTheReadmeWorks() throws InterruptedException {
        List<String> commands = Document.of("README.md").commands('$');
        assertThat(commands).startsWith("./ssctl quickstart", "mvn verify", DEV);
        Shell shell = new Shell(Map.of());
        Shell.Running dev = shell.start(DEV);
        try {
            // The first start after a build makes the class-data archives.
            await().atMost(Duration.ofMinutes(10))
                    .until(() ->
                            dev.text().contains("is ready") || !dev.process().isAlive());
            assertThat(dev.text()).contains("is ready");
            for (String command : commands.subList(3, commands.size())) {
                Shell.Result result = shell.run(command, 60);
                assertThat(result.exit()).as(command + "\n" + result.output()).isZero();
                assertThat(result.output()).as(command).isNotBlank();
            }
        } finally {
            shell.run("kill -INT " + dev.process().pid(), 10);
            assertThat(dev.process().waitFor(30, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(dev.process().exitValue()).as(dev.text()).isZero();
    }

    @Test
    void completionIsAScriptThatTheShellTakes() {
        Shell shell = new Shell(Map.of());
        assertThat(shell.run("bash -n <(./ssctl completion bash)", 60).exit()).isZero();
        assertThat(shell.run("./ssctl completion zsh", 60).output()).contains("bashcompinit");
        assertThat(shell.run("./ssctl completion fish", 60).output()).contains("complete -c ssctl");
    }
}
