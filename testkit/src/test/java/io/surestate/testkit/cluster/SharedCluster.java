package io.surestate.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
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

/** All tests of a class share one server and its nodes. Each has a tenant of its own, and leaves no job behind in any tenant. */
public final class SharedCluster implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    private static final Duration SOON = Duration.ofMinutes(2);

    private final int nodes;
    private final Consumer<ProcessCluster> startNodes;
    private @Nullable Path directory;
    private @Nullable ProcessCluster cluster;
    private @Nullable Api api;
    private int finishedTests;

    /** Returns a cluster without nodes. */
    public static SharedCluster withoutNodes() {
        return new SharedCluster(0, cluster -> {});
    }

    /** Begins once so many nodes are there. */
    public SharedCluster(int nodes, Consumer<ProcessCluster> startNodes) {
        this.nodes = nodes;
        this.startNodes = startNodes;
    }

    /** Returns the tenant of the present test, in which no other test has had jobs. */
    public String tenant() {
        return "test-" + finishedTests;
    }

    /** Returns the calls for the jobs of {@link #tenant}. */
    public Api tenantApi() {
        return api().inTenant(tenant());
    }

    /** Returns the calls for the default tenant, which {@code ssctl} also uses. */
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
        ClusterLayout layout = ClusterLayout.of(made, 1).withLongLease();
        ProcessCluster started = ProcessCluster.withEmbeddedServers(layout);
        cluster = started;
        api = Api.of(layout);
        startNodes.accept(started);
        await().atMost(SOON).ignoreExceptions().until(() -> api().readyNodes() == nodes);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        finishedTests++;
        api().jobs().forEach(this::cancel);
        await().atMost(SOON).until(() -> api().jobs().isEmpty());
    }

    private void cancel(Job job) {
        try {
            api().inTenant(job.getTenant()).cancel(job.getUid());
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
