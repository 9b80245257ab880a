package io.surestate.server;

import io.surestate.server.replication.apply.ApplyLoop;
import io.surestate.server.thread.ServerThreads;
import java.util.function.BooleanSupplier;

/**
 * The thread that applies committed entries. An entry costs far less in a group than alone, so under steady load entries are collected for a
 * moment, unless somebody waits for them.
 */
final class ApplyThread {
    private static final long WAIT_MILLIS = 100;
    private static final long COLLECT_MILLIS = 20;
    /** The load is steady after so many groups in a row, each of which came within the time of a collection. */
    private static final int GROUPS_OF_LOAD = 8;

    private static final long PERIOD_NANOS = 1_000_000_000;

    private final ApplyLoop loop;
    private final BooleanSupplier awaited;
    private final Runnable everySecond;
    private final Thread thread = ServerThreads.named("surestate-apply").newThread(this::run);
    private volatile boolean logClosed;

    /**
     * @param awaited tells whether proposers or watchers wait for entries; readers say so themselves
     * @param everySecond may wait for the disk, which the leader loop must not
     */
    ApplyThread(ApplyLoop loop, BooleanSupplier awaited, Runnable everySecond) {
        this.loop = loop;
        this.awaited = awaited;
        this.everySecond = everySecond;
    }

    void start() {
        thread.start();
    }

    private void run() {
        long lastNanos = System.nanoTime();
        long groups = 0;
        while (!logClosed || loop.backlog() > 0) {
            try {
                groups = loop.awaitWork(groups == 0 ? WAIT_MILLIS : COLLECT_MILLIS) ? groups + 1 : 0;
                if (groups >= GROUPS_OF_LOAD && loop.backlog() == 0 && !awaited.getAsBoolean()) {
                    loop.views().awaitReader(COLLECT_MILLIS);
                }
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
