package io.surestate.agent.oci;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/** The entries of a layer's archive. Its reader holds headers in memory, so their size is limited here. Not thread-safe. */
final class LayerEntries {
    private static final int HEADER_BYTES_MAX = 1 << 20;

    private final TarArchiveInputStream tar;

    /** Negative while content is read. */
    private long headerBytes = -1;

    /** After the last entry's content. Layers of {@code umoci insert} end without it, and other runtimes accept them. */
    private long padding;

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
                        if (read < 0 && headerBytes >= 0 && headerBytes < padding) {
                            read = (int) Math.min(length, padding - headerBytes);
                            Arrays.fill(buffer, offset, offset + read, (byte) 0);
                        }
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
        padding = last == null ? 0 : Math.floorMod(-last.getSize(), TarConstants.DEFAULT_RCDSIZE);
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
