package io.surestate.cli.cluster;

import io.surestate.api.Checksums;
import io.surestate.api.v1.BackupInfo;
import io.surestate.api.v1.BackupsGrpc;
import io.surestate.api.v1.CreateBackupRequest;
import io.surestate.api.v1.CreateBackupResponse;
import io.surestate.client.AnswerStream;
import io.surestate.command.connect.Session;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * Downloads a backup and verifies its checksum.
 *
 * @param stale whether the contacted server's state will do without a quorum
 */
public record BackupDownload(Session session, boolean stale) {
    /** The file is replaced only by a whole backup, and only its owner can read it. */
    public BackupInfo saveAs(Path target) throws IOException {
        Path directory = target.resolveSibling(".");
        Path partial = Files.createTempFile(directory, ".backup", ".partial");
        partial.toFile().deleteOnExit();
        try {
            BackupInfo info;
            try (OutputStream out = Files.newOutputStream(partial)) {
                info = writeTo(out);
            }
            sync(partial);
            Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
            sync(directory);
            return info;
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    /** After a failure the stream has a part of a backup, which a restore refuses. */
    BackupInfo writeTo(OutputStream out) throws IOException {
        CreateBackupRequest.Builder request = CreateBackupRequest.newBuilder();
        if (stale) {
            request.getReadBuilder().setStale(true);
        }
        MessageDigest checksum = Checksums.sha256();
        CreateBackupResponse last = CreateBackupResponse.getDefaultInstance();
        try (AnswerStream<CreateBackupResponse> chunks =
                session.stream(BackupsGrpc.getCreateBackupMethod(), request.build())) {
            while (chunks.hasNext()) {
                last = chunks.next();
                last.getData().writeTo(out);
                checksum.update(last.getData().asReadOnlyByteBuffer());
            }
        }
        if (!Arrays.equals(checksum.digest(), last.getChecksum().toByteArray())) {
            throw new IOException("the received data does not match the server's checksum; try again");
        }
        return last.getInfo();
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
