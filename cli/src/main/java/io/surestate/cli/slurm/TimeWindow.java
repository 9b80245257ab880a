package io.surestate.cli.slurm;

import io.surestate.cli.input.Times;
import io.surestate.cli.input.Values;
import io.surestate.cli.slurm.batch.SlurmOptions;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * The runs that {@code -S}, {@code -E} and {@code -s} of sacct select, with the defaults of sacct(1), "DEFAULT TIME
 * WINDOW". Both ends are included.
 *
 * @param states in which a run must have been within the window; none = any
 */
record TimeWindow(long startMillis, long endMillis, List<SlurmState> states) {
    /** The present, whatever the difference between this machine's clock and the cluster's. */
    private static final long NOW = Long.MAX_VALUE;

    private static final long REST_OF_SECOND = 999;

    static TimeWindow of(SlurmOptions options, ZonedDateTime now) {
        List<SlurmState> states = options.get("state", SlurmState::parse).orElse(List.of());
        Optional<Long> start = options.get("starttime", (option, text) -> Times.pastMillis(option, text, now));
        Optional<Long> end = options.get("endtime", (option, text) -> Times.pastMillis(option, text, now))
                .or(() -> start.filter(given -> !states.isEmpty()));
        long usualStart = states.isEmpty()
                ? now.truncatedTo(ChronoUnit.DAYS).toInstant().toEpochMilli()
                : end.isEmpty() ? NOW : now.toInstant().toEpochMilli();
        TimeWindow window = new TimeWindow(
                start.orElse(options.has("jobs") ? 0 : usualStart),
                end.map(millis -> millis + REST_OF_SECOND).orElse(NOW),
                states);
        if (window.startMillis() > window.endMillis()) {
            throw Values.bad(
                    "--endtime",
                    options.get("endtime").orElse(""),
                    "no earlier than --starttime, which is " + SlurmText.time(window.startMillis(), now.getZone(), ""));
        }
        return window;
    }

    /** Whether it asks for jobs that have ended, while the defaults leave only one instant or nothing of the past. */
    boolean missesEndedJobs(SlurmOptions options) {
        boolean coversNoPast = options.has("starttime") ? !options.has("endtime") : !options.has("jobs");
        return coversNoPast && states.stream().anyMatch(SlurmState::isFinal);
    }

    boolean contains(JobRun run) {
        return states.isEmpty()
                ? overlaps(run.submitMillis(), run.endMillis())
                : states.stream().anyMatch(state -> wasIn(state, run));
    }

    private boolean wasIn(SlurmState state, JobRun run) {
        if (state == SlurmState.PENDING) {
            long left = run.startMillis() == 0 ? run.endMillis() : run.startMillis();
            return (left != 0 || run.state() == state) && overlaps(run.submitMillis(), left);
        }
        if (state == SlurmState.RUNNING && run.startMillis() != 0) {
            return overlaps(run.startMillis(), run.endMillis());
        }
        return run.state() == state
                && overlaps(run.endMillis() == 0 ? run.submitMillis() : run.endMillis(), run.endMillis());
    }

    /** @param until 0 = it lasts */
    private boolean overlaps(long from, long until) {
        return from <= endMillis && (until == 0 || until >= startMillis);
    }
}
