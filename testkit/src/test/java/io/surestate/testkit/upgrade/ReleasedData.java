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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A directory holds the contents of a release's data archive: a server, an agent, and what {@code ssctl} printed about them. */
record ReleasedData(Release release, Path directory) {
    static final String AGENT = "n1";

    /** This held job prints its secret with a script from its upload. */
    static final String UPLOAD_JOB = "uploaded";

    /** The log knows where its server is, so it must be there again: on a loopback address that nothing else uses. */
    static final String ADDRESS = "127.17.30.1";

    private static final String PEER_ADDRESS = "127.17.30.2";

    private static final List<String> ADMIN_KINDS = List.of("attestation", "token", "access", "user");

    ClusterLayout layout() {
        return layout(directory, ADDRESS);
    }

    /** Describes the same server with authentication, under a new certificate authority. */
    ClusterLayout securedLayout() {
        return layout().secured(new AuthConfig(null, null, null, null, null, false));
    }

    /** The peer region runs only while the data is written. */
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

    /** With these variables, {@code ssctl} may do everything. */
    static Map<String, String> adminEnvironment(ClusterLayout layout) {
        return environment(layout, "CN=admin,O=admin");
    }

    /** With these variables, {@code ssctl} acts as a member who has private objects. */
    static Map<String, String> memberEnvironment(ClusterLayout layout) {
        return environment(layout, "CN=alice,OU=speech,O=member");
    }

    private static Map<String, String> environment(ClusterLayout layout, String subject) {
        String server = layout.endpoint(0).toString();
        if (layout.security().isEmpty()) {
            return Map.of("SSCTL_SERVER", server);
        }
        TlsFiles files = layout.pki().issue(subject, TestPki.valid());
        return Map.of(
                "SSCTL_SERVER", server,
                "SSCTL_CA", files.ca().toString(),
                "SSCTL_CERT", files.cert().toString(),
                "SSCTL_KEY", files.key().toString());
    }

    boolean hasResources() {
        return release.hasLevel(FeatureLevels.RESOURCE_KINDS);
    }

    /** The data has objects of these resource kinds, which {@code ssctl get} shows without authentication. */
    List<String> kinds() {
        return kindsOfRelease().filter(kind -> !ADMIN_KINDS.contains(kind)).toList();
    }

    boolean hasDeliveries() {
        return release.hasLevel(FeatureLevels.STORED_DELIVERIES);
    }

    boolean hasMembers() {
        return release.hasLevel(FeatureLevels.MEMBERS);
    }

    /** The data must have an object of every kind that the release knows. */
    private Stream<String> kindsOfRelease() {
        return ResourceKinds.ALL.stream()
                .filter(kind -> hasResources() && release.hasLevel(kind.level()))
                .map(ResourceKind::name);
    }

    /** Only an admin reads the objects of these kinds. */
    List<String> adminKinds() {
        return kindsOfRelease().filter(ADMIN_KINDS::contains).toList();
    }

    /** These commands print the same for the member before and after an upgrade. */
    List<String> memberLists() {
        return hasMembers()
                ? List.of("secret list", "job get private", "job events private", "get service own")
                : List.of();
    }

    /** These commands print the same before and after an upgrade. */
    List<String> lists() throws IOException {
        List<String> lists = new ArrayList<>(List.of(
                "job list --all",
                "job events failed",
                "alloc list",
                "hold list --all",
                "units list",
                "consumables list",
                "rules list",
                "ledger history gang"));
        if (release.hasLevel(FeatureLevels.TENANTS)) {
            lists.addAll(List.of("tenant list", "reservation list", "job get sweep"));
        }
        if (release.hasLevel(FeatureLevels.JOB_CLASSES)) {
            lists.add("job get " + Files.readString(jobWithSteps()));
            lists.addAll(List.of("job get classed", "job get again", "job events again"));
        }
        if (release.hasLevel(FeatureLevels.USAGE_SUMS)) {
            lists.addAll(List.of("job get either", "job get bulk"));
        }
        if (release.hasLevel(FeatureLevels.DOMAIN_WAIT)) {
            lists.addAll(List.of("job get once", "job get elastic", "job events resumed"));
        }
        if (release.hasLevel(FeatureLevels.LEASES)) {
            lists.addAll(List.of("job get staged", "job get sharing", "cluster queue"));
        }
        return lists;
    }

    Path expected(String command) {
        return directory
                .resolve("expected")
                .resolve(command.replace("consumables ", "countables ").replace(' ', '-') + ".json");
    }

    /** This file holds a revision and the digest at it. */
    Path digest() {
        return directory.resolve("expected/digest");
    }

    /** This file holds the number of the batch job that has records of steps. */
    Path jobWithSteps() {
        return directory.resolve("expected/job-with-steps");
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
