package io.surestate.server.subsystem.backup;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.surestate.api.Checksums;
import io.surestate.api.v1.BackupInfo;
import io.surestate.api.v1.CreateBackupResponse;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Sends what is written to a client, no faster than it reads. Made on the call's thread, written to by another. */
final class BackupStream extends OutputStream {
    static final int CHUNK_BYTES = 256 << 10;

    private static final long STALL_SECONDS_MAX = 60;

    private final ServerCallStreamObserver<CreateBackupResponse> client;
    private final MessageDigest checksum = Checksums.sha256();
    private final Semaphore changed = new Semaphore(0);
    private boolean stalled;

    BackupStream(ServerCallStreamObserver<CreateBackupResponse> client) {
        this.client = client;
        client.setOnReadyHandler(changed::release);
        client.setOnCancelHandler(changed::release);
    }

    @Override
    public void write(int oneByte) throws IOException {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        awaitReady();
        checksum.update(bytes, offset, length);
        client.onNext(CreateBackupResponse.newBuilder()
                .setData(ByteString.copyFrom(bytes, offset, length))
                .build());
    }

    void complete(BackupInfo info) {
        client.onNext(CreateBackupResponse.newBuilder()
                .setInfo(info)
                .setChecksum(ByteString.copyFrom(checksum.digest()))
                .build());
        client.onCompleted();
    }

    private void awaitReady() throws IOException {
        try {
            while (!client.isReady() && !client.isCancelled() && !stalled) {
                stalled = !changed.tryAcquire(STALL_SECONDS_MAX, TimeUnit.SECONDS);
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the server is stopping");
        }
        if (stalled || client.isCancelled()) {
            throw new BackupException("the client disconnected, or read nothing for " + STALL_SECONDS_MAX + " s");
        }
    }
}
