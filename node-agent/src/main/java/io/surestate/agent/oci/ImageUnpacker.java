package io.surestate.agent.oci;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import java.util.zip.GZIPInputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Unpacks the layers of an image into one root file system, and checks each against its digest.
 *
 * @param owners files get the owners that layers say; takes root
 * @param bytesMax of one image's files
 */
public record ImageUnpacker(boolean owners, long bytesMax) {
    private static final Logger LOG = LoggerFactory.getLogger(ImageUnpacker.class);
    private static final int BUFFER_BYTES = 128 << 10;

    /**
     * Creates the root directory with the image's files.
     *
     * @param read is given the number of compressed bytes that were read since its last call
     */
    public void unpack(ImageLayout image, Path root, LongConsumer read) throws IOException {
        LayerUnpacker unpacker = new LayerUnpacker(root, owners, bytesMax);
        LayerChanges.createDirectory(root);
        for (ImageLayout.Layer layer : image.layers()) {
            layer.blob().read(blob -> {
                try (InputStream tar = decompress(layer.compression(), new Progress(blob, read))) {
                    unpacker.lay(new BufferedInputStream(tar, BUFFER_BYTES));
                }
                return root;
            });
        }
        LOG.info(
                "Image unpacked: digest={} layers={}",
                image.digest(),
                image.layers().size());
    }

    private static InputStream decompress(ImageLayout.Compression compression, InputStream blob) throws IOException {
        return switch (compression) {
            case NONE -> blob;
            // The JDK's reader stops between two members of a stream that has no bytes available.
            case GZIP -> new GZIPInputStream(new BufferedInputStream(blob, BUFFER_BYTES), BUFFER_BYTES);
            case ZSTD -> zstd(blob);
        };
    }

    private static InputStream zstd(InputStream blob) throws IOException {
        try {
            return new ZstdInputStreamNoFinalizer(blob);
        } catch (LinkageError noLibrary) {
            throw new ImageException(
                    "layer: the zstd library cannot be loaded on this node: " + noLibrary.getMessage());
        }
    }

    /** Also where a cancelled pull ends. It leaves the blob open, whose rest is still to be checked. */
    private static final class Progress extends FilterInputStream {
        private final LongConsumer read;

        Progress(InputStream blob, LongConsumer read) {
            super(blob);
            this.read = read;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("unpacking was cancelled");
            }
            int count = super.read(buffer, offset, length);
            read.accept(Math.max(0, count));
            return count;
        }

        @Override
        public void close() {}
    }
}
