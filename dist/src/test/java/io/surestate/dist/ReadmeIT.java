package io.surestate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every command that the README shows works as it stands there. The quickstart has a test of its own; the test command is running. */
class ReadmeIT {
    private static final String DEV = "./ssctl dev";
    private static final long PATIENCE_SECONDS = CommandHost.SOON.toSeconds();

    @Test
    @Tag("packaging")
    @Tag("smoke")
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
                Shell.Result result = shell.run(command, PATIENCE_SECONDS);
                assertThat(result.exit()).as(command + "\n" + result.output()).isZero();
                assertThat(result.output()).as(command).isNotBlank();
            }
        } finally {
            shell.run("kill -INT " + dev.process().pid(), PATIENCE_SECONDS);
            assertThat(dev.process().waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS))
                    .isTrue();
        }
        assertThat(dev.process().exitValue()).as(dev.text()).isZero();
    }

    @Test
    @Tag("packaging")
    @Tag("smoke")
    void completionIsAScriptThatTheShellTakes() {
        Shell shell = new Shell(Map.of());
        assertThat(shell.run("bash -n <(./ssctl completion bash)", PATIENCE_SECONDS)
                        .exit())
                .isZero();
        assertThat(shell.run("./ssctl completion zsh", PATIENCE_SECONDS).output())
                .contains("bashcompinit");
        assertThat(shell.run("./ssctl completion fish", PATIENCE_SECONDS).output())
                .contains("complete -c ssctl");
    }
}
