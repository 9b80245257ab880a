package io.surestate.agent.dataset;

import io.surestate.agent.cache.DiskCache;
import io.surestate.agent.cache.Space;
import io.surestate.api.Words;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** One copy of a data set that is under way, and that several tasks may wait for. Thread-safe. */
final class Copy {
    final String name;
    final CompletableFuture<Space> measured = new CompletableFuture<>();
    final CompletableFuture<Path> home = new CompletableFuture<>();
    final CompletableFuture<Void> cancelled = new CompletableFuture<>();

    /** This is nothing until the source has been measured and the cache has room for it. */
    volatile Space reserved = Space.NONE;

    volatile Space written = Space.NONE;
    volatile boolean lacksRoom;

    /** Takes the name of its entry in the cache. */
    Copy(String name) {
        this.name = name;
    }

    DiskCache.Coming coming() {
        return new DiskCache.Coming(reserved, written);
    }

    /** Says what a task waits for. */
    String describe(String dataSet) {
        if (lacksRoom) {
            return "room for data set " + dataSet;
        }
        long total = reserved.bytes();
        return "the copy of data set " + dataSet
                + (total == 0 ? "" : ", " + 100 * written.bytes() / total + " % of " + Words.bytes(total));
    }
}
