package io.surestate.slurm.step;

import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;

/**
 * Serves the Perl srun of a job that an agent of 0.6.0 has started, whose steps on other nodes share this JVM. That
 * srun starts it with a listening socket as its standard input, and makes one connection for each step. Thread-safe.
 */
public final class StepRelay {
    /** The relay counts towards the job's memory. */
    private static final Duration IDLE_MAX = Duration.ofSeconds(10);

    private final CliContext context;
    private final JobAllocation job;
    private int running;

    public StepRelay(CliContext context, JobAllocation job) {
        this.context = context;
        this.job = job;
    }

    /** Serves until it has been without a step for some time. */
    public int run(Connection connection) {
        // A signal to all processes of the job is meant for its tasks. In a stop of the job, their last output is still
        // copied.
        context.caller().trapSignals(List.of("HUP", "INT", "USR1", "USR2"), name -> {});
        context.caller().addShutdownHook(context.threads().newThread(this::awaitSteps));
        try (Session session = job.connect(connection);
                Selector selector = Selector.open()) {
            if (!(System.inheritedChannel() instanceof ServerSocketChannel listener)) {
                throw CliException.usage("--surestate-relay: no socket (expected: a start by the agent's srun)");
            }
            listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
            boolean wasIdle = true;
            while (selector.select(key -> {}, IDLE_MAX.toMillis()) > 0 || !wasIdle) {
                SocketChannel srun = listener.accept();
                if (srun != null) {
                    serve(new RelayedStep(context, session, job, srun));
                }
                wasIdle = isIdle();
            }
            return ExitCode.DONE;
        } catch (IOException failed) {
            throw CliException.refused("srun: step relay: " + failed.getMessage());
        }
    }

    private void serve(RelayedStep step) {
        count(1);
        context.threads()
                .newThread(() -> {
                    try {
                        step.run();
                    } finally {
                        count(-1);
                    }
                })
                .start();
    }

    private synchronized void count(int change) {
        running += change;
        notifyAll();
    }

    private synchronized boolean isIdle() {
        return running == 0;
    }

    private synchronized void awaitSteps() {
        try {
            while (running > 0) {
                wait();
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
