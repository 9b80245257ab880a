package io.surestate.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.ErrorCode;
import io.surestate.client.SurestateException;
import io.surestate.server.replication.disk.Directories;
import io.surestate.testkit.directory.MemoryDirectories;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** One server with nodes for all tests of a class; each leaves no job behind. */
public final class SharedCluster implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    private static final Duration SOON = Duration.ofMinutes(2);

    private final int nodes;
    private final Consumer<ProcessCluster> startNodes;
    private @Nullable Path directory;
    private @Nullable ProcessCluster cluster;
    private @Nullable Api api;

    /** Begins once so many nodes are there. */
    public SharedCluster(int nodes, Consumer<ProcessCluster> startNodes) {
        this.nodes = nodes;
        this.startNodes = startNodes;
    }

    public Api api() {
        return Optional.ofNullable(api).orElseThrow();
    }

    public ClusterLayout layout() {
        return Optional.ofNullable(cluster).orElseThrow().layout();
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        Path made = MemoryDirectories.create("surestate");
        directory = made;
        ClusterLayout layout = ClusterLayout.of(made, 1);
        ProcessCluster started = ProcessCluster.start(layout);
        cluster = started;
        api = Api.of(layout);
        startNodes.accept(started);
        await().atMost(SOON).ignoreExceptions().until(() -> api().readyNodes() == nodes);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        api().jobs().forEach(job -> cancel(job.getUid()));
        await().atMost(SOON).until(() -> api().jobs().isEmpty());
    }

    private void cancel(String job) {
        try {
            api().cancel(job);
        } catch (SurestateException refused) {
            // It ended by itself meanwhile.
            assertThat(refused.code()).isEqualTo(ErrorCode.ERROR_CODE_ILLEGAL_STATE);
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        if (api != null) {
            api.close();
        }
        if (cluster != null) {
            cluster.close();
        }
        if (directory != null) {
            Directories.delete(directory);
        }
    }
}
