package io.surestate.server.subsystem.staging;

import io.grpc.BindableService;
import io.surestate.api.Services;
import io.surestate.api.limits.StagingLimits;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.StagingGrpc;
import io.surestate.api.v1.UploadPartKey;
import io.surestate.server.api.Callers;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.subsystem.node.relay.OutputRelay;
import io.surestate.server.transport.rest.Route;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.query.ReadyReplicas;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Uploads and inputs of jobs. */
public final class StagingSubsystem implements Subsystem {
    /** This directory of a server's data directory holds the uploads. */
    public static final String DIRECTORY = "uploads";

    private static final Logger LOG = LoggerFactory.getLogger(StagingSubsystem.class);
    private static final long UPKEEP_SECONDS = 30;

    /** Each holds a part in memory. */
    private static final int WAITING_MAX = 64;

    private static final int LISTS_WAITING_MAX = 1_000;
    private static final int SYNCS_WAITING_MAX = 8;

    private final ServerContext server;
    private final UploadStore store;
    private final Executor disk;
    private final LiveUploads uploads;
    private final StagingService service;

    public StagingSubsystem(ServerContext server, OutputRelay outputs, Path dataDir) {
        this.server = server;
        store = storeOf(dataDir);
        disk = server.threads().worker("surestate-uploads", WAITING_MAX);
        UploadReplicas replicas = new UploadReplicas(server, store, disk);
        uploads =
                new LiveUploads(server, replicas, server.threads().worker("surestate-upload-sync", SYNCS_WAITING_MAX));
        Executor historyReader = server.threads().worker("surestate-inputs", LISTS_WAITING_MAX);
        service = new StagingService(
                server.api(), replicas, uploads, new DeletionEvents(server, historyReader), outputs, historyReader);
    }

    static UploadStore storeOf(Path dataDir) {
        return new UploadStore(
                dataDir.resolve(DIRECTORY), StagingLimits.TENANT_BYTES_MAX, StagingLimits.SERVER_BYTES_MAX);
    }

    public LiveUploads uploads() {
        return uploads;
    }

    @Override
    public List<BindableService> services() {
        return List.of(service);
    }

    @Override
    public List<Route<?, ?>> routes() {
        return List.of(new Route<>("PUT /v1/uploads", StagingGrpc.getPutUploadPartMethod(), "Send a part of an upload")
                .bind("tenant", "digest", "index")
                .takes(Route.Body.BYTES));
    }

    /** A new version runs as its applier, who cannot use the upload that somebody else has sent for the service. */
    @Override
    public Optional<String> conflict(StateView view, ConfigResource resource) {
        Service given = resource.getService();
        Service stored = ReadyReplicas.services(view.state()).get(Services.key(given));
        if (stored == null
                || Services.restarts(given, Services.version(stored))
                || Services.describes(given, stored.getStatus().getStable())) {
            return Optional.empty();
        }
        String caller = Callers.current().getPrincipal();
        Set<UploadPartKey> kept = LiveUploads.of(stored).collect(Collectors.toSet());
        return kept.stream()
                .filter(key -> given.getTemplate().getGroupsList().stream()
                        .anyMatch(group -> group.getUpload().equals(key.getDigest())))
                .filter(key -> {
                    UploadPartKey own = key.toBuilder().setPrincipal(caller).build();
                    return !kept.contains(own) && !store.has(own);
                })
                .findAny()
                .map(key -> "template.upload: sent by " + key.getPrincipal() + " (expected: an upload of " + caller
                        + ", as whom the new version would run; apply a file that names the directory)");
    }

    @Override
    public void start() {
        server.threads()
                .timers("surestate-upload-upkeep", 1)
                .scheduleWithFixedDelay(this::upkeep, UPKEEP_SECONDS, UPKEEP_SECONDS, TimeUnit.SECONDS);
    }

    /** Only a linearizable read shows that no job needs an upload; without a quorum nothing is deleted. */
    private void upkeep() {
        var _ = CompletableFuture.completedFuture(null)
                .thenCompose(begin -> server.api().reads().linearizable())
                .thenAcceptAsync(this::collect, disk)
                .thenCompose(collected -> uploads.sync());
    }

    private void collect(StateView view) {
        try {
            store.collect(
                    LiveUploads.of(view).stream().map(UploadStore::upload).collect(Collectors.toSet()), Instant.now());
        } catch (IOException failed) {
            LOG.warn("Unused uploads not deleted: {}", failed.toString());
        }
    }
}
