package io.surestate.server.subsystem.sums;

import com.google.common.collect.Lists;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.HistoryMarks;
import io.surestate.api.v1.UsageAmounts;
import io.surestate.log.v1.PutUsageSums;
import io.surestate.log.v1.UsageAccount;
import io.surestate.log.v1.UsageDay;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.cluster.WallOffset;
import io.surestate.statemachine.history.StoredSums;
import io.surestate.statemachine.row.IndexRows;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Adds the allocations that were released since the last time, and the capacity of past half hours, to the sums. The history of an
 * earlier release is summed in the same way. It reads the store, so it is not for the leader loop. Single use.
 */
public final class UsageSummation {
    private static final int ALLOCATIONS_MAX = 2_000;
    private static final int ALLOCATIONS_PER_READ = 250;

    /** A command takes no further allocation once it has this many days, of up to 2 KiB each. */
    private static final int DAYS_MAX = 200;

    private static final long CAPACITY_MILLIS_MAX = 30 * Contribution.DAY_MILLIS;

    private final StateView view;
    private final HistoryMarks marks;
    private final long nowMillis;
    private final Map<UsageDay, List<Tally>> halfHours = new LinkedHashMap<>();
    private final PutUsageSums.Builder command;
    private boolean more;

    /**
     * Holds one step.
     *
     * @param command is empty if there is nothing to add
     * @param more says whether the next step should follow at once
     */
    public record Step(Optional<PutUsageSums> command, boolean more) {}

    private UsageSummation(StateView view, long nowMillis) {
        this.view = view;
        this.marks = view.state().meta().getHistoryMarks();
        this.nowMillis = nowMillis;
        this.command = PutUsageSums.newBuilder()
                .setSummedBefore(marks.getSummed())
                .setSummed(marks.getSummed())
                .setNamedSummedBefore(marks.getNamedSummed())
                .setNamedSummed(marks.getNamedSummed())
                .setCapacitySummedMillisBefore(marks.getCapacitySummedMillis())
                .setCapacitySummedMillis(marks.getCapacitySummedMillis());
    }

    public static Step next(StateView view, long clusterMillis) {
        ClusterMeta meta = view.state().meta();
        UsageSummation summation = new UsageSummation(view, clusterMillis + meta.getWallOffsetMillis());
        boolean hasAllocations = summation.addAllocations();
        // A jump of the wall clock must not move the mark into the future.
        long trustedMillis = clusterMillis + WallOffset.forRetention(meta, clusterMillis);
        boolean hasCapacity = summation.addCapacity(Contribution.halfHourOf(trustedMillis), hasAllocations);
        return new Step(
                hasAllocations || hasCapacity ? Optional.of(summation.command()) : Optional.empty(), summation.more);
    }

    private boolean addAllocations() {
        StoredSums sums = view.history().sums();
        List<String> ofTasks = sums.releasedAfter(marks.getSummed(), ALLOCATIONS_MAX);
        List<String> named = sums.namedReleasedAfter(marks.getNamedSummed(), ALLOCATIONS_MAX);
        Set<UsageAccount> both = Set.of(UsageAccount.USAGE_ACCOUNT_JOBS, UsageAccount.USAGE_ACCOUNT_LEASES);
        addReleased(ofTasks, both, command::setSummed);
        addReleased(named, both, command::setNamedSummed);
        return !ofTasks.isEmpty() || !named.isEmpty();
    }

    private void addReleased(List<String> released, Set<UsageAccount> accounts, Consumer<String> mark) {
        AllocationUsages usages = new AllocationUsages(view, nowMillis, running -> Optional.empty());
        more |= released.size() == ALLOCATIONS_MAX;
        for (List<String> positions : Lists.partition(released, ALLOCATIONS_PER_READ)) {
            Map<String, List<Allocation>> changes = usages.changesOf(Lists.transform(positions, IndexRows::idAt));
            for (String position : positions) {
                if (halfHours.size() >= DAYS_MAX) {
                    more = true;
                    return;
                }
                usages.ofChanges(changes.getOrDefault(IndexRows.idAt(position), List.of()), accounts)
                        .forEach(part -> add(part, Long.MAX_VALUE));
                mark.accept(position);
            }
        }
    }

    /** Capacity that stays as it is needs no log entry of its own, since a report can take it from the live state. */
    private boolean addCapacity(long endMillis, boolean hasCommand) {
        if (!hasCommand && !RecordWindows.hasCapacityChangedSince(view, marks.getCapacitySummedMillis())) {
            return false;
        }
        long start = marks.getCapacitySummedMillis() == 0
                ? Contribution.halfHourOf(RecordWindows.firstMillis(view, nowMillis))
                : marks.getCapacitySummedMillis();
        if (start >= endMillis) {
            return false;
        }
        long end = Math.min(endMillis, start + CAPACITY_MILLIS_MAX);
        CapacityTotals.visit(view, start, nowMillis, part -> add(part, end));
        command.setCapacitySummedMillis(end);
        more |= end < endMillis;
        return true;
    }

    private void add(Contribution part, long endMillis) {
        long end = Math.min(endMillis, part.toMillis());
        for (long at = Contribution.halfHourOf(part.fromMillis()); at < end; ) {
            long day = at / Contribution.DAY_MILLIS;
            List<Tally> tallies = halfHours.computeIfAbsent(
                    UsageDay.newBuilder()
                            .setDay((int) day)
                            .setAccount(part.account())
                            .setKey(part.key())
                            .build(),
                    this::stored);
            for (; at < end && at / Contribution.DAY_MILLIS == day; at += Contribution.HALF_HOUR_MILLIS) {
                int index = (int) (at % Contribution.DAY_MILLIS / Contribution.HALF_HOUR_MILLIS);
                while (tallies.size() <= index) {
                    tallies.add(new Tally());
                }
                part.addTo(tallies.get(index), at, at + Contribution.HALF_HOUR_MILLIS);
            }
        }
    }

    private List<Tally> stored(UsageDay day) {
        List<Tally> tallies = new ArrayList<>();
        view.history()
                .sums()
                .find(day)
                .orElse(day)
                .getHalfHoursList()
                .forEach(amounts -> tallies.add(new Tally().add(amounts)));
        return tallies;
    }

    private PutUsageSums command() {
        halfHours.forEach((day, tallies) -> {
            List<UsageAmounts> amounts = tallies.stream().map(Tally::message).toList();
            Tally total = new Tally();
            amounts.forEach(total::add);
            command.addDays(day.toBuilder().setTotal(total.message()).addAllHalfHours(amounts));
        });
        return command.build();
    }
}
