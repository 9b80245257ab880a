package io.surestate.slurm.step;

import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.follow.OnSignal;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;

/** Cleans up after work that does not return, because it throws or a signal ends the process. */
public final class ExitGuard {
    private ExitGuard() {}

    public static int run(CliContext context, Runnable cleanUp, IntSupplier work) {
        AtomicBoolean needed = new AtomicBoolean(true);
        Lock cleaning = new ReentrantLock();
        Runnable once = () -> {
            // The process ends with the hook, so that must wait for a clean-up that a failure has begun.
            cleaning.lock();
            try {
                if (needed.getAndSet(false)) {
                    cleanUp.run();
                }
            } catch (SurestateException | UncheckedIOException failed) {
                context.err().println("srun: tasks may still be running: " + failed.getMessage());
            } finally {
                cleaning.unlock();
            }
        };
        OnSignal onSignal = new OnSignal(context, once);
        try {
            int code = work.getAsInt();
            needed.set(false);
            return code;
        } finally {
            once.run();
            onSignal.close();
        }
    }
}
