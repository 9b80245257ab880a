package io.surestate.server.subsystem.sums;

import io.surestate.api.v1.HistoryMarks;
import io.surestate.api.v1.UsageAmounts;
import io.surestate.log.v1.UsageAccount;
import io.surestate.log.v1.UsageDay;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.history.StoredSums;
import io.surestate.statemachine.row.IndexRows;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Reads what the released allocations of jobs and leases have held, whether or not their records exist. It is not for the leader loop. */
public final class ReleasedUsage {
    /** Earlier days are read as totals. */
    private static final int DAYS_IN_HALF_HOURS = 7;

    /** The sums are seconds behind, except while they are first made. */
    private static final int UNSUMMED_MAX = 10_000;

    private static final Set<UsageAccount> ACCOUNTS =
            Set.of(UsageAccount.USAGE_ACCOUNT_JOBS, UsageAccount.USAGE_ACCOUNT_LEASES);

    private ReleasedUsage() {}

    /** Visits the usage from the day of a time on. It may throw {@link StoredSums.OutdatedViewException}. */
    public static void visit(StateView view, long startMillis, long nowMillis, Consumer<Contribution> visitor) {
        StoredSums sums = view.history().sums();
        int first = (int) (Math.max(0, startMillis) / Contribution.DAY_MILLIS);
        int end = (int) (nowMillis / Contribution.DAY_MILLIS) + 1;
        int recent = Math.max(first, end - DAYS_IN_HALF_HOURS);
        sums.visit(
                recent,
                end,
                true,
                day -> visit(day, day.getHalfHoursList(), Contribution.HALF_HOUR_MILLIS, nowMillis, visitor));
        sums.visit(
                first,
                recent,
                false,
                day -> visit(day, List.of(day.getTotal()), Contribution.DAY_MILLIS, nowMillis, visitor));
        AllocationUsages usages = new AllocationUsages(view, nowMillis, running -> Optional.empty());
        HistoryMarks marks = view.state().meta().getHistoryMarks();
        Stream.concat(
                        sums.releasedAfter(marks.getSummed(), UNSUMMED_MAX).stream(),
                        sums.namedReleasedAfter(marks.getNamedSummed(), UNSUMMED_MAX).stream())
                .forEach(position ->
                        usages.of(IndexRows.idAt(position), ACCOUNTS).forEach(visitor));
    }

    private static void visit(
            UsageDay day, List<UsageAmounts> parts, long partMillis, long nowMillis, Consumer<Contribution> visitor) {
        long from = day.getDay() * Contribution.DAY_MILLIS;
        for (UsageAmounts amounts : parts) {
            if (ACCOUNTS.contains(day.getAccount()) && from <= nowMillis && amounts.getSerializedSize() > 0) {
                visitor.accept(new Contribution(
                        day.getAccount(),
                        day.getKey(),
                        from,
                        Math.clamp(nowMillis, from + 1, from + partMillis),
                        amounts));
            }
            from += partMillis;
        }
    }
}
