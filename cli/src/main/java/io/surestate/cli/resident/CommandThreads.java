package io.surestate.cli.resident;

import io.surestate.command.Caller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;

/** Does for one command what the end of a JVM does: runs its shutdown hooks, and ends its threads. Thread-safe. */
final class CommandThreads {
    private final List<Thread> threads = new ArrayList<>();
    private final List<Thread> hooks = new ArrayList<>();
    private boolean shuttingDown;
    private volatile boolean stopped;
    private volatile Consumer<String> signalHandler = name -> {};

    synchronized Thread newThread(Runnable work) {
        requireRunning();
        threads.removeIf(thread -> thread.getState() == Thread.State.TERMINATED);
        Thread thread = Caller.SELF.newThread(work);
        threads.add(thread);
        return thread;
    }

    /** Throws once the command has ended, so that no retry loop outlives it. */
    void sleep(Duration length) {
        requireRunning();
        Caller.SELF.sleep(length);
        requireRunning();
    }

    private void requireRunning() {
        if (stopped) {
            throw new CancellationException("the command has ended");
        }
    }

    void trap(Consumer<String> handler) {
        signalHandler = handler;
    }

    void signal(String name) {
        newThread(() -> signalHandler.accept(name)).start();
    }

    synchronized void addHook(Thread hook) {
        if (shuttingDown) {
            throw new IllegalStateException("shutdown in progress");
        }
        hooks.add(hook);
    }

    synchronized void removeHook(Thread hook) {
        if (!shuttingDown) {
            hooks.remove(hook);
            threads.remove(hook);
        }
    }

    /** Starts the hooks, unless an earlier call did, and waits for them. */
    void runHooks() throws InterruptedException {
        synchronized (this) {
            if (!shuttingDown) {
                shuttingDown = true;
                hooks.forEach(Thread::start);
            }
        }
        awaitHooks();
    }

    /** Returns at once if they have not been started. */
    void awaitHooks() throws InterruptedException {
        List<Thread> registered;
        synchronized (this) {
            registered = List.copyOf(hooks);
        }
        for (Thread hook : registered) {
            hook.join();
        }
    }

    synchronized void stop() {
        stopped = true;
        threads.forEach(Thread::interrupt);
    }
}
