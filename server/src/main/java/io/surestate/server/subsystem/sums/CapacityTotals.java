package io.surestate.server.subsystem.sums;

import io.surestate.api.v1.CapacityChange;
import io.surestate.api.v1.NodeCapacity;
import io.surestate.api.v1.UsageAmounts;
import io.surestate.api.v1.UsageKey;
import io.surestate.log.v1.UsageAccount;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.ledger.CapacityChanges;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;

/** Follows the cores and devices of all nodes together backwards from the live state. It reads the store. Single use. */
final class CapacityTotals {
    private static final double MILLI = 1_000;

    private final long startMillis;
    private final Consumer<Contribution> visitor;

    /** This has the thousandths of cores and devices of each account, which they had up to {@link #untilMillis}. */
    private final Map<UsageAccount, long[]> totals = new EnumMap<>(UsageAccount.class);

    private long untilMillis;

    private CapacityTotals(long startMillis, long nowMillis, Consumer<Contribution> visitor) {
        this.startMillis = startMillis;
        this.untilMillis = nowMillis;
        this.visitor = visitor;
    }

    /** Visits the capacity from a time until now. */
    static void visit(StateView view, long startMillis, long nowMillis, Consumer<Contribution> visitor) {
        CapacityTotals totals = new CapacityTotals(startMillis, nowMillis, visitor);
        view.state()
                .nodes()
                .forEach(entry -> totals.count(
                        CapacityChanges.capacityOf(view.state(), entry.node().getName()), 1));
        view.history().visitCapacityChanges(totals::undo);
        totals.goBackTo(startMillis);
    }

    /** Returns whether earlier changes matter. */
    private boolean undo(CapacityChange change) {
        goBackTo(Math.max(startMillis, change.getTimeMillis()));
        count(change.getAfter(), -1);
        count(change.getBefore(), 1);
        return untilMillis > startMillis;
    }

    private void count(NodeCapacity node, int sign) {
        add(UsageAccount.USAGE_ACCOUNT_CAPACITY, sign * node.getCpuMilli(), sign * node.getDevicesMilli());
        add(
                node.getOff() ? UsageAccount.USAGE_ACCOUNT_SWITCHED_OFF : UsageAccount.USAGE_ACCOUNT_DOWN,
                sign * (node.getCpuMilli() - node.getUsableCpuMilli()),
                sign * (node.getDevicesMilli() - node.getUsableMilli()));
    }

    private void add(UsageAccount account, long cpuMilli, long devicesMilli) {
        long[] total = totals.computeIfAbsent(account, first -> new long[2]);
        total[0] += cpuMilli;
        total[1] += devicesMilli;
    }

    /** A time that is not earlier comes from a wall clock that has stepped back. */
    private void goBackTo(long millis) {
        long length = untilMillis - millis;
        if (length <= 0) {
            return;
        }
        totals.forEach((account, total) -> {
            if (total[0] > 0 || total[1] > 0) {
                UsageAmounts amounts = UsageAmounts.newBuilder()
                        .setCpuMillisHeld(Math.round(total[0] / MILLI * length))
                        .setDeviceMillisHeld(Math.round(total[1] / MILLI * length))
                        .build();
                visitor.accept(new Contribution(account, UsageKey.getDefaultInstance(), millis, untilMillis, amounts));
            }
        });
        untilMillis = millis;
    }
}
