package io.surestate.slurm.job;

import io.surestate.api.v1.JobFilter;
import io.surestate.command.input.Times;
import io.surestate.command.input.Values;
import io.surestate.slurm.format.SlurmText;
import io.surestate.slurm.options.SacctOption;
import io.surestate.slurm.options.SlurmOptions;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Describes the runs that {@code -S}, {@code -E} and {@code -s} of sacct select, with the defaults of sacct(1), "DEFAULT TIME WINDOW".
 * Both ends are included.
 *
 * @param states are those in which a run must have been within the window; an empty list allows any
 */
public record TimeWindow(long startMillis, long endMillis, List<SlurmState> states, long nowMillis) {
    /** This stands for the present, whatever the difference between this machine's clock and the cluster's. */
    private static final long NOW = Long.MAX_VALUE;

    private static final long REST_OF_SECOND = 999;

    public static TimeWindow of(SlurmOptions options, ZonedDateTime now) {
        List<SlurmState> states =
                options.get(SacctOption.STATE, SlurmState::parse).orElse(List.of());
        Optional<Long> start =
                options.get(SacctOption.STARTTIME, (option, text) -> Times.pastMillis(option, text, now));
        Optional<Long> end = options.get(
                        SacctOption.ENDTIME, (option, text) -> Times.latestPastMillis(option, text, now))
                .or(() -> start.filter(given -> !states.isEmpty()));
        long usualStart = states.isEmpty()
                ? now.truncatedTo(ChronoUnit.DAYS).toInstant().toEpochMilli()
                : end.isEmpty() ? NOW : now.toInstant().toEpochMilli();
        TimeWindow window = new TimeWindow(
                start.orElse(options.has(SacctOption.JOBS) ? 0 : usualStart),
                end.map(millis -> millis + REST_OF_SECOND).orElse(NOW),
                states,
                now.toInstant().toEpochMilli());
        if (window.startMillis() > window.endMillis()) {
            throw Values.bad(
                    "--endtime",
                    options.get(SacctOption.ENDTIME).orElse(""),
                    "no earlier than --starttime, which is " + SlurmText.time(window.startMillis(), now.getZone(), ""));
        }
        return window;
    }

    /** Returns whether it asks for jobs that have ended, while the defaults leave only one instant or nothing of the past. */
    public boolean missesEndedJobs(SlurmOptions options) {
        boolean coversNoPast =
                options.has(SacctOption.STARTTIME) ? !options.has(SacctOption.ENDTIME) : !options.has(SacctOption.JOBS);
        return coversNoPast && states.stream().anyMatch(SlurmState::isFinal);
    }

    /** Restricts a filter to the jobs that have lived in this window. Only those can have a run that it contains. */
    JobFilter.Builder restrict(JobFilter.Builder filter) {
        return filter.setStartMillis(Math.max(0, startMillis))
                .setEndMillis(endMillis == NOW ? 0 : Math.max(1, endMillis));
    }

    boolean contains(JobRun run) {
        return contains(run, run.submitMillis());
    }

    /** Returns whether the run had started by the window's end, so that its wait does not matter. */
    public boolean hasSeenStart(JobRun run) {
        return run.startMillis() != 0 && run.startMillis() <= endMillis;
    }

    /** Returns whether it still {@link #contains} the line if, as in Slurm, a job counts only from when it is eligible. A final state needs no eligibility. */
    public boolean containsEligible(JobRecord row) {
        boolean endedAsAsked = states.stream().anyMatch(state -> state.isFinal() && wasIn(state, row.run(), 0));
        return endedAsAsked
                || (!row.job().getStatus().getDeferred()
                        && row.eligibleMillis() != 0
                        && contains(row.run(), row.eligibleMillis()));
    }

    private boolean contains(JobRun run, long queuedMillis) {
        return states.isEmpty()
                ? overlaps(queuedMillis, run.endMillis())
                : states.stream().anyMatch(state -> wasIn(state, run, queuedMillis));
    }

    private boolean wasIn(SlurmState state, JobRun run, long queuedMillis) {
        if (state == SlurmState.PENDING) {
            long left = run.startMillis() == 0 ? run.endMillis() : run.startMillis();
            return (left != 0 || run.state() == state) && overlaps(queuedMillis, left);
        }
        if (state == SlurmState.RUNNING && run.startMillis() != 0) {
            return overlaps(run.startMillis(), run.endMillis());
        }
        return run.state() == state
                && overlaps(run.endMillis() == 0 ? run.submitMillis() : run.endMillis(), run.endMillis());
    }

    /**
     * Returns the part of a run that lies within. A run that starts later has no length. As in the sums of
     * usage, the time of a run in which the clock was stepped counts backwards from its end.
     */
    private JobRun within(JobRun run) {
        if (run.startMillis() == 0 || startMillis == NOW) {
            return run;
        }
        long end = run.endMillis();
        if (endMillis != NOW && (end == 0 ? endMillis <= nowMillis : end > endMillis)) {
            end = endMillis - REST_OF_SECOND;
        }
        long start = Math.max(run.startMillis(), startMillis);
        long countedFrom = Math.max(run.startMillis() + run.clockStepMillis(), startMillis);
        long shownStart = end == 0 ? start : Math.min(start, end);
        return run.withTimes(shownStart, end, run.clockStepMillis() == 0 ? 0 : countedFrom - shownStart);
    }

    /** Follows {@code --truncate}, which gives every run an end, and one that has not started a start at that end. */
    JobRun truncate(JobRun run) {
        JobRun part = within(run);
        long last = endMillis == NOW ? nowMillis : Math.min(nowMillis, endMillis - REST_OF_SECOND);
        long end = part.endMillis() == 0 || part.endMillis() > endMillis ? last : part.endMillis();
        return part.withTimes(part.startMillis() == 0 ? end : part.startMillis(), end, part.clockStepMillis());
    }

    /** Describes the window for {@code --verbose}. */
    public String describe(ZoneId zone) {
        return "Jobs "
                + (states.isEmpty()
                        ? ""
                        : states.stream().map(SlurmState::name).collect(Collectors.joining(",", "", " ")))
                + "in the time window from "
                + SlurmText.time(startMillis == NOW ? nowMillis : startMillis, zone, "Epoch 0")
                + " to " + SlurmText.time(endMillis == NOW ? nowMillis : endMillis, zone, "");
    }

    /**
     * Returns whether a period overlaps the window.
     *
     * @param until is 0 if the period has not ended
     */
    private boolean overlaps(long from, long until) {
        return from <= endMillis && (until == 0 || until >= startMillis);
    }
}
