package io.surestate.agent.oci;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/** The entries of a layer's archive. Its reader holds headers in memory, so their size is limited here. Not thread-safe. */
final class LayerEntries {
    private static final int HEADER_BYTES_MAX = 1 << 20;

    private final TarArchiveInputStream tar;

    /** Negative while content is read. */
    private long headerBytes = -1;

    LayerEntries(InputStream layer) {
        tar = new TarArchiveInputStream(
                new FilterInputStream(layer) {
                    @Override
                    public int read() throws IOException {
                        count(1);
                        return super.read();
                    }

                    @Override
                    public int read(byte[] buffer, int offset, int length) throws IOException {
                        int read = super.read(buffer, offset, length);
                        count(read);
                        return read;
                    }
                },
                StandardCharsets.UTF_8.name());
    }

    private void count(int bytes) throws ImageException {
        if (headerBytes >= 0) {
            headerBytes += Math.max(0, bytes);
            if (headerBytes > HEADER_BYTES_MAX) {
                throw new ImageException("layer: a header of more than " + HEADER_BYTES_MAX + " bytes");
            }
        }
    }

    Optional<TarArchiveEntry> next() throws IOException {
        TarArchiveEntry last = tar.getCurrentEntry();
        if (last != null && last.getSize() > 0) {
            tar.transferTo(OutputStream.nullOutputStream());
        }
        headerBytes = 0;
        try {
            return Optional.ofNullable(tar.getNextEntry());
        } finally {
            headerBytes = -1;
        }
    }

    /** Of the last entry. */
    InputStream content() {
        return tar;
    }
}
