package io.surestate.slurm.step;

import io.surestate.api.Signals;
import io.surestate.api.StepProtocol;
import io.surestate.command.CliContext;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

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

    public void trap() {
        context.caller().trapSignals(List.of("USR1", "USR2", "INT"), name -> {
            if (name.equals("INT")) {
                interrupt();
            } else {
                Signals.number(name).ifPresent(forward::accept);
            }
        });
    }

    /** Describes what follows from a SIGINT. */
    private record Reaction(boolean forwards, boolean ends, String message) {
        static Reaction to(boolean repeated, SlurmOptions options, String step, String tasks) {
            boolean ends = repeated || options.has(JobOption.QUIT_ON_INTERRUPT);
            return ends || options.has(JobOption.DISABLE_STATUS)
                    ? new Reaction(
                            true,
                            ends,
                            "srun: sending Ctrl-C to StepId=" + step + (ends ? "\nsrun: forcing job termination" : ""))
                    : new Reaction(
                            false,
                            false,
                            "srun: interrupt (one more within 1 sec to abort)\nsrun: StepId=" + step + tasks
                                    + ": running");
        }
    }

    /** Returns the reactions to a first and to a repeated SIGINT as fields of a plan. */
    static List<String> fields(SlurmOptions options, String step, boolean oneTask) {
        return Stream.of(false, true)
                .map(repeated -> Reaction.to(repeated, options, step, oneTask ? " task 0" : ""))
                .map(reaction -> "interrupt " + (reaction.forwards() ? 1 : 0) + " " + (reaction.ends() ? 1 : 0) + " "
                        + reaction.message())
                .toList();
    }

    private void interrupt() {
        Reaction reaction = Reaction.to(isRepeated(), options, step, "");
        context.err().print(reaction.message() + "\n");
        if (reaction.ends()) {
            aborted = true;
        }
        if (reaction.forwards()) {
            forward.accept(INTERRUPT);
        }
        if (reaction.ends()) {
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
