package io.surestate.server;

import io.surestate.server.replication.apply.ApplyLoop;
import io.surestate.server.thread.ServerThreads;

/** The thread that applies committed entries. */
final class ApplyThread {
    private static final long WAIT_MILLIS = 100;
    private static final long PERIOD_NANOS = 1_000_000_000;

    private final ApplyLoop loop;
    private final Runnable everySecond;
    private final Thread thread = ServerThreads.named("surestate-apply").newThread(this::run);
    private volatile boolean logClosed;

    /** @param everySecond may wait for the disk, which the leader loop must not */
    ApplyThread(ApplyLoop loop, Runnable everySecond) {
        this.loop = loop;
        this.everySecond = everySecond;
    }

    void start() {
        thread.start();
    }

    private void run() {
        long lastNanos = System.nanoTime();
        while (!logClosed || loop.backlog() > 0) {
            try {
                loop.awaitWork(WAIT_MILLIS);
            } catch (InterruptedException interrupted) {
                return;
            }
            if (System.nanoTime() - lastNanos >= PERIOD_NANOS) {
                lastNanos = System.nanoTime();
                everySecond.run();
            }
        }
    }

    /** Call once the log is closed; returns the thread, which ends when all that was committed is applied. */
    Thread finish() {
        logClosed = true;
        return thread;
    }
}
