package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.Tokens;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.TestHosts;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.testkit.cluster.UserShell;
import io.surestate.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A secured cluster of one server and nodes with two cores, for shell sessions that have Slurm's commands on their PATH. Jobs run
 * as the account of the test, and have no credentials but their job token.
 */
final class SlurmSite implements AutoCloseable {
    private static final String COMMANDS =
            "sacct sacctmgr salloc sbatch scancel scontrol sdiag seff sinfo squeue sreport srun sshare sstat";

    private final ClusterLayout layout;
    private final UserShell shell;
    private final Path commands;
    private final ProcessCluster cluster;

    SlurmSite(Path root) throws IOException {
        this(root, ClusterLayout.of(root.resolve("cluster"), 1));
    }

    SlurmSite(Path root, ClusterLayout server) throws IOException {
        layout = server.with(ClusterLayout.Timing.ofLease(Duration.ofMinutes(1)))
                .secured(AuthConfig.withBootstrapToken(Tokens.generate()));
        // Jobs have a /tmp of their own, which hides a checkout that lies there.
        shell = new UserShell(layout, UserShell.publicClassPath(root));

        commands = Files.createDirectories(root.resolve("slurm"));
        for (String command : COMMANDS.split(" ", -1)) {
            UserShell.script(commands.resolve(command), "exec ssctl slurm " + command + " \"$@\"");
        }
        cluster = ProcessCluster.withEmbeddedServers(layout);
    }

    void startNode() {
        startNodes(1);
    }

    /** Adds a line to the configuration of a node that is started later. */
    void addAgentConfig(String node, String line) {
        cluster.addAgentConfig(node, line);
    }

    /** Runs the agent of a node that is started later from the class path of a release. */
    void useRelease(String node, String classPath) {
        cluster.useClassPath(node, classPath);
    }

    /** Replaces such an agent with one of this version, and waits until it has registered. */
    void upgradeAgent(String node) {
        replaceAgent(node, () -> cluster.useOwnClassPath(node));
    }

    /** Replaces an agent with that of a release, and waits until it has registered. */
    void downgradeAgent(String node, String classPath) {
        replaceAgent(node, () -> cluster.useClassPath(node, classPath));
    }

    private void replaceAgent(String node, Runnable install) {
        try (Api api = Api.of(layout)) {
            String before = api.node(node).getNode().getStatus().getIncarnation();
            cluster.stopAgent(node);
            install.run();
            cluster.restartAgent(node);
            await().atMost(Duration.ofMinutes(3))
                    .until(() -> !api.node(node)
                            .getNode()
                            .getStatus()
                            .getIncarnation()
                            .equals(before));
        }
    }

    void killAgent(String node) {
        cluster.killAgent(node);
    }

    void restartAgent(String node) {
        cluster.restartAgent(node);
    }

    /** All on this host. */
    void startNodes(int count) {
        for (int number = 1; number <= count; number++) {
            configure("n" + number);
            cluster.startAgent("n" + number, "0-1", "6Gi");
        }
        awaitNodes(count);
    }

    /** One node on each host. The server must listen on {@link TestHosts#HERE}. */
    void startNodes(TestHosts hosts) {
        for (TestHosts.Host host : hosts.all()) {
            configure("n" + host.number());
            cluster.startAgentOn(host, "n" + host.number(), "0-1", "4Gi");
        }
        awaitNodes(hosts.all().size());
    }

    private void configure(String node) {
        cluster.addAgentConfig(
                node,
                "drivers: {accounts: {alice: '%s', bob: nobody}, mounts: ['%s'], images: ['/']}"
                        .formatted(
                                System.getProperty("user.name"),
                                layout.directory().getParent()));
    }

    private void awaitNodes(int count) {
        try (Api api = Api.of(layout)) {
            await().atMost(Duration.ofMinutes(3)).ignoreExceptions().until(() -> api.readyNodes() == count);
        }
    }

    /** Runs a Bash script as the user alice, in which {@code admin COMMAND} runs as an admin, and {@code bob COMMAND} as a colleague. Returns its standard output. */
    List<String> run(Path directory, String script) throws IOException, InterruptedException {
        Files.writeString(
                directory.resolve("session"),
                "export HOME=$PWD USER=alice %s\nadmin() { %s \"$@\"; }\nbob() { %s \"$@\"; }\n%s"
                        .formatted(
                                credentials("CN=alice,OU=research,O=user"),
                                credentials("CN=boss,O=admin"),
                                credentials("CN=bob,OU=research,O=user"),
                                script));
        UserShell.Result result = shell.run(
                commands, "cd '%s'; bash -e session >printed || { cat printed *.out; false; }".formatted(directory));
        assertThat(result.exitCode()).as(result.output()).isZero();
        return Files.readAllLines(directory.resolve("printed"));
    }

    /** Returns ssctl in this JVM, as the person with this certificate subject. */
    InProcessSsctl ssctl(Path home, String subject) {
        TlsFiles files = layout.pki().issue(subject, TestPki.valid());
        return new InProcessSsctl(
                home,
                Map.of(
                        "SSCTL_SERVER", layout.endpoint(0).toString(),
                        "SSCTL_CA", files.ca().toString(),
                        "SSCTL_CERT", files.cert().toString(),
                        "SSCTL_KEY", files.key().toString()));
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
