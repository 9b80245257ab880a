package io.surestate.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.Tokens;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A secured cluster of one server and one node with two cores, for shell sessions that have Slurm's commands on their PATH. Jobs run
 * as the account of the test, and have no credentials but their job token.
 */
final class SlurmSite implements AutoCloseable {
    private static final String COMMANDS = "sacct sacctmgr sbatch scancel scontrol seff sinfo squeue srun sshare sstat";

    private final ClusterLayout layout;
    private final UserShell shell;
    private final Path commands;
    private final ProcessCluster cluster;

    SlurmSite(Path root) throws IOException {
        layout = ClusterLayout.of(root.resolve("cluster"), 1)
                .with(ClusterLayout.Timing.ofLease(Duration.ofMinutes(1)))
                .secured(AuthConfig.withBootstrapToken(Tokens.generate()));
        shell = new UserShell(layout);
        commands = Files.createDirectories(root.resolve("slurm"));
        for (String command : COMMANDS.split(" ", -1)) {
            UserShell.script(commands.resolve(command), "exec ssctl slurm " + command + " \"$@\"");
        }
        cluster = ProcessCluster.start(layout);
    }

    void startNode() {
        cluster.addAgentConfig(
                "n1",
                "drivers: {accounts: {alice: '%s'}, mounts: ['%s']}"
                        .formatted(
                                System.getProperty("user.name"),
                                layout.directory().getParent()));
        cluster.startAgent("n1", "0-1", "6Gi");
        try (Api api = Api.of(layout)) {
            await().atMost(Duration.ofMinutes(3)).ignoreExceptions().until(() -> api.readyNodes() == 1);
        }
    }

    /** Runs a Bash script as the user alice, in which {@code admin COMMAND} runs as an admin. Returns its standard output. */
    List<String> run(Path directory, String script) throws IOException, InterruptedException {
        Files.writeString(
                directory.resolve("session"),
                "export HOME=$PWD USER=alice %s\nadmin() { %s \"$@\"; }\n%s"
                        .formatted(credentials("CN=alice,OU=research,O=user"), credentials("CN=boss,O=admin"), script));
        UserShell.Result result = shell.run(
                commands, "cd '%s'; bash -e session >printed || { cat printed *.out; false; }".formatted(directory));
        assertThat(result.exitCode()).as(result.output()).isZero();
        return Files.readAllLines(directory.resolve("printed"));
    }

    private String credentials(String subject) {
        TlsFiles files = layout.pki().issue(subject, TestPki.valid());
        return "SSCTL_CA='%s' SSCTL_CERT='%s' SSCTL_KEY='%s'".formatted(files.ca(), files.cert(), files.key());
    }

    @Override
    public void close() {
        cluster.close();
    }
}
