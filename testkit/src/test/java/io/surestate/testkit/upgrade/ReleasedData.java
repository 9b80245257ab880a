package io.surestate.testkit.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.server.config.ServerConfig.ServerAddress;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ClusterLayout.Timing;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The contents of a release's data archive, in a directory: a server, an agent, and what {@code ssctl} printed about them. */
record ReleasedData(Release release, Path directory) {
    static final String AGENT = "n1";

    /** The log knows where its server is, so it must be there again: on a loopback address that nothing else uses. */
    private static final String ADDRESS = "127.17.30.1";

    ClusterLayout layout() {
        return new ClusterLayout(
                directory,
                List.of(new ServerAddress("s1", ADDRESS + ":7301", ADDRESS + ":7300")),
                List.of(ADDRESS + ":7302"),
                Timing.ofLease(Duration.ofHours(1)),
                100,
                "64Ki");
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
        tar("czf", release.data().toString(), "--exclude=s1/state", "s1", "agent-" + AGENT, "expected");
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
