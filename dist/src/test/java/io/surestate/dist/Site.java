package io.surestate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A login host, two nodes and a server with accounts from LDAP; the script {@code site} describes them. */
final class Site {
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final String ERRORS_ON_FAILURE =
            "set -e; exec 2>/tmp/errors-$$; trap '[ $? = 0 ] || cat /tmp/errors-$$' EXIT\n";

    private final Shell shell = new Shell(Map.of());
    private final Path directory;
    private final Shell.Running running;

    /** Skips the test where there can be none. */
    Site(Path directory) {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can make the site's namespaces");
        assumeTrue(
                Files.exists(
                        Path.of(System.getenv().getOrDefault("SURESTATE_DAEMONS", "/nonexistent"), "usr/sbin/sssd")),
                "SURESTATE_DAEMONS has no SSSD; see .ci/daemons");
        this.directory = directory;
        this.running = shell.start(command("up", "dist/target/surestate"));
    }

    void awaitReady() {
        await().atMost(LIMIT)
                .until(() ->
                        running.text().endsWith("ready\n") || !running.process().isAlive());
        assertThat(running.text()).endsWith("ready\n");
    }

    private String command(String... words) {
        return Stream.concat(Stream.of("dist/src/test/resources/site", directory.toString()), Stream.of(words))
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    /** Runs the script {@code site} with these words after its directory. */
    Shell.Result run(String... words) {
        return shell.run(command(words) + " </dev/null", LIMIT.toSeconds());
    }

    /** The standard output of a script in a login shell, in which every command must succeed. */
    String as(String account, String script) {
        Shell.Result result = run("as", account, ERRORS_ON_FAILURE + script);
        assertThat(result.exit()).as(result.output()).isZero();
        return result.output();
    }

    Shell.Running startAs(String account, String script) {
        return shell.start(command("as", account, script) + " </dev/null");
    }

    void stop() throws IOException {
        running.process().getOutputStream().close();
        await().atMost(LIMIT).until(() -> !running.process().isAlive());
    }
}
