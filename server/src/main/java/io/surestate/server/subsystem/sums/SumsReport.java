package io.surestate.server.subsystem.sums;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.HistoryMarks;
import io.surestate.api.v1.ListUsageSumsResponse;
import io.surestate.api.v1.UsageAmounts;
import io.surestate.log.v1.UsageAccount;
import io.surestate.log.v1.UsageDay;
import io.surestate.server.subsystem.node.telemetry.TelemetryCache;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.row.IndexRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Answers ListUsageSums. Whole half hours come from the stored sums and the allocations that are not in them yet. The rest of the window
 * comes from the records while those exist. It reads the store, so it is not for the leader loop. Single use.
 */
final class SumsReport {
    private static final int RELEASED_PER_READ = 1_000;

    private final StateView view;
    private final HistoryMarks marks;
    private final long nowMillis;
    private final AllocationUsages usages;
    private final UsageGroups groups;
    private final Set<UsageAccount> accounts;
    private final boolean ofLeases;
    private final List<ReportPeriod> fromSums = new ArrayList<>();
    private final List<ReportPeriod> fromRecords = new ArrayList<>();
    private boolean approximate;

    SumsReport(StateView view, long nowMillis, TelemetryCache telemetry, UsageGroups groups) {
        this.view = view;
        this.marks = view.state().meta().getHistoryMarks();
        this.nowMillis = nowMillis;
        this.usages = new AllocationUsages(view, nowMillis, telemetry);
        this.groups = groups;
        this.accounts = Set.of(groups.account());
        this.ofLeases = groups.account() == UsageAccount.USAGE_ACCOUNT_LEASES;
    }

    /** Returns a page of the groups in some periods, which are in order and end no later than now. */
    ListUsageSumsResponse.Builder page(List<ReportPeriod> periods, int size) {
        periods.forEach(this::divide);
        // The newest sums are read first, since mostly those are replaced meanwhile.
        for (int i = fromSums.size() - 1; i >= 0; i--) {
            addSums(fromSums.get(i), day -> true);
        }
        fromRecords.forEach(period -> addSums(period, day -> UsageGroups.isCapacity(day.getAccount())));
        addUnsummed(marks.getSummed(), view.history().sums()::releasedAfter);
        if (ofLeases) {
            addUnsummed(marks.getNamedSummed(), view.history().sums()::namedReleasedAfter);
        }
        fromRecords.forEach(this::addRecords);
        addLive(periods);
        long start = periods.isEmpty() ? nowMillis : periods.get(0).startMillis();
        CapacityTotals.visit(
                view, Math.max(start, marks.getCapacitySummedMillis()), nowMillis, part -> add(part, periods));
        return groups.page(size)
                .setCompleteFromMillis(marks.getSumsFromMillis())
                .setApproximate(approximate);
    }

    private void divide(ReportPeriod period) {
        // No sums lie in the future, so the half hour that goes on is as good as whole.
        ReportPeriod padded = period.endMillis() < nowMillis
                ? period
                : new ReportPeriod(
                        period.startMillis(),
                        Contribution.halfHourOf(nowMillis) + Contribution.HALF_HOUR_MILLIS,
                        period.key());
        Optional.of(padded.whole(Contribution.HALF_HOUR_MILLIS))
                .filter(whole -> !whole.isEmpty())
                .ifPresent(fromSums::add);
        for (ReportPeriod edge : padded.edges(Contribution.HALF_HOUR_MILLIS)) {
            (edge.startMillis() >= marks.getPurgedMillis() ? fromRecords : fromSums).add(edge);
        }
    }

    private void add(Contribution part, List<ReportPeriod> periods) {
        periods.forEach(period -> groups.add(part, period));
    }

    private void addSums(ReportPeriod period, Predicate<UsageDay> wanted) {
        for (ReportPeriod edge : period.edges(Contribution.DAY_MILLIS)) {
            visitDays(edge, true, wanted, day -> {
                for (int i = 0; i < day.getHalfHoursCount(); i++) {
                    addStored(
                            day,
                            i * Contribution.HALF_HOUR_MILLIS,
                            Contribution.HALF_HOUR_MILLIS,
                            day.getHalfHours(i),
                            edge);
                }
            });
        }
        ReportPeriod days = period.whole(Contribution.DAY_MILLIS);
        if (!days.isEmpty()) {
            visitDays(days, false, wanted, day -> addStored(day, 0, Contribution.DAY_MILLIS, day.getTotal(), days));
        }
    }

    private void visitDays(
            ReportPeriod period, boolean halfHours, Predicate<UsageDay> wanted, Consumer<UsageDay> visitor) {
        int first = (int) (period.startMillis() / Contribution.DAY_MILLIS);
        int last = (int) ((period.endMillis() - 1) / Contribution.DAY_MILLIS);
        view.history().sums().visit(first, last + 1, halfHours, day -> {
            if (wanted.test(day)) {
                visitor.accept(day);
            }
        });
    }

    private void addStored(
            UsageDay day, long offsetMillis, long lengthMillis, UsageAmounts amounts, ReportPeriod period) {
        long start = day.getDay() * Contribution.DAY_MILLIS + offsetMillis;
        long end = start + lengthMillis;
        // What the first half hour has, it has from after the cluster's first record, with which the losses begin too.
        long from = marks.getLossesFromMillis() < end ? Math.max(start, marks.getLossesFromMillis()) : start;
        // What the present half hour has, it has from before now.
        long to = from < nowMillis ? Math.min(nowMillis, end) : end;
        Contribution part = new Contribution(day.getAccount(), day.getKey(), from, to, amounts);
        if (amounts.getSerializedSize() > 0 && part.overlaps(period.startMillis(), period.endMillis())) {
            groups.add(part, period);
            approximate |=
                    day.getAccount() == groups.account() && (from < period.startMillis() || to > period.endMillis());
        }
    }

    private void addUnsummed(String mark, BiFunction<String, Integer, List<String>> releasedAfter) {
        String after = mark;
        while (!fromSums.isEmpty()) {
            List<String> released = releasedAfter.apply(after, RELEASED_PER_READ);
            if (released.isEmpty()) {
                return;
            }
            released.forEach(
                    position -> usages.of(IndexRows.idAt(position), accounts).forEach(part -> add(part, fromSums)));
            after = released.getLast();
        }
    }

    private void addRecords(ReportPeriod period) {
        view.history().visitAllocations(new IndexRows.Period(period.startMillis(), period.endMillis()), change -> {
            if (mayCount(change)
                    && change.getState() == AllocationState.ALLOCATION_STATE_RELEASED
                    && change.getChangedMillis() > period.startMillis()) {
                usages.of(change.getId(), accounts).forEach(part -> groups.add(part, period));
            }
            return true;
        });
    }

    private void addLive(List<ReportPeriod> periods) {
        view.state().nodes().stream()
                .flatMap(node -> node.allocations().stream())
                .filter(this::mayCount)
                .forEach(live -> usages.ofLive(live, accounts).forEach(part -> add(part, periods)));
    }

    private boolean mayCount(Allocation allocation) {
        return ofLeases ? !allocation.hasTask() || !allocation.getHold().isEmpty() : allocation.hasTask();
    }
}
