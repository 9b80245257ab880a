package io.surestate.agent.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.NetworkMode;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Failures, with a stand-in for nft. {@code NetworkIsolationTest} sends real packets. */
class NetworkSegmentsTest {
    @TempDir
    Path root;

    private NftTable table() {
        return new NftTable(
                new Program("nft", new Program.Bounds(root.toString(), Duration.ofMinutes(1), 1 << 16)),
                "t",
                root.resolve("rules"));
    }

    @Test
    void aMissingOrRefusingNftGivesAReasonAndLeavesNothing() throws IOException {
        assertThatThrownBy(() -> table().load("x")).hasMessageContaining("nft is missing");
        Path nft = Files.writeString(
                root.resolve("nft"),
                "#!/bin/sh\necho 'rules:1:1-5: Error: Operation not supported' >&2; echo '^^^' >&2; exit 1\n");
        Files.setPosixFilePermissions(nft, PosixFilePermissions.fromString("rwx------"));
        assertThatThrownBy(() -> table().load("x")).hasMessageContainingAll("Operation not supported", "Linux 5.13");
        assertThat(table().mayExist()).isFalse();
    }

    @Test
    void withoutCgroupsOnlyTasksThatNeedNoRulesStart() throws IOException {
        Program nft = new Program("nft", new Program.Bounds(root.toString(), Duration.ofMinutes(1), 1 << 16));
        NetworkSegments segments = new NetworkSegments(
                new NetworkSegments.Settings(nft, "n", root.resolve("rules"), Optional.empty(), List::of),
                Runnable::run);
        DesiredTask.Builder task = DesiredTask.newBuilder();
        assertThat(segments.admit(task.build())).isEmpty();
        task.getNetworkBuilder().setIsolate(true);
        assertThatThrownBy(() -> segments.admit(task.build())).hasMessageContaining("no cgroup v2");
        task.getGroupBuilder().setNetwork(NetworkMode.NETWORK_MODE_NONE);
        assertThat(segments.admit(task.build())).isEmpty();
    }
}
