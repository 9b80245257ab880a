package io.surestate.server.replication.raft;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/** A signal for one waiter that stays set until it waits. Ratis' own is lost if it comes just before the wait. */
final class StickySignal extends AwaitForSignal {
    private final Semaphore signals = new Semaphore(0);

    StickySignal() {
        super("appender");
    }

    @Override
    public void await() throws InterruptedException {
        signals.acquire();
        signals.drainPermits();
    }

    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
        boolean signalled = signals.tryAcquire(time, unit);
        signals.drainPermits();
        return signalled;
    }

    @Override
    public void signal() {
        if (signals.availablePermits() == 0) {
            signals.release();
        }
    }
}
