package io.surestate.statemachine.store;

import com.google.protobuf.ByteString;
import io.surestate.api.Checksums;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.zip.CRC32C;

/** File helpers: fsync and checksums. */
final class DiskFiles {
    private static final int BUFFER_BYTES = 1 << 16;

    private DiskFiles() {}

    /** Fsyncs a file or directory. */
    static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Takes a file's content piece by piece. */
    interface Sink {
        void update(byte[] bytes, int offset, int length);
    }

    static void read(Path file, Sink sink) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (InputStream in = Files.newInputStream(file)) {
            for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
                sink.update(buffer, 0, n);
            }
        }
    }

    static int crc32c(Path file) throws IOException {
        CRC32C crc = new CRC32C();
        read(file, crc::update);
        return (int) crc.getValue();
    }

    static ByteString sha256(Path file) throws IOException {
        MessageDigest digest = Checksums.sha256();
        read(file, digest::update);
        return ByteString.copyFrom(digest.digest());
    }

    static ByteString sha256(ByteString bytes) {
        return ByteString.copyFrom(Checksums.sha256().digest(bytes.toByteArray()));
    }
}
