package io.surestate.server.replication.apply;

import io.surestate.log.v1.SnapshotManifest;
import io.surestate.server.replication.apply.CommittedQueue.Item;
import io.surestate.server.replication.log.Leadership;
import io.surestate.server.replication.log.LogConsumer;
import io.surestate.server.replication.log.LogConsumer.SnapshotPosition;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.CommittedEntry;
import io.surestate.statemachine.StateEngine;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.store.InMemoryStateStore;
import io.surestate.statemachine.store.SnapshotDirectory;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns committed log entries into the state that the rest of a server reads. It runs on followers as on the leader,
 * and that state changes only here, by an entry or by a snapshot.
 *
 * <p>These rules always hold:
 *
 * <ul>
 *   <li>Entries are applied in the order of the log. Listeners do not get an entry whose effect came with a snapshot.
 *   <li>A state is published before any listener or caller learns of its entries. So whoever reacts to a change reads a
 *       state that contains it.
 *   <li>The entries that wait are bounded by size. When apply falls behind, the log's thread waits.
 *   <li>A failure of the engine stops the server, because its state could otherwise differ from that of the others.
 * </ul>
 *
 * <p>Raft passes an entry to {@link #committed}, which queues it. The apply thread takes a group of entries. {@code
 * StateEngine} lets {@code Core} decide each one, checks that no resource is allocated twice, and writes the group to
 * the store in one batch. This class then sets the cluster clock, publishes the view, notifies the listeners and
 * completes the futures, in that order.
 *
 * <p>One thread calls {@link #drain} or {@link #awaitWork}. The engine is changed only under the lock, which snapshots
 * take too.
 */
public final class ApplyLoop implements LogConsumer {
    private static final int GROUP_ENTRIES_MAX = 64;

    private final Function<Optional<Path>, StateEngine> opener;
    private final List<Consumer<Leadership>> onLeadership = new CopyOnWriteArrayList<>();
    private final Consumer<Throwable> onFault;
    private final CommittedQueue queue;
    private final ReentrantLock engineLock = new ReentrantLock();
    private final Consumer<StateView> clock;
    private final ApplyListeners listeners;
    private final List<Consumer<List<AppliedEntry>>> afterApply = new CopyOnWriteArrayList<>();

    private final Views views;
    private volatile @Nullable StateEngine engine;

    /** Id of the thread that applies a group now; 0 = none does. */
    private volatile long applyingThread;

    /**
     * @param waitingBytesMax of entries that are committed and not applied yet
     * @param opener opens the state from a snapshot directory, or empty
     * @param clock takes its time from each new state before anybody reads it
     * @param onFault called when the state cannot go on; the server must stop
     */
    public ApplyLoop(
            long waitingBytesMax,
            Function<Optional<Path>, StateEngine> opener,
            Consumer<StateView> clock,
            ApplyListeners listeners,
            Consumer<Throwable> onFault) {
        this.queue = new CommittedQueue(waitingBytesMax);
        this.opener = opener;
        this.clock = clock;
        this.listeners = listeners;
        this.onFault = onFault;
        try (StateEngine nothing = StateEngine.open(new InMemoryStateStore())) {
            this.views = new Views(nothing.view());
        }
    }

    /** What readers look at; empty until the first {@link #restore}. */
    public Views views() {
        return views;
    }

    /** Adds a listener for leadership changes; call before the log starts. */
    public void onLeadership(Consumer<Leadership> listener) {
        onLeadership.add(listener);
    }

    /** Runs after the listeners of each applied group, on the apply thread; must return at once. */
    public void afterApply(Consumer<List<AppliedEntry>> work) {
        afterApply.add(work);
    }

    /** Entries handed over and not applied yet. */
    public int backlog() {
        return queue.size();
    }

    @Override
    public CompletableFuture<AppliedEntry> committed(CommittedEntry entry) {
        try {
            return queue.put(entry);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return CompletableFuture.failedFuture(new IllegalStateException("the server is stopping"));
        }
    }

    /** Waits at most that long for work, then applies what is there, and returns whether there was any. For the apply thread. */
    public boolean awaitWork(long millis) throws InterruptedException {
        List<Item> group = queue.take(GROUP_ENTRIES_MAX, millis);
        applyGroup(group);
        return !group.isEmpty();
    }

    /** Applies everything that is there; returns without waiting. For a single-threaded driver. */
    public void drain() {
        List<Item> group = queue.take(GROUP_ENTRIES_MAX);
        while (!group.isEmpty()) {
            applyGroup(group);
            group = queue.take(GROUP_ENTRIES_MAX);
        }
    }

    private void applyGroup(List<Item> group) {
        if (group.isEmpty()) {
            return;
        }
        engineLock.lock();
        applyingThread = Thread.currentThread().threadId();
        try {
            apply(group);
        } catch (Throwable fault) {
            group.forEach(item -> item.applied().completeExceptionally(fault));
            onFault.accept(fault);
        } finally {
            applyingThread = 0;
            engineLock.unlock();
            queue.release(group);
        }
    }

    private void apply(List<Item> group) {
        StateEngine open = engine;
        if (open == null) {
            group.forEach(item -> item.applied()
                    .completeExceptionally(
                            new IllegalStateException("superseded by a snapshot that is being installed")));
            return;
        }
        long before = open.view().revision();
        List<AppliedEntry> applied = open.apply(group.stream().map(Item::entry).toList());
        // What waited while a snapshot was installed is in that snapshot already: nobody must see it again.
        List<AppliedEntry> news =
                applied.stream().filter(entry -> entry.revision() > before).toList();
        if (!news.isEmpty()) {
            show(open.view(), () -> listeners.applied(news));
            afterApply.forEach(work -> work.accept(news));
        }
        for (int i = 0; i < group.size(); i++) {
            group.get(i).applied().complete(applied.get(i));
        }
    }

    private void show(StateView view, Runnable notification) {
        clock.accept(view);
        views.publish(view);
        notification.run();
    }

    @Override
    public void leadershipChanged(Leadership leadership) {
        onLeadership.forEach(listener -> listener.accept(leadership));
    }

    @Override
    public long restore(Optional<Path> snapshotDirectory) {
        engineLock.lock();
        try {
            close();
            StateEngine opened = opener.apply(snapshotDirectory);
            engine = opened;
            show(opened.view(), () -> listeners.restored(opened.view()));
            return opened.view().revision();
        } finally {
            engineLock.unlock();
        }
    }

    /**
     * Makes the files of a snapshot, not yet sealed; empty while one is being installed. Entries are applied meanwhile. If
     * they fill a memtable first, a second attempt holds them up.
     */
    public Optional<SnapshotManifest> checkpoint(Path newDirectory) {
        return withEngine(open -> open.beginCheckpoint(newDirectory))
                .flatMap(Supplier::get)
                .or(() -> withEngine(
                        open -> open.beginCheckpoint(newDirectory).get().orElseThrow()));
    }

    @Override
    public SnapshotPosition snapshot(Path newDirectory, Optional<Path> earlier) {
        return checkpoint(newDirectory)
                .map(head -> SnapshotDirectory.seal(newDirectory, head, earlier))
                .map(manifest -> new SnapshotPosition(manifest.getTerm(), manifest.getIndex()))
                .orElse(SnapshotPosition.NONE);
    }

    @Override
    public void suspend() {
        engineLock.lock();
        try {
            close();
        } finally {
            engineLock.unlock();
        }
    }

    private void close() {
        StateEngine open = engine;
        engine = null;
        if (open != null) {
            open.close();
        }
    }

    /** The open engine, for its views and digests alone, without waiting for apply; empty while a snapshot is being installed. */
    public Optional<StateEngine> published() {
        return Optional.ofNullable(engine);
    }

    /** Runs with the open engine while nothing is applied; empty while a snapshot is being installed. */
    public <T> Optional<T> withEngine(Function<StateEngine, T> reader) {
        engineLock.lock();
        try {
            StateEngine open = engine;
            return open == null ? Optional.empty() : Optional.of(reader.apply(open));
        } finally {
            engineLock.unlock();
        }
    }

    @Override
    public long applyCpuNanos() {
        long thread = applyingThread;
        return thread == 0 ? 0 : ManagementFactory.getThreadMXBean().getThreadCpuTime(thread);
    }

    @Override
    public void failed(Throwable cause) {
        onFault.accept(cause);
    }
}
