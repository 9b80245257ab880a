package io.surestate.agent.dataset;

import io.surestate.manifest.Quantity;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** One copy of a data set that is under way, and that several tasks may wait for. Thread-safe. */
final class Copy {
    final CompletableFuture<Path> home = new CompletableFuture<>();
    final CompletableFuture<Void> cancelled = new CompletableFuture<>();
    final AtomicLong copiedBytes = new AtomicLong();

    /** This is 0 until the source has been measured and the cache has room for it. */
    volatile long reservedBytes;

    volatile boolean lacksRoom;

    long unwrittenBytes() {
        return Math.max(0, reservedBytes - copiedBytes.get());
    }

    /** Says what a task waits for. */
    String describe(String name) {
        if (lacksRoom) {
            return "room for data set " + name;
        }
        long total = reservedBytes;
        return "the copy of data set " + name
                + (total == 0 ? "" : ", " + 100 * copiedBytes.get() / total + " % of " + about(total));
    }

    /** Rounds up to two or more digits of a binary unit. */
    static String about(long bytes) {
        long unit = 1;
        while (bytes / unit >= 10 << 10) {
            unit <<= 10;
        }
        return Quantity.formatBytes((bytes + unit - 1) / unit * unit);
    }
}
