package io.surestate.statemachine.cluster;

import io.surestate.api.Names;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.ErrorCode;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.SetCountable;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.decision.StoredText;
import io.surestate.statemachine.state.Change;
import java.util.Optional;
import java.util.TreeMap;

/** Sets the total of a cluster-wide consumable resource. Existing allocations stay even if the total shrinks. */
public final class SetConsumableHandler {
    public Outcome decide(StateTransaction txn, SetCountable command) {
        return problem(command.getCountable())
                .map(message -> Outcomes.rejected(ErrorCode.ERROR_CODE_INVALID_ARGUMENT, message))
                .orElseGet(() -> set(txn, command));
    }

    private static Optional<String> problem(Countable requested) {
        return Names.consumableProblem("countable", requested.getName())
                .or(() -> requested.getAmount() < 0 || requested.getAmount() > LedgerLimits.CONSUMABLE_AMOUNT_MAX
                        ? Optional.of(Names.message(
                                requested.getName(),
                                Long.toString(requested.getAmount()),
                                "0 to " + LedgerLimits.CONSUMABLE_AMOUNT_MAX))
                        : Optional.empty());
    }

    private static Outcome set(StateTransaction txn, SetCountable command) {
        ClusterMeta meta = txn.state().meta();
        TreeMap<String, Countable> counted = new TreeMap<>();
        meta.getCountablesList().forEach(consumable -> counted.put(consumable.getName(), consumable));
        if (command.getRemove()) {
            counted.remove(command.getCountable().getName());
        } else {
            counted.put(command.getCountable().getName(), command.getCountable());
        }
        if (counted.size() > LedgerLimits.CLUSTER_CONSUMABLES_MAX) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                    StoredText.CLUSTER_CONSUMABLES.in(txn),
                    Integer.toString(counted.size()),
                    "at most " + LedgerLimits.CLUSTER_CONSUMABLES_MAX + "; remove one first");
        }
        ClusterMeta done = meta.toBuilder()
                .clearCountables()
                .addAllCountables(counted.values())
                .build();
        txn.add(new Change.MetaPut(done));
        return Outcomes.meta(done);
    }
}
