package io.surestate.server.replication.raft;

import io.surestate.api.Checksums;
import io.surestate.log.v1.SnapshotFile;
import io.surestate.log.v1.SnapshotManifest;
import io.surestate.statemachine.store.DamagedFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Iterator;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;

/**
 * The chunks of a snapshot that is being sent. The last chunk of a file is returned only if the whole file matches the
 * manifest; otherwise {@link #next} throws {@link DamagedFileException}. Not thread-safe.
 */
final class VerifiedChunks implements Iterator<InstallSnapshotRequestProto> {
    private final Iterator<InstallSnapshotRequestProto> chunks;
    private final Path directory;
    private final Map<String, SnapshotFile> files;
    private final MessageDigest digest = Checksums.sha256();

    VerifiedChunks(Iterator<InstallSnapshotRequestProto> chunks, Path directory, SnapshotManifest manifest) {
        this.chunks = chunks;
        this.directory = directory;
        this.files = manifest.getFilesList().stream().collect(Collectors.toMap(SnapshotFile::getName, file -> file));
    }

    @Override
    public boolean hasNext() {
        return chunks.hasNext();
    }

    @Override
    public InstallSnapshotRequestProto next() {
        InstallSnapshotRequestProto request = chunks.next();
        request.getSnapshotChunk().getFileChunksList().forEach(this::verify);
        return request;
    }

    private void verify(FileChunkProto chunk) {
        digest.update(chunk.getData().asReadOnlyByteBuffer());
        if (chunk.getDone()) {
            byte[] checksum = digest.digest();
            // The manifest does not list itself.
            SnapshotFile listed =
                    files.get(Path.of(chunk.getFilename()).getFileName().toString());
            if (listed != null
                    && !MessageDigest.isEqual(checksum, listed.getChecksum().toByteArray())) {
                throw new DamagedFileException(directory.resolve(listed.getName()) + " differs from its checksum");
            }
        }
    }
}
