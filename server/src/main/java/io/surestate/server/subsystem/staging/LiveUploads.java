package io.surestate.server.subsystem.staging;

import io.grpc.Status;
import io.surestate.api.Services;
import io.surestate.api.limits.StagingLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceStatus;
import io.surestate.api.v1.StagingGrpc;
import io.surestate.api.v1.SyncUploadsRequest;
import io.surestate.api.v1.SyncUploadsResponse;
import io.surestate.api.v1.UploadPart;
import io.surestate.api.v1.UploadPartKey;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.ReadyReplicas;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the uploads of live jobs and of services on every server, and gives them to backups. Thread-safe. */
public final class LiveUploads {
    private static final Logger LOG = LoggerFactory.getLogger(LiveUploads.class);

    private final ServerContext server;
    private final UploadReplicas replicas;
    private final Executor copier;

    /** Holds the uploads that no server has. Jobs can name any number of those, so they are looked for only once. */
    private final Set<UploadPartKey> unknown = ConcurrentHashMap.newKeySet();

    /** Takes parts of uploads, each with its key. */
    public interface Sink {
        void accept(UploadPart part) throws IOException;
    }

    /** Takes an executor with one thread, which waits for disks and peers. */
    LiveUploads(ServerContext server, UploadReplicas replicas, Executor copier) {
        this.server = server;
        this.replicas = replicas;
        this.copier = copier;
    }

    /** Returns a sink that fills the uploads of a data directory whose server does not run. */
    public static Sink restoreInto(Path dataDir) {
        return StagingSubsystem.storeOf(dataDir)::writeCopy;
    }

    /** Returns the key of the first part of each upload that a live job names, or a version that a service can go back to. */
    public static Set<UploadPartKey> of(StateView view) {
        Set<UploadPartKey> keys = new HashSet<>();
        for (JobEntry entry : view.state().jobs()) {
            entry.job().getSpec().getGroupsList().stream()
                    .filter(group -> !group.getUpload().isEmpty())
                    .forEach(group ->
                            keys.add(StagedTask.uploadKey(entry.job(), group).build()));
        }
        ReadyReplicas.services(view.state())
                .values()
                .forEach(service -> of(service).forEach(keys::add));
        return keys;
    }

    static Stream<UploadPartKey> of(Service service) {
        ServiceStatus status = service.getStatus();
        return Stream.of(Services.version(service), status.getStable(), status.getPrevious(), status.getFallback())
                .flatMap(version -> version.getTemplate().getGroupsList().stream()
                        .filter(group -> !group.getUpload().isEmpty())
                        .map(group -> UploadPartKey.newBuilder()
                                .setTenant(service.getTenant())
                                .setPrincipal(version.getPrincipal())
                                .setDigest(group.getUpload())
                                .build()));
    }

    /** Gives the parts of these uploads to a sink, from whichever server has them. It blocks. */
    public void export(Set<UploadPartKey> uploads, Sink sink) throws IOException {
        for (UploadPartKey upload : uploads) {
            transfer(upload, sink);
        }
    }

    /** Copies what this server lacks from the others. */
    CompletableFuture<SyncUploadsResponse> sync() {
        return server.api().reads().linearizable().thenApplyAsync(this::sync, copier);
    }

    private SyncUploadsResponse sync(StateView view) {
        Set<UploadPartKey> live = of(view);
        unknown.retainAll(live);
        try {
            for (UploadPartKey upload : live) {
                Optional<UploadPartKey> missing =
                        replicas.firstMissingHere(upload).join();
                if (missing.isPresent()) {
                    transfer(missing.get(), part -> replicas.copyHere(part).join());
                } else {
                    unknown.remove(upload);
                }
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return SyncUploadsResponse.getDefaultInstance();
    }

    /** Stops at a part that no server gives, which must prevent neither a backup nor the removal of a dead server. */
    private void transfer(UploadPartKey from, Sink sink) throws IOException {
        UploadPartKey upload = from.toBuilder().clearIndex().build();
        for (int index = from.getIndex(); index < StagingLimits.PARTS_MAX; index++) {
            UploadPartKey key = from.toBuilder().setIndex(index).build();
            UploadPart part;
            try {
                part = (unknown.contains(upload) ? replicas.readHere(key) : replicas.read(key)).join();
            } catch (CompletionException failed) {
                if (!UploadReplicas.isNotFound(failed.getCause()) || unknown.add(upload)) {
                    LOG.warn(
                            "Upload {} of tenant {} not copied: {}",
                            key.getDigest(),
                            key.getTenant(),
                            failed.getMessage());
                }
                return;
            }
            sink.accept(part.toBuilder().setKey(key).build());
            if (part.getData().size() < StagingLimits.PART_BYTES) {
                return;
            }
        }
    }

    /** Completes once these servers have all uploads. A server of the last release cannot copy them, and is not waited for. */
    public CompletableFuture<Void> syncOn(Collection<String> serverIds) {
        return server.api()
                .reads()
                .linearizable()
                .thenCompose(view -> of(view).isEmpty() ? CompletableFuture.completedFuture(null) : syncAll(serverIds));
    }

    private CompletableFuture<Void> syncAll(Collection<String> serverIds) {
        return CompletableFuture.allOf(server.log().voters().stream()
                .filter(voter -> serverIds.contains(voter.id()))
                .map(voter -> (voter.id().equals(server.serverId())
                                ? sync()
                                : replicas.call(
                                        voter,
                                        StagingGrpc.getSyncUploadsMethod(),
                                        SyncUploadsRequest.getDefaultInstance()))
                        .exceptionally(failure -> {
                            if (Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED) {
                                return SyncUploadsResponse.getDefaultInstance();
                            }
                            throw Refused.of(
                                    ErrorCode.ERROR_CODE_UNAVAILABLE,
                                    "server: " + voter.id()
                                            + " has not copied the uploads of live jobs yet (expected: free space there; try again)");
                        }))
                .toArray(CompletableFuture<?>[]::new));
    }
}
