package io.surestate.testkit.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.api.Tokens;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.Manual;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.StandInGpus;
import io.surestate.testkit.cluster.TestHosts;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.testkit.cluster.UserShell;
import io.surestate.testkit.node.DistributedLaunchTest;
import io.surestate.tls.TlsFiles;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs of authenticated users on two hosts of a secured cluster, with isolation on. */
@Tag("security")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AuthenticatedJobsTest {
    private static final String RUN = "ssctl job run --follow --gpus 1 --cpu 500m --memory 1Gi -e PATH=\"$PATH\" ";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path root;

    private Optional<TestHosts> hosts = Optional.empty();
    private ClusterLayout layout;
    private ProcessCluster cluster;
    private UserShell shell;

    @BeforeAll
    void start() throws Exception {
        Optional<String> missing = TestHosts.missing();
        assumeTrue(missing.isEmpty(), missing.orElse(""));
        hosts = Optional.of(TestHosts.open(2));
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        layout = ClusterLayout.of(root.resolve("with space"), 1, TestHosts.HERE)
                .withLongLease()
                .secured(AuthConfig.withBootstrapToken(Tokens.generate()));
        shell = new UserShell(layout, UserShell.publicClassPath(root));
        cluster = ProcessCluster.withEmbeddedServers(layout);
        String config =
                "discovery: {plugins: ['%s']}\ndrivers: {accounts: {alice: nobody, trusted: root}, mounts: ['%s', '%s']}"
                        .formatted(
                                StandInGpus.plugin(layout.directory(), 2),
                                root,
                                System.getenv().getOrDefault("SURESTATE_FRAMEWORKS", root.toString()));
        for (TestHosts.Host host : hosts.get().all()) {
            cluster.addAgentConfig("n" + host.number(), config);
            cluster.startAgentOn(host, "n" + host.number(), Integer.toString(host.number() - 1), "2Gi");
        }
        try (Api api = Api.of(layout)) {
            await().atMost(Duration.ofMinutes(3)).ignoreExceptions().until(() -> api.readyNodes() == 2);
        }
    }

    @AfterAll
    void end() {
        if (cluster != null) {
            cluster.close();
        }
        hosts.ifPresent(TestHosts::close);
    }

    private String as(String principal) {
        TlsFiles files = layout.pki().issue("CN=" + principal + ",OU=research,O=user", TestPki.valid());
        return "export SSCTL_CA='%s' SSCTL_CERT='%s' SSCTL_KEY='%s'; ".formatted(files.ca(), files.cert(), files.key());
    }

    @Test
    void anUnmappedPrincipalsJobFailsWithAdvice() throws Exception {
        UserShell.Result result = shell.run(as("unmapped") + RUN + "-- true");
        assertThat(result.exitCode()).isPositive();
        assertThat(result.output()).contains("drivers.accounts", "not retried");
    }

    @Test
    @Tag("smoke")
    void theJobTokenEntersItsOwnJobButCannotSubmitOne() throws Exception {
        Path script = UserShell.script(root.resolve("enter"), """
                surestate-mpi-launch "$SURESTATE_NODE" 'echo result: $(id -un)'
                ssctl --ca .surestate/ca.pem --token-file .surestate/job-token job run -- true 2>&1 | sed 's/^/result: /'
                """);
        List<String> results =
                shell.run(as("alice") + RUN + "-- '" + script + "'").results();
        assertThat(results).startsWith("nobody").anyMatch(line -> line.contains("PERMISSION_DENIED"));
    }

    @Test
    void theJobTokenIsRefusedForOtherJobsWhenAlteredAndAfterItsJobEnds() throws Exception {
        String alice = as("alice");
        String run = "ssctl job run --cpu 10m --memory 64Mi --name %s -- sleep 600 && ";
        List<String> found = shell.run(alice + run.formatted("own") + run.formatted("other")
                        + "ssctl job exec own -- sh -c 'echo result: $(cat .surestate/job-token)' && "
                        + "ssctl job exec other -- sh -c 'echo result: $SURESTATE_JOB_UID'")
                .results();
        String token = found.get(0);
        String own = token.substring(token.lastIndexOf('/') + 1);
        String other = found.get(1);
        try {
            assertThat(exec(token, own).results()).containsExactly("entered");
            assertRefused(exec(token, other));
            assertRefused(exec(token.replace("/" + own, "/" + other), other));
        } finally {
            shell.run(alice + "for job in own other; do ssctl job cancel $job; ssctl job wait $job; done");
        }
        assertRefused(exec(token, own));
        assertKeysStayWithTheAgents();
    }

    private UserShell.Result exec(String token, String job) throws Exception {
        return shell.run("SSCTL_TOKEN='%s' ssctl --ca '%s' --tenant research job exec %s -- echo result: entered"
                .formatted(token, layout.pki().ca(), job));
    }

    private static void assertRefused(UserShell.Result result) {
        assertThat(result.output())
                .containsAnyOf("UNAUTHENTICATED", "PERMISSION_DENIED")
                .doesNotContain("entered");
    }

    private void assertKeysStayWithTheAgents() throws IOException {
        Map<Path, String> contents = new HashMap<>();
        for (File file : com.google.common.io.Files.fileTraverser()
                .breadthFirst(layout.directory().toFile())) {
            if (file.isFile()
                    && !file.getPath().contains("/tasks/")
                    && !file.getPath().contains("/sandboxes/")) {
                contents.put(file.toPath(), Files.readString(file.toPath(), StandardCharsets.ISO_8859_1));
            }
        }
        assertThat(contents.keySet())
                .filteredOn(file -> file.endsWith("job-token-key"))
                .hasSize(2)
                .allSatisfy(key -> assertThat(contents.keySet())
                        .filteredOn(file ->
                                Objects.requireNonNull(contents.get(file)).contains(contents.get(key)))
                        .containsExactly(key));
    }

    /** The frameworks may be installed where only root can read them. */
    @ParameterizedTest
    @CsvSource({"openmpi,trusted", "mpich,trusted", "debian-openmpi,alice", "debian-mpich,alice"})
    void mpiRunsOnBothHosts(String mpi, String principal) throws Exception {
        Path programs = DistributedLaunchTest.prepareSolver(layout.directory(), mpi);
        assertThat(shell.run(programs, as(principal) + Manual.command("solve")).results())
                .containsExactlyInAnyOrder("6 n1", "6 n1", "6 n2", "6 n2");
    }

    @Test
    void onlyTheOwnerFetchesAJobsFiles() throws Exception {
        assertThat(shell.run(
                                as("alice") + RUN
                                        + "--name mine -- sh -c 'echo result: 42 >answer' && ssctl job fetch mine && cat mine/answer")
                        .results())
                .containsExactly("42");
        assertThat(shell.run(as("colleague") + "ssctl job fetch mine").output()).contains("PERMISSION_DENIED");
    }
}
