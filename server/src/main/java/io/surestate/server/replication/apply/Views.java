package io.surestate.server.replication.apply;

import io.surestate.statemachine.StateView;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The newest state of this server, and a way to wait for one that is new enough. Thread-safe; published to by the apply thread alone. */
public final class Views {
    private final Object lock = new Object();
    /** Guarded by lock: waiters by the revision that they need. */
    private final TreeMap<Long, CompletableFuture<StateView>> waiting = new TreeMap<>();

    private volatile StateView newest;

    public Views(StateView first) {
        this.newest = first;
    }

    public StateView newest() {
        return newest;
    }

    /** Completes with the first view of that revision or a later one; whoever calls bounds the wait. */
    public CompletableFuture<StateView> atLeast(long revision) {
        synchronized (lock) {
            if (newest.revision() >= revision) {
                return CompletableFuture.completedFuture(newest);
            }
            lock.notifyAll();
            return waiting.computeIfAbsent(revision, needed -> new CompletableFuture<>());
        }
    }

    /** Waits until somebody waits for a newer view, but at most for this positive time. It may return sooner. */
    @SuppressWarnings("WaitNotInLoop")
    public void awaitReader(long millis) throws InterruptedException {
        synchronized (lock) {
            if (waiting.isEmpty()) {
                lock.wait(millis);
            }
        }
    }

    void publish(StateView view) {
        Map<Long, CompletableFuture<StateView>> served;
        synchronized (lock) {
            newest = view;
            Map<Long, CompletableFuture<StateView>> due = waiting.headMap(view.revision(), true);
            served = new TreeMap<>(due);
            due.clear();
        }
        served.values().forEach(waiter -> waiter.complete(view));
    }
}
