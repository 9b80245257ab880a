package io.surestate.server.subsystem.staging;

import io.grpc.BindableService;
import io.surestate.api.limits.StagingLimits;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.subsystem.node.relay.OutputRelay;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.JobEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Uploads and inputs of jobs. Its threads start with the first upload. */
public final class StagingSubsystem implements Subsystem {
    private static final Logger LOG = LoggerFactory.getLogger(StagingSubsystem.class);
    private static final long COLLECT_SECONDS = 60;

    /** Each holds a part in memory. */
    private static final int WAITING_MAX = 64;

    private static final int LISTS_WAITING_MAX = 1_000;

    private final ServerContext server;
    private final UploadStore store;
    private final Executor disk;
    private final StagingService service;
    private final AtomicBoolean collecting = new AtomicBoolean();

    /** @param directory holds the uploads */
    public StagingSubsystem(ServerContext server, OutputRelay outputs, Path directory) {
        this.server = server;
        store = new UploadStore(directory, StagingLimits.TENANT_BYTES_MAX, StagingLimits.SERVER_BYTES_MAX);
        disk = server.threads().worker("surestate-uploads", WAITING_MAX);
        service = new StagingService(
                server.api(),
                new UploadReplicas(server, store, disk, this::startCollecting),
                outputs,
                server.threads().worker("surestate-inputs", LISTS_WAITING_MAX));
    }

    @Override
    public List<BindableService> services() {
        return List.of(service);
    }

    @Override
    public void start() {
        if (store.exists()) {
            startCollecting();
        }
    }

    /** Only a linearizable read shows that no job needs an upload; without a quorum nothing is deleted. */
    private void startCollecting() {
        if (!collecting.getAndSet(true)) {
            server.threads()
                    .timers("surestate-upload-collector", 1)
                    .scheduleWithFixedDelay(
                            () -> server.api().reads().linearizable().thenAcceptAsync(this::collect, disk),
                            COLLECT_SECONDS,
                            COLLECT_SECONDS,
                            TimeUnit.SECONDS);
        }
    }

    private void collect(StateView view) {
        Set<Path> inUse = new HashSet<>();
        for (JobEntry entry : view.state().jobs()) {
            entry.job().getSpec().getGroupsList().stream()
                    .filter(group -> !group.getUpload().isEmpty())
                    .forEach(group -> inUse.add(UploadStore.upload(
                            StagedTask.uploadKey(entry.job(), group).build())));
        }
        try {
            store.collect(inUse, Instant.now());
        } catch (IOException failed) {
            LOG.warn("Unused uploads not deleted: {}", failed.toString());
        }
    }
}
