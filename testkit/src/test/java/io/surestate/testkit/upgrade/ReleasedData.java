package io.surestate.testkit.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.server.access.auth.AuthConfig;
import io.surestate.server.config.ServerConfig.ServerAddress;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.resource.ResourceKind;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ClusterLayout.Timing;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The contents of a release's data archive, in a directory: a server, an agent, and what {@code ssctl} printed about them. */
record ReleasedData(Release release, Path directory) {
    static final String AGENT = "n1";

    /** A held job that prints its secret with a script from its upload. */
    static final String UPLOAD_JOB = "uploaded";

    /** The log knows where its server is, so it must be there again: on a loopback address that nothing else uses. */
    static final String ADDRESS = "127.17.30.1";

    private static final String PEER_ADDRESS = "127.17.30.2";

    private static final List<String> ADMIN_KINDS = List.of("attestation", "token");

    ClusterLayout layout() {
        return layout(directory, ADDRESS);
    }

    /** The same server with authentication, under a new certificate authority. */
    ClusterLayout securedLayout() {
        return layout().secured(new AuthConfig(null, null, null, null, null, false));
    }

    /** A peer region, which runs only while the data is written. */
    ClusterLayout peerLayout() {
        return layout(directory.resolve("peer"), PEER_ADDRESS);
    }

    private static ClusterLayout layout(Path directory, String address) {
        return new ClusterLayout(
                directory,
                List.of(new ServerAddress("s1", address + ":7301", address + ":7300")),
                List.of(address + ":7302"),
                Timing.ofLease(Duration.ofHours(1)),
                100,
                "64Ki");
    }

    /** The variables with which {@code ssctl} may do everything. */
    static Map<String, String> adminEnvironment(ClusterLayout layout) {
        String server = layout.endpoint(0).toString();
        if (layout.security().isEmpty()) {
            return Map.of("SSCTL_SERVER", server);
        }
        TlsFiles files = layout.pki().issue("CN=admin,O=admin", TestPki.valid());
        return Map.of(
                "SSCTL_SERVER", server,
                "SSCTL_CA", files.ca().toString(),
                "SSCTL_CERT", files.cert().toString(),
                "SSCTL_KEY", files.key().toString());
    }

    boolean hasResources() {
        return release.hasLevel(FeatureLevels.RESOURCE_KINDS);
    }

    /** The resource kinds that the data has objects of, and that {@code ssctl get} shows without authentication. */
    List<String> kinds() {
        return kindsOfRelease().filter(kind -> !ADMIN_KINDS.contains(kind)).toList();
    }

    boolean hasServices() {
        return release.hasLevel(FeatureLevels.SERVICES);
    }

    boolean hasDeliveries() {
        return release.hasLevel(FeatureLevels.STORED_DELIVERIES);
    }

    /** Every kind that the release knows. Its data must have an object of each. */
    private Stream<String> kindsOfRelease() {
        return ResourceKinds.ALL.stream()
                .filter(kind -> hasResources() && release.hasLevel(kind.level()))
                .map(ResourceKind::name);
    }

    /** The other kinds that it has objects of. */
    List<String> adminKinds() {
        return kindsOfRelease().filter(ADMIN_KINDS::contains).toList();
    }

    /** Commands that print the same before and after an upgrade. */
    List<String> lists() {
        List<String> lists = new ArrayList<>(List.of(
                "job list --all",
                "job events failed",
                "alloc list",
                "hold list --all",
                "units list",
                "countables list",
                "rules list",
                "ledger history gang"));
        if (release.hasLevel(FeatureLevels.TENANTS)) {
            lists.addAll(List.of("tenant list", "reservation list", "job get sweep"));
        }
        return lists;
    }

    Path expected(String command) {
        return directory.resolve("expected").resolve(command.replace(' ', '-') + ".json");
    }

    /** Holds a revision and the digest at it. */
    Path digest() {
        return directory.resolve("expected/digest");
    }

    Path backup() {
        return directory.resolve("expected/backup");
    }

    void unpack() throws IOException, InterruptedException {
        tar("xzf", release.data().toString());
    }

    /** What is in {@code state} is made anew from snapshot and log at each start. */
    void pack() throws IOException, InterruptedException {
        String key = directory.relativize(layout().secretKeyFile()).toString();
        tar(
                "czf",
                release.data().toString(),
                "--exclude=s1/state",
                "--ignore-failed-read",
                "s1",
                "agent-" + AGENT,
                "expected",
                key);
    }

    private void tar(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("tar"));
        command.addAll(List.of(arguments));
        assertThat(new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .inheritIO()
                        .start()
                        .waitFor())
                .isZero();
    }
}
