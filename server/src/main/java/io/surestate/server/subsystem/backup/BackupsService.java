package io.surestate.server.subsystem.backup;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.surestate.api.v1.BackupInfo;
import io.surestate.api.v1.BackupsGrpc;
import io.surestate.api.v1.CreateBackupRequest;
import io.surestate.api.v1.CreateBackupResponse;
import io.surestate.api.v1.ErrorCode;
import io.surestate.server.error.Refused;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Streams backups; answered by any server, for one client at a time. */
public final class BackupsService extends BackupsGrpc.BackupsImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(BackupsService.class);

    private final BackupWriter writer;
    private final Executor executor;
    private final AtomicBoolean busy = new AtomicBoolean();

    /** @param executor has a thread that may wait for the disk and the client */
    public BackupsService(BackupWriter writer, Executor executor) {
        this.writer = writer;
        this.executor = executor;
    }

    @Override
    public void createBackup(CreateBackupRequest request, StreamObserver<CreateBackupResponse> caller) {
        if (!busy.compareAndSet(false, true)) {
            caller.onError(Refused.exhausted("backup: this server is sending another (expected: one at a time)")
                    .toGrpc());
            return;
        }
        BackupStream stream = new BackupStream((ServerCallStreamObserver<CreateBackupResponse>) caller);
        executor.execute(() -> send(request, stream, caller));
    }

    private void send(CreateBackupRequest request, BackupStream stream, StreamObserver<?> caller) {
        try {
            BackupInfo info =
                    writer.write(request.getRead(), new BufferedOutputStream(stream, BackupStream.CHUNK_BYTES));
            stream.complete(info);
            LOG.info("Backup sent: revision {}", info.getRevision());
        } catch (Refused refused) {
            caller.onError(refused.toGrpc());
        } catch (IOException | RuntimeException failed) {
            LOG.warn("Backup failed: {}", failed.toString());
            caller.onError(Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, "backup: " + failed.getMessage())
                    .toGrpc());
        } finally {
            busy.set(false);
        }
    }
}
