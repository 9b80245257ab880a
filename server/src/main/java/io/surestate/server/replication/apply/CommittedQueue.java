package io.surestate.server.replication.apply;

import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.LogEntry;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.CommittedEntry;
import io.surestate.statemachine.state.value.HeapSize;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Committed entries on their way to being applied, bounded in number and in bytes: the log's thread waits until earlier ones are applied.
 * One thread puts, one takes.
 */
final class CommittedQueue {
    private static final int ENTRIES_MAX = 1_024;
    /** Commands after which no further entry is taken: those who wait for the first do not wait for all behind it. */
    private static final int COMMANDS_TAKEN_MAX = 1_000;

    private final BlockingQueue<Item> queue = new ArrayBlockingQueue<>(ENTRIES_MAX);
    private final int bytesMax;
    private final Semaphore freeBytes;

    /**
     * An entry and the promise to apply it.
     *
     * @param bytes counted for it until {@link #release}
     */
    record Item(CommittedEntry entry, int bytes, CompletableFuture<AppliedEntry> applied) {}

    /** @param bytesMax an entry that is larger is taken when there is no other */
    CommittedQueue(long bytesMax) {
        this.bytesMax = (int) Math.min(Integer.MAX_VALUE, bytesMax);
        this.freeBytes = new Semaphore(this.bytesMax);
    }

    CompletableFuture<AppliedEntry> put(CommittedEntry entry) throws InterruptedException {
        long size = entry.entry().map(CommittedQueue::size).orElse(0L);
        Item item = new Item(entry, (int) Math.min(size, bytesMax), new CompletableFuture<>());
        freeBytes.acquire(item.bytes());
        queue.put(item);
        return item.applied();
    }

    /** A job of many short texts is far larger parsed than encoded. */
    private static long size(LogEntry entry) {
        long bytes = 0;
        for (Envelope command : entry.getCommandsList()) {
            bytes +=
                    command.hasSubmitJob() ? HeapSize.of(command.getSubmitJob().getJob()) : command.getSerializedSize();
        }
        return bytes;
    }

    /** Up to so many entries, the first of which may be waited for; none if none came. */
    List<Item> take(int limit, long waitMillis) throws InterruptedException {
        return with(queue.poll(waitMillis, TimeUnit.MILLISECONDS), limit);
    }

    /** Up to so many entries that are there. */
    List<Item> take(int limit) {
        return with(queue.poll(), limit);
    }

    private List<Item> with(@Nullable Item first, int limit) {
        List<Item> taken = new ArrayList<>();
        int commands = 0;
        for (Item next = first; next != null; ) {
            taken.add(next);
            commands += next.entry().entry().map(LogEntry::getCommandsCount).orElse(0);
            next = taken.size() < limit && commands < COMMANDS_TAKEN_MAX ? queue.poll() : null;
        }
        return taken;
    }

    /** Of entries that were taken and are dealt with. */
    void release(List<Item> done) {
        freeBytes.release(done.stream().mapToInt(Item::bytes).sum());
    }

    int size() {
        return queue.size();
    }
}
