package io.surestate.cli.simulate;

import io.surestate.command.CliContext;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import me.tongfei.progressbar.ConsoleProgressBarConsumer;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;

/** Shows a progress bar on standard error if that is a terminal, and erases it on close. */
final class ProgressLine implements AutoCloseable {
    private static final int WIDTH = 79;
    private static final int UPDATE_MILLIS = 200;

    private final Optional<ProgressBar> bar;

    private ProgressLine(Optional<ProgressBar> bar) {
        this.bar = bar;
    }

    /**
     * Starts at zero.
     *
     * @param all the total amount of work
     * @param unit the unit of work
     */
    static ProgressLine on(CliContext context, long all, String unit) {
        if (!context.errorIsTerminal().getAsBoolean()) {
            return new ProgressLine(Optional.empty());
        }
        // The bar redraws itself with carriage returns, which pass only as bytes.
        PrintStream terminal = new PrintStream(context.err(), true, StandardCharsets.UTF_8);
        ProgressBar bar = new ProgressBarBuilder()
                .setTaskName("Simulating")
                .setInitialMax(all)
                .setUnit(" " + unit, 1)
                .setStyle(ProgressBarStyle.ASCII)
                .setUpdateIntervalMillis(UPDATE_MILLIS)
                .setConsumer(new ConsoleProgressBarConsumer(terminal, WIDTH) {
                    @Override
                    public void close() {
                        // Would begin a new line; the one with the bar is wiped instead.
                        terminal.print('\r' + " ".repeat(WIDTH) + '\r');
                    }
                })
                .build();
        return new ProgressLine(Optional.of(bar));
    }

    /** Advances the bar. Thread-safe. */
    void step(long more) {
        bar.ifPresent(shown -> shown.stepBy(more));
    }

    @Override
    public void close() {
        bar.ifPresent(ProgressBar::close);
    }
}
