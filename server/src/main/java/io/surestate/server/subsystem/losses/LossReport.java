package io.surestate.server.subsystem.losses;

import io.surestate.api.v1.HistoryMarks;
import io.surestate.api.v1.LossStatement;
import io.surestate.log.v1.LossDay;
import io.surestate.log.v1.StoredShare;
import io.surestate.scheduler.losses.JobTimeline;
import io.surestate.scheduler.losses.LossAccounting.Window;
import io.surestate.scheduler.losses.LossTally;
import io.surestate.server.subsystem.losses.LossRecords.Budget;
import io.surestate.server.subsystem.sums.Contribution;
import io.surestate.server.subsystem.sums.RecordWindows;
import io.surestate.statemachine.StateView;
import java.util.function.ToLongFunction;

/**
 * Makes a statement of losses. It takes a small window from the records, and a large or purged one from the sums and the records that
 * are not in those yet. It reads the store, so it is not for the leader loop. Single use.
 */
public final class LossReport {
    /** A caller who asks for longer lists than these gets them exactly, for as long as the records exist. */
    public static final int SHARES_DEFAULT = 10;

    private final StateView view;
    private final HistoryMarks marks;
    private final JobTimelines timelines;
    private final long startMillis;
    private final long endMillis;
    private boolean incomplete;
    private boolean approximate;
    private boolean approximateShares;

    /** Takes a function that says, by the uid of a live job, for how long it has been stalled. */
    public LossReport(
            StateView view, long nowMillis, long startMillis, long endMillis, ToLongFunction<String> stalledMillis) {
        this.view = view;
        this.marks = view.state().meta().getHistoryMarks();
        this.timelines = new JobTimelines(view, nowMillis, stalledMillis);
        this.startMillis = startMillis;
        this.endMillis = Math.max(startMillis, Math.min(nowMillis, endMillis));
    }

    /** Returns the statement of a tenant, or the cluster's for an empty name. It may throw {@link StoredSums.OutdatedViewException}. */
    public LossStatement statement(String tenant, int limit) {
        return statement(tenant, limit, limit > SHARES_DEFAULT ? Budget.LARGE : Budget.SMALL);
    }

    /** Takes the records alone if they are within a budget. */
    LossStatement statement(String tenant, int limit, Budget budget) {
        LossTally tally = new LossTally(tenant);
        long from = Math.max(startMillis, marks.getLossesFromMillis());
        long to = Math.min(endMillis, marks.getLossesSummedMillis());
        if (from >= to) {
            addRecords(startMillis, endMillis, tally);
        } else if (!addAllRecords(budget, tally)) {
            long first = wholeFrom(from, to);
            long last = wholeUntil(first, to);
            addRecords(beginsWithFirstNode() ? from : startMillis, first, tally);
            addSums(tenant, new Window(first, last), tally);
            addRecords(last, endMillis, tally);
        }
        return tally.statement(startMillis, endMillis, limit)
                .setIncomplete(incomplete)
                .setApproximate(approximate)
                .setApproximateShares(approximateShares)
                .build();
    }

    /** Returns whether the records of the window exist and are within the budget. Otherwise it adds nothing. */
    private boolean addAllRecords(Budget budget, LossTally tally) {
        Window window = new Window(startMillis, endMillis);
        if (isPurged(startMillis, endMillis) || LossRecords.exceeds(view, window, budget)) {
            return false;
        }
        LossRecords records = new LossRecords(timelines, window, budget, JobTimeline::causes);
        if (!records.isCut()) {
            add(records, tally);
        }
        return !records.isCut();
    }

    /** Returns whether the sums begin with the cluster's first node, as opposed to the first record that an upgrade found. */
    private boolean beginsWithFirstNode() {
        return marks.getSumsFromMillis() == 0 && marks.getPurgedFromMillis() >= marks.getLossesFromMillis();
    }

    private boolean isPurged(long from, long to) {
        return RecordWindows.mayBeIncomplete(view, from, to);
    }

    /** A part of a half hour comes from the records while those exist. */
    private long wholeFrom(long from, long to) {
        long whole = Math.min(to, from + Math.floorMod(-from, Contribution.HALF_HOUR_MILLIS));
        return from == marks.getLossesFromMillis() || isPurged(from, whole) ? from : whole;
    }

    private long wholeUntil(long from, long to) {
        long whole = Math.max(from, Contribution.halfHourOf(to));
        return to == marks.getLossesSummedMillis() || isPurged(whole, to) ? to : whole;
    }

    private void addRecords(long from, long to, LossTally tally) {
        if (from < to) {
            add(new LossRecords(timelines, new Window(from, to), Budget.LARGE, JobTimeline::causes), tally);
        }
    }

    private void add(LossRecords records, LossTally tally) {
        records.divide(tally);
        incomplete |= records.isIncomplete();
    }

    private void addSums(String tenant, Window window, LossTally tally) {
        if (window.start() < window.end()) {
            int first = (int) (window.start() / Contribution.DAY_MILLIS);
            int last = (int) ((window.end() - 1) / Contribution.DAY_MILLIS);
            view.history().sums().visitLosses(tenant, first, last + 1, day -> add(day, window, tally));
            new OpenRuns(timelines, window, tally).correct(marks.getLossesSummedMillis(), JobTimeline::causes);
            incomplete |= window.start() <= marks.getSumsFromMillis() && marks.getSumsFromMillis() != 0;
        }
    }

    /** The jobs and nodes of a day count in proportion to the part of it that lies in the window. */
    private void add(LossDay day, Window window, LossTally tally) {
        long total = 0;
        long within = 0;
        for (int i = 0; i < day.getHalfHoursCount(); i++) {
            long start = day.getDay() * Contribution.DAY_MILLIS + i * Contribution.HALF_HOUR_MILLIS;
            long from = Math.max(marks.getLossesFromMillis(), start);
            long to = Math.min(marks.getLossesSummedMillis(), start + Contribution.HALF_HOUR_MILLIS);
            long overlap = Math.max(0, Math.min(to, window.end()) - Math.max(from, window.start()));
            long amount = day.getHalfHours(i);
            total += amount;
            within += part(amount, overlap, to - from);
            approximate |= amount != 0 && overlap > 0 && overlap < to - from;
        }
        if (within != 0) {
            tally.add(day.getCause(), "", within);
            for (StoredShare job : day.getJobsList()) {
                tally.attribute(day.getCause(), LossDays.owner(job), part(job.getAmount(), within, total));
            }
            for (StoredShare node : day.getNodesList()) {
                tally.attribute(day.getCause(), node.getName(), part(node.getAmount(), within, total));
            }
            incomplete |= day.getIncomplete();
            approximateShares |= day.getTruncated() || within != total;
        }
    }

    private static long part(long amount, long part, long whole) {
        return part == whole ? amount : Math.round((double) amount * part / whole);
    }
}
