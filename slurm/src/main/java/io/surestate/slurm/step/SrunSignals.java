package io.surestate.slurm.step;

import io.surestate.api.Signals;
import io.surestate.api.StepProtocol;
import io.surestate.command.CliContext;
import io.surestate.slurm.SlurmMode;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.List;
import java.util.function.IntConsumer;

/** Passes signals from srun to its tasks, and decides what SIGINT means. Thread-safe. */
public final class SrunSignals {
    private static final int INTERRUPT = 2;
    private static final long REPEAT_MILLIS = 1_000;

    private final CliContext context;
    private final SlurmOptions options;
    private final String step;
    private final IntConsumer forward;
    private final Runnable stop;
    private long interruptedMillis;
    private volatile boolean aborted;

    /**
     * Has no effect before {@link #trap}.
     *
     * @param step has the form {@code JOB.STEP}
     * @param forward sends a signal to all tasks
     * @param stop ends them
     */
    public SrunSignals(CliContext context, SlurmOptions options, String step, IntConsumer forward, Runnable stop) {
        this.context = context;
        this.options = options;
        this.step = step;
        this.forward = forward;
        this.stop = stop;
    }

    /** By default, SIGINT keeps its effect of ending srun and so the step. */
    public void trap(SlurmMode mode) {
        boolean interrupts = mode.needsSecondInterrupt()
                || options.has(JobOption.DISABLE_STATUS)
                || options.has(JobOption.QUIT_ON_INTERRUPT);
        context.caller().trapSignals(interrupts ? List.of("USR1", "USR2", "INT") : List.of("USR1", "USR2"), name -> {
            if (name.equals("INT")) {
                interrupt();
            } else {
                Signals.number(name).ifPresent(forward::accept);
            }
        });
    }

    private void interrupt() {
        boolean repeated = isRepeated();
        if (!repeated && !options.has(JobOption.QUIT_ON_INTERRUPT) && !options.has(JobOption.DISABLE_STATUS)) {
            context.err()
                    .println("srun: interrupt (one more within 1 sec to abort)\nsrun: StepId=" + step + ": running");
            return;
        }
        boolean ends = repeated || options.has(JobOption.QUIT_ON_INTERRUPT);
        context.err()
                .println("srun: sending Ctrl-C to StepId=" + step + (ends ? "\nsrun: forcing job termination" : ""));
        if (ends) {
            aborted = true;
        }
        forward.accept(INTERRUPT);
        if (ends) {
            stop.run();
        }
    }

    private synchronized boolean isRepeated() {
        long before = interruptedMillis;
        interruptedMillis = context.time().millis();
        return before != 0 && interruptedMillis - before <= REPEAT_MILLIS;
    }

    /** Returns the exit code of srun, given that of its tasks. */
    public int exitCode(int ofTasks) {
        return aborted ? StepProtocol.SIGNAL_BASE + INTERRUPT : ofTasks;
    }
}
